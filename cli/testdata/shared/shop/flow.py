import valstorm


def pay(parts: int) -> float:
    valstorm.sleep("1d")
    return 12 / parts
