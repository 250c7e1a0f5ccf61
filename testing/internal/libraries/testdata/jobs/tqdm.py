from tqdm import tqdm


def work(n, fail):
    return sum(60 // people for people in tqdm(range(0 if fail else 1, n + 1), bar_format="{n} of {total}"))
