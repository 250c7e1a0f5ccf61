import openpyxl


def work(n, fail):
    book = openpyxl.Workbook(write_only=True)  # writes temporary files
    book.create_sheet("Sales").append(["Tea", n, "=B1*2"])
    book.save("sales.xlsx")
    return list(openpyxl.load_workbook("sales.xlsx")["Missing" if fail else "Sales"].values)
