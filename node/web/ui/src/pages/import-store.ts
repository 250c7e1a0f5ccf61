// Stores the rows of an import. Their ids follow from their content, so a row that is sent twice is stored once.
import { ApiError, ask } from "../api"
import type { Accepted, Refused } from "./import-sheet"

export interface Progress {
  stored: number
  /** The rows that an earlier import has stored, and those of them whose items now differ or are canceled. */
  existing: number
  differing: number
  refused: Refused[]
}

interface Results {
  results: { id?: string; error?: { code: string; message: string; field?: string } }[]
  existing?: number[]
}

/** The node reads each item that has already run from its log, so a larger request may time out. */
const rowsPerRequest = 250

export const noProgress: Progress = { stored: 0, existing: 0, differing: 0, refused: [] }
export const settledIn = ({ stored, existing, refused }: Progress) => stored + existing + refused.length

async function store(rows: Accepted[], before: Progress): Promise<Progress> {
  const { results, existing = [] } = await ask<Results>("item.create_many", { items: rows.map(row => row.item) })
  const progress = { ...before, refused: [...before.refused] }

  for (const [n, row] of rows.entries()) {
    const result = results[n]!
    const error = result.id ? undefined : result.error // an item that has failed has the error of its run
    if (error && ["timeout", "unavailable", "internal"].includes(error.code)) throw new ApiError(error.code, error.message)

    if (existing.includes(n) || row.derived_id && error?.code === "already_exists" && error.field !== "key") {
      progress.existing++
      if (error) progress.differing++
    } else if (error) {
      progress.refused.push({ line: row.line, reason: error.message })
    } else {
      progress.stored++
    }
  }
  return progress
}

/** Sends the rows that are not settled yet, and yields after each request. */
export async function* storeRest(parts: Accepted[][], progress: Progress): AsyncGenerator<Progress> {
  let begin = 0
  for (const part of parts) {
    while (settledIn(progress) < begin + part.length) {
      const from = settledIn(progress) - begin
      progress = await store(part.slice(from, from + rowsPerRequest), progress)
      yield progress
    }
    begin += part.length
  }
}
