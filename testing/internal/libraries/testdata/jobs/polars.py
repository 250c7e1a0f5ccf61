import polars


def work(n, fail):
    polars.DataFrame({"shop": ["a", "b"] * 500, "amount": range(n, n + 1000)}).write_parquet("sales.parquet")
    totals = polars.scan_parquet("sales.parquet").group_by("shop").sum().sort("shop").collect()
    return totals["missing" if fail else "amount"].to_list()
