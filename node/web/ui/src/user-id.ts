// From a person's name to the id of a user.

const lengthMax = 63
const validId = /^[a-z0-9][a-z0-9_-]*$/

/** Letters that Unicode does not split into a plain letter and an accent. */
const spelledOut: Record<string, string> = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ð: "d", þ: "th", ı: "i" }

/** "zoe-lee" for "Zoë Lee" or "zoe.lee". A valid id stays as it is. A name without Latin letters or digits gives "". */
export function userIdOf(name: string): string {
  const lower = name.trim().toLowerCase()
  if (validId.test(lower)) return lower.slice(0, lengthMax)

  const plain = lower.normalize("NFKD").replace(/[\p{M}'’]/gu, "").replace(/\p{L}/gu, letter => spelledOut[letter] ?? letter)
  const words = plain.match(/[a-z0-9]+/g) ?? []
  return words.join("-").slice(0, lengthMax)
}

/** "ann-2" for "ann" and 2. */
export function numberedId(id: string, number: number): string {
  const suffix = `-${number}`
  return id.slice(0, lengthMax - suffix.length) + suffix
}
