"""checks.py edits this file."""

import valstorm


@valstorm.task
def bill(what: str) -> None:
    print(what)


@valstorm.task
def order() -> str:
    item = bill.schedule("item")
    for _ in range(2):
        bill.call("call")
        bill.call_each([{"what": "each"}])
        bill.step("step")
        valstorm.wait_for("go")
    return item.id


@valstorm.task
def ship() -> None:
    valstorm.step("pack", print)
    # the change
    valstorm.wait_for("go")
    valstorm.step("send", print)
