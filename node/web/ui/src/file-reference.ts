// The references to files in results.
import type { RunFile } from "./records"

/** Whether a value is what valstorm.attach returns. */
export function isFileReference(value: unknown): value is { belfry_file: string; name: string } {
  const fields = value as Partial<RunFile> | null | undefined
  return typeof fields?.belfry_file === "string" && typeof fields.name === "string"
}

export function refersToFile(value: unknown): boolean {
  return typeof value === "object" && value !== null && ("belfry_file" in value || Object.values(value).some(refersToFile))
}

export const fileInWords = ({ name }: { name: string }) => `the file “${name}”`

/** A result as JSON, in which the names of files replace their references. */
export function resultText(result: unknown, indent?: number): string {
  if (isFileReference(result)) return fileInWords(result)
  return JSON.stringify(result, (_, value: unknown) => isFileReference(value) ? fileInWords(value) : value, indent)
}
