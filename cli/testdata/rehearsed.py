import valstorm


def charge(card):
    print("charging")
    raise valstorm.Retry("the bank is down", after="36h") from None


def execute(current_user, card="", **data):
    print("began on", valstorm.now().date())
    answer = valstorm.wait_for("approved")
    valstorm.step("note", print, answer.data)
    valstorm.call("hello", {"to": "Ann"})
    valstorm.call_each("bill", [{}, {}])
    if card:
        try:
            valstorm.step("charge", charge, card)
        except valstorm.StepFailed:
            raise valstorm.Fail("not paid") from None
    valstorm.sleep("1h")
    valstorm.schedule("survey", after="1w", data={"to": "Ann"})
    return "done"
