// app.js: downloads the chunks of one build. build.mjs turns each import() of a page into a call of importChunk.
import { DownloadError, retryDownload } from "./download"

/** The chunk of main.tsx, and the chunks that it and each page import. */
declare const MANIFEST: { main: string; imports: Record<string, string[]> }

// During a rolling upgrade, a load balancer may choose a node of another build. If one node in five has the chunk,
// this many requests find it 99 times in 100.
const requestsMax = 20
const downloadTimeout = 30_000 // ms

const downloaded = new Set<string>()
const addressOf = (chunk: string) => `${location.origin}/chunks/${chunk}`

/** Puts a chunk into the browser's cache. */
async function download(chunk: string): Promise<void> {
  for (let request = 1; !downloaded.has(chunk); request++) {
    const response = await fetch(addressOf(chunk), { signal: AbortSignal.timeout(downloadTimeout) })
    await response.arrayBuffer()

    const isScript = response.ok && response.headers.get("Content-Type")?.includes("javascript") // a proxy may send its login page
    if (isScript) downloaded.add(chunk)
    else if (response.status !== 404 || request === requestsMax) throw new DownloadError(response.status)
  }
}

/** Browsers remember a failed import until the tab is reloaded. So the import begins only when all its files are cached. */
async function importChunk(chunk: string): Promise<unknown> {
  await Promise.all([chunk, ...MANIFEST.imports[chunk]!].map(download))
  return import(addressOf(chunk))
}

Object.assign(globalThis, { importChunk })

retryDownload(() => importChunk(MANIFEST.main), () => {
  document.getElementById("loading")?.replaceChildren("Belfry could not be loaded, and keeps trying. If this message stays, reload the page.")
})
