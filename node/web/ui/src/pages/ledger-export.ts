// Saves a ledger as CSV. The node writes the file, with the same code as the command line.
import { ApiError, errorOf } from "../api"
import { say } from "../parts"
import type { Ledger } from "../records"
import { fileName, saveFile } from "../save-file"
import { loadSession } from "../session"
import { dayIn } from "./ledger-words"

const lastLineMax = 200 // bytes

function interrupted(): never {
  throw new ApiError("unavailable", "The export was interrupted, and no file was saved: try again.")
}

export async function exportLedger(ledger: Ledger): Promise<void> {
  const { trigger, from, to } = ledger
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ id: trigger.id, from, to }) }
  const response = await fetch(location.origin + "/api/ledger.csv", request).catch(interrupted)
  if (!response.ok) {
    void loadSession() // it may have ended
    throw errorOf(response.status, await response.text())
  }

  const file = await response.blob().catch(interrupted)
  const end = await file.slice(-lastLineMax).text()
  if (!/\nseal,.*\r\n$/.test(end)) interrupted() // a proxy may hide that the response broke

  saveFile(`${fileName(trigger.name ?? trigger.id)}-${dayIn(ledger, from)}-${dayIn(ledger, to)}.csv`, file)
  say("The ledger is exported")
}
