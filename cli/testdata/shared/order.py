# /// script
# [tool.belfry]
# include = ["shop"]
# ///
from shop.flow import pay


def execute(current_user: object, **kwargs: int) -> float:
    return pay(kwargs["parts"])
