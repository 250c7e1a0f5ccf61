package libraries_test

import "testing"

func TestValuesOfLibrariesBecomeJSONWithoutLoss(t *testing.T) {
	begin(t)
	u := newUser(t)
	u.startNode()

	u.save("values.py", `
import decimal, uuid
import numpy, pydantic, valstorm

class Line(pydantic.BaseModel):
    id: uuid.UUID
    price: decimal.Decimal

def values():
    line = Line(id=uuid.UUID(int=7), price="12345678901234567890.10")
    return [line.id, line.price, numpy.int64(2**62 + 1), line]

def execute(current_user, data, **kwargs):
    stored = valstorm.step("values", values)
    at_first = valstorm.step("describe", repr, stored)
    valstorm.sleep("1s")
    return {"result": values(), "data": data, "at first": at_first, "replayed": repr(stored), "attempt": valstorm.run.attempt}
`)
	u.save("check.py", `
from valstorm.client import Client
from values import values

belfry = Client()
belfry.function.create(name="values", code=open("values.py").read())
run = belfry.wait(belfry.function.run("values", data={"data": values()}), timeout=120)

line = {"id": "00000000-0000-0000-0000-000000000007", "price": "12345678901234567890.10"}
want = [line["id"], line["price"], 2**62 + 1, line]
assert run.get("result") == {"result": want, "data": want, "at first": repr(want), "replayed": repr(want), "attempt": 2}, run
`)
	u.types(installSDK + " && python check.py")
}
