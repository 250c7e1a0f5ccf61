from joblib import Parallel, delayed


def share(total, people):
    return total // people


def work(n, fail):
    return Parallel(n_jobs=2)(delayed(share)(n * 60, people) for people in range(0 if fail else 1, 5))
