// What people see in place of a page that their role does not allow.
import { session } from "../session"
import { Approvals } from "./approvals"

export function WhomToAsk() {
  const { ask = [] } = session.value!
  return <p>For more, ask a superuser{ask.length > 0 && ": " + ask.join(", ")}.</p>
}

export function NoAccess() {
  const { user, role } = session.value!
  return <>
    <div class="head"><h1>{role === "none" ? "Your approvals" : "This page is hidden for your role"}</h1></div>
    {role === "none" && <Approvals none="No run waits for your answer." />}
    <p>You are logged in as <b>{user}</b>, with the role <b>{role}</b>. {role === "none" && "You can answer approvals that name you."}</p>
    <WhomToAsk />
  </>
}
