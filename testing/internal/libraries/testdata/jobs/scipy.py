from scipy import fft, optimize


def work(n, fail):
    root = optimize.brentq(lambda x: x * x - n, 5 if fail else 0, 10)
    spectrum = fft.fft2([[root] * 256] * 256, workers=2)
    return round(float(spectrum[0, 0].real), 4)
