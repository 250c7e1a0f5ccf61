import csv
import io
from typing import Any

import valstorm
from valstorm.models import User

# Your report would read these from a database or an API.
SALES = [
    {"region": "North", "orders": 42, "revenue": 5180},
    {"region": "South", "orders": 35, "revenue": 4420},
    {"region": "West", "orders": 51, "revenue": 6735},
]


def execute(current_user: User, **kwargs: Any) -> Any:
    sheet = io.StringIO()
    writer = csv.DictWriter(sheet, list(SALES[0]))
    writer.writeheader()
    writer.writerows(SALES)

    valstorm.attach("sales.csv", sheet.getvalue().encode())
    return SALES
