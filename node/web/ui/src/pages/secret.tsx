// Shows a new token or link. The node keeps only its hash, so this is the one chance to copy it.
import type { ComponentChildren } from "preact"
import { useState } from "preact/hooks"
import { copy } from "../copy"
import { Action, askFirst, When } from "../parts"
import type { Link } from "../records"

function Secret({ text, children }: { text: string; children: ComponentChildren }) {
  const [copied, setCopied] = useState(false)
  return <>
    <p>{children} You see it only now.</p>
    <pre class="subject secret">{text}</pre>
    <Action act={async () => { await copy(text); setCopied(true) }}>Copy</Action> <span class="ok" role="status">{copied && "✓ Copied"}</span>
  </>
}

export function showSecret(title: string, text: string, says: ComponentChildren): void {
  askFirst({ manual: "authentication", title, yes: "Done", no: "", act() {}, says: <Secret text={text}>{says}</Secret> })
}

export function showLink(user: string, { url, expires }: Link): void {
  showSecret(`Login link for ${user}`, url, <>The first person who uses it is logged in as <b>{user}</b>, so send it in private. It works until <When at={expires} away={false} seconds={false} />.</>)
}
