// The error of a run or a step, with a link to the manual if the error is one of Belfry's own.
import type { Failure } from "../api"
import { ErrorTypeLink } from "../manual"

/** A test compares these with the headings of node/manual/reference/run-errors.md. */
const ownTypes = [
  "AutomationDeleted", "CallsFailed", "CPULimitExceeded", "ExecuteMissing", "ExecutorLost", "FileError", "FunctionDeleted", "Internal",
  "InvalidArguments", "InvalidResult", "InvalidStep", "MemoryLimitExceeded", "NotAsync",
  "PackagesUnavailable", "ProcessLimitExceeded", "ReplayDiffers", "ResultNotJSON", "ResultTooLarge", "RuleFailed",
  "RunTooLarge", "SandboxUnavailable", "ScheduleRefused", "SecretInData", "SecretInGroup", "SecretsTooLarge", "SecretUnreadable", "StepCanceled",
  "StepFailed", "StepRefused", "StepsUnavailable", "Timeout", "TooManySteps", "Unknown", "UserDeleted", "VariableMissing",
  "WorkerCrashed", "WorkerStartFailed", "ChordResultsLost", "SuccessorNotSent", "DirectoryHidden",
]

/** Libraries such as requests have a class Timeout, too. Only then does the traceback contain the error's own line. */
function isOwn({ type, message, traceback = "" }: Failure): boolean {
  if (type === "Timeout") return !traceback.includes(message ? `Timeout: ${message}` : "Timeout")

  return ownTypes.includes(type)
}

export function ErrorHelp({ error }: { error: Failure }) {
  return isOwn(error) ? <p class="error-help"><ErrorTypeLink type={error.type} /></p> : null
}

export function ErrorInFull({ error }: { error: Failure }) {
  return <div>
    <pre><b class="bad">{error.type}: {error.message}</b>{error.traceback && "\n" + error.traceback}</pre>
    <ErrorHelp error={error} />
  </div>
}
