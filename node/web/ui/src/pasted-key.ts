// Finds an API key that somebody has pasted into code, data or another field. The audit log would keep it.

/** Whole keys of well-known vendors. node/record/keyshape has the same list. A key may follow an escape of JSON. */
const vendorKeys = /(?:\b|\\[nt])((?:[sr]k_(?:live|test)|whsec|gh[pousr]|github_pat|shp(?:at|ss))_[A-Za-z0-9+/]{16,}|(?:xox[abp]|glpat|sk-(?:proj|ant))-[\w-]{20,}|AIza[\w-]{35}|hooks\.slack\.com\/services\/\w+\/\w+\/\w{20,})/g

/** The node refuses a key in these fields. */
const nameFields = ["env", "secret"]

const warnedOf = new Set<string>()

/** A warning, if a change has a key of which this tab has not warned yet. So the same change passes the second time. */
export function warnOfPastedKey(operation: string, input: object): string | undefined {
  if (operation.startsWith("secret.") || "dry_run" in input && input.dry_run) return undefined

  const text = JSON.stringify(Object.entries(input).filter(([field]) => !nameFields.includes(field)))
  const keys = [...text.matchAll(vendorKeys)].map(match => match[1]!).filter(key => !warnedOf.has(key))
  if (!keys.length) return undefined

  keys.forEach(key => warnedOf.add(key))
  return `Not sent: “${keys[0]!.slice(0, 8)}…” looks like an API key, and the audit log would keep it. ` +
    "Store it on the page Secrets, and read it from os.environ. To send it anyway, press the button again."
}
