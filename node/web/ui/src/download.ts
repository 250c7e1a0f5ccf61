// Retries for downloads of the web UI's own code.

/** A response that is not the script. The loader has its own copy of this class, so use isGone instead of instanceof. */
export class DownloadError extends Error {
  constructor(readonly status: number) {
    super(`the download ended with status ${status}`)
  }
}

/** Whether the nodes serve another build than the one in this tab. */
export const isGone = (error: unknown) => (error as Partial<DownloadError>).status === 404

// The pause after a failure doubles, in ms.
const pauseMin = 500
const pauseMax = 8000
const pauseMaxIfGone = 300_000 // only a rollback brings the build back

/** Calls download until it succeeds, and reports each failure. The result stops the retries. */
export function retryDownload(download: () => Promise<unknown>, failed: (error: unknown) => void): () => void {
  let stopped = false

  const attempt = async (pause: number) => {
    if (stopped) return

    try {
      await download()
    } catch (error) {
      if (!stopped) failed(error)
      setTimeout(attempt, pause, Math.min(2 * pause, isGone(error) ? pauseMaxIfGone : pauseMax))
    }
  }

  void attempt(pauseMin)
  return () => { stopped = true }
}
