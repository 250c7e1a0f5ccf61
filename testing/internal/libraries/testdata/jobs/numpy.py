import numpy


def work(n, fail):
    matrix = numpy.zeros((300, 300)) if fail else numpy.random.default_rng(n).random((300, 300))
    numpy.save("inverse.npy", numpy.linalg.inv(matrix))
    return round(float(numpy.load("inverse.npy", mmap_mode="r").trace()), 4)
