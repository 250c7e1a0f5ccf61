import pandas


def work(n, fail):
    hours = pandas.date_range("2024-03-30", periods=72, freq="h", tz="Europe/Berlin")
    pandas.DataFrame({"day": hours.date, "amount": n}).to_csv("sales.csv.gz")
    return pandas.read_csv("sales.csv.gz").groupby("missing" if fail else "day")["amount"].sum().to_dict()
