// The note that Belfry gave when code or an automation was saved, such as a missing module. It comes only then, so this tab keeps it.
import type { Func } from "../api"

type Saved = Pick<Func, "id" | "version" | "note" | "secret_note">

interface Note { version: number; text: string }

const keyOf = (f: Saved) => "note of " + f.id

/** A note without its lines about missing secrets. The pages show those live, with a button. */
export function withoutSecrets({ note = "", secret_note = "" }: Pick<Saved, "note" | "secret_note"> = {}): string {
  const shownLive = new Set(secret_note.split("\n"))
  return note.split("\n").filter(line => !shownLive.has(line)).join("\n")
}

export function keepNote(f: Saved): void {
  const text = withoutSecrets(f).replace("retry it with keep_steps", "rerun it and keep the finished steps")
  if (text) sessionStorage.setItem(keyOf(f), JSON.stringify({ version: f.version, text } satisfies Note))
}

/** The note of the version that is shown. */
export function CodeNote({ f }: { f: Saved }) {
  const note = JSON.parse(sessionStorage.getItem(keyOf(f)) ?? "null") as Note | null
  return note?.version === f.version ? <p class="sheet pad note warning" role="alert">When version {f.version} was saved: {note.text}.</p> : null
}
