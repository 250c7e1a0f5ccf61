import zipfile

import xlsxwriter


def work(n, fail):
    with xlsxwriter.Workbook("sales.xlsx", {"constant_memory": True}) as book:
        book.add_worksheet("Sales").write_row(0, 0, ["Tea", n])
        if fail:
            book.add_worksheet("Sales")

    return zipfile.Path("sales.xlsx", "xl/worksheets/sheet1.xml").read_text()
