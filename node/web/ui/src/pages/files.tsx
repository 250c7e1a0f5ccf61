// What belongs to a version besides its code: files and packages.
import { useState } from "preact/hooks"
import { Code } from "../code"
import { packagesIn } from "../differences"

export interface Beside { files?: Record<string, string>; lock?: string }

/** With before, it marks what differs from that version. */
export function FilesAndPackages({ of, before = of }: { of: Beside; before?: Beside }) {
  const paths = Object.keys({ ...before.files, ...of.files }).sort(), is = packagesIn(of.lock), was = packagesIn(before.lock)
  const packages = [...new Set([...was, ...is])].sort()
  return <>
    {paths.length > 0 && <div class="sheet pad later files"><h2>Files</h2>
      {paths.map(path => <File key={path} path={path} is={of.files?.[path]} was={before.files?.[path]} />)}
    </div>}
    {packages.length > 0 && <div class="sheet pad later"><h2>Packages</h2>
      {packages.map(name => <div key={name} class="words"><code>{name}</code> <b class="differs">{!was.includes(name) ? "added" : !is.includes(name) && "removed"}</b></div>)}
    </div>}
  </>
}

function File({ path, is, was }: { path: string; is?: string; was?: string }) {
  const [open, setOpen] = useState(false) // a function may have hundreds, and each editor takes its time
  return <details onToggle={event => setOpen(event.currentTarget.open)}>
    <summary class="words"><code>{path}</code> <b class="differs">{was === undefined ? "added" : is === undefined ? "removed" : is !== was && "changed"}</b></summary>
    {open && <Code text={is ?? ""} before={is === was ? undefined : was ?? ""} readOnly label={path} />}
  </details>
}
