/** A name from the data of a run. It shows the spaces that HTML drops, and the characters that are unseen or turn the text around. */
export function visible(name: string): string {
  return name.replace(/^ +| +$| {2,}/g, spaces => "␣".repeat(spaces.length))
    .replace(/(?! )[\p{C}\p{Z}]/gu, char => `‹U+${char.codePointAt(0)!.toString(16).toUpperCase().padStart(4, "0")}›`)
}
