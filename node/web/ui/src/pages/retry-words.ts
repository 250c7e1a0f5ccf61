// A retry policy in words.
import type { Retry } from "../api"

/** "up to 3 attempts, 10s apart, then longer": how a failed run is repeated. */
export function retryWords(retry: Retry): string {
  if (retry.max_attempts <= 1) return "it is not retried"
  return `up to ${retry.max_attempts} attempts, the second after ${retry.backoff}` + (retry.multiplier > 1 ? `, each later one after ${retry.multiplier} times as long, ${retry.max_backoff} at most` : "")
}
