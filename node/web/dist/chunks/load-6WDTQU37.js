import{a as e,b as u,c as p,d as s,e as c,f}from"./chunk-CYF6AKON.js";import{F as t,ca as l}from"./chunk-UD3UIALJ.js";var w=`from typing import Any

from valstorm.models import User


def execute(current_user: User, email: str, **kwargs: Any) -> str:
    if "@" not in email:
        raise ValueError(f"{email} is not an e-mail address")

    print(f"Your code would send the invoice to {email}")
    return "sent"
`;var v=`from typing import Any

import valstorm
from valstorm.models import User


def send(to: str, subject: str) -> str:
    print(f"Your code would send '{subject}' to {to}")
    return subject


def execute(current_user: User, email: str, **kwargs: Any) -> str:
    valstorm.step("first mail", send, email, "Welcome")

    # The run needs no process while it waits, and survives a restart.
    if valstorm.wait_for("replied", timeout="3d"):
        valstorm.step("tell sales", send, "sales", f"{email} has replied")
        return "handed to sales"

    valstorm.step("reminder", send, email, "Any questions?")
    return "reminded"
`;var g=`from typing import Any

import valstorm
from valstorm.models import User


def execute(current_user: User, order: str, amount: float, **kwargs: Any) -> str:
    # Your code would name a manager here.
    approvers = [str(current_user.id)]

    answer = valstorm.wait_for("approved", "declined", by=approvers, timeout="7d")
    if answer != "approved":
        return "not refunded"

    valstorm.step("refund", print, f"Your code would refund {amount} EUR")
    return f"refunded order {order}"
`;var y=`import csv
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
`;var M="\u201CRemove the examples\u201D on the Timeline deletes this, unless you change the example.",h=p("{{ event.email }}");async function r(o,a,i){return((await f(o)).find(A=>A.name===a)??await t(o+".create",{id:c(o),name:a,description:M,...i})).id}async function G(){let o=await r("function",e.report,{code:y}),a=await r("function",e.lead,{code:v}),i=await r("function",e.approval,{code:g}),d=await r("function",e.failure,{code:w}),m=await r("trigger",e.report,{function:o,cron_schedule:"0 8 * * 1",time_zone:l()});await r("rule",e.lead,{subject:s.created,key:h,again:"keep",function:a}),await r("rule",e.reply,{subject:s.replied,key:h,signal:"replied"}),await t("trigger.run",{id:m,overlap:"allow"}),await t("message.send",{subject:s.created,data:u}),await t("function.run",{id:i,key:"example/refund/1042",again:"keep",data:{order:"1042",amount:80}}),await t("function.run",{id:d,data:{email:"bob.example.com"}})}export{G as loadExamples};
