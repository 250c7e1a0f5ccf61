// Lists of subjects as people type them.
import { ApiError } from "./api"

export const subjectsIn = (text = "") => text.split(/[\s,]+/).filter(Boolean)

/** Like subjectsIn, but refuses "lead created", which may mean one subject or two. "lead.created lead.closed" is clear. */
export function readSubjects(text: string, field: string): string[] {
  for (const entry of text.split(/[,\n]/)) {
    const words = entry.trim().split(/\s+/)
    if (words.length === 1 || words.every(word => word.includes("."))) continue

    throw new ApiError("invalid", `A subject has no spaces: write “${words.join(".")}” for one subject, or put commas between several.`, field)
  }

  return subjectsIn(text)
}
