// Pages whose code is downloaded when a user first opens them.
import { signal } from "@preact/signals"
import type { FunctionComponent } from "preact"
import { useLayoutEffect, useState } from "preact/hooks"
import { isGone, retryDownload } from "./download"

/** Stands for a page, as in onDemand(async () => (await import("./pages/runs")).Runs). */
export function onDemand<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  const loaded = signal<FunctionComponent<Props>>()
  const download = async () => { loaded.value = await load() }

  return props => {
    const Page = loaded.value
    return Page ? <Page {...props} /> : <Downloading download={download} />
  }
}

/** Leaves a reload to the user: a dialog may show a new token, or a request may be on its way. */
function Downloading({ download }: { download: () => Promise<void> }) {
  const [error, setError] = useState<unknown>()
  useLayoutEffect(() => retryDownload(download, setError), [download])

  if (!error) return <p class="soft">Loading…</p>

  return <div role="alert">
    {isGone(error)
      ? <><h1>Belfry was upgraded</h1><p>Reload to open this page in the new version. Your drafts stay in this tab.</p></>
      : <><h1>This page could not be loaded</h1><p>Belfry keeps trying. If this message stays, check your connection and reload. Your drafts stay in this tab.</p></>}
    <button type="button" class="main" onClick={() => location.reload()}>Reload</button>
  </div>
}
