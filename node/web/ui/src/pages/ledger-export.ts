// Saves a ledger as CSV. The node writes the file, with the same code as the command line.
import { ApiError } from "../api"
import { say } from "../parts"
import { exportInterrupted, post } from "../post"
import type { Ledger } from "../records"
import { fileName, saveFile } from "../save-file"
import { dayIn } from "./ledger-words"

const lastLineMax = 200 // bytes

export async function exportLedger(ledger: Ledger): Promise<void> {
  const { trigger, from, to } = ledger
  const file = await post("ledger.csv", { id: trigger.id, from, to }, exportInterrupted)

  const end = await file.slice(-lastLineMax).text()
  if (!/\nseal,.*\r\n$/.test(end)) throw new ApiError("unavailable", exportInterrupted) // a proxy may hide that the response broke

  saveFile(`${fileName(trigger.name ?? trigger.id)}-${dayIn(ledger, from)}-${dayIn(ledger, to)}.csv`, file)
  say("The ledger is exported")
}
