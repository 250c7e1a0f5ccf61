# /// script
# [tool.belfry]
# ///
import valstorm


def execute(current_user, **kwargs):
    link = valstorm.call("sign")["link"]
    kept = valstorm.step("keep", lambda: link)
    signal = valstorm.wait_for("go")

    valstorm.schedule("receive", name="scheduled", after=0, data={"way": "schedule", "link": link})
    valstorm.call_each("receive", [{"way": "call_each", "link": link}], name="each")

    for way, value in ("call", link), ("step", kept), ("signal", signal.data["link"]):
        valstorm.call("receive", {"way": way, "link": value}, name=way)
