// The W3C trace context of an item or a run.
import type { Run } from "../api"

/** The id by which a tracing tool finds the trace. */
export const traceID = ({ trace }: Pick<Run, "trace">) => trace && <code>{trace.traceparent.split("-")[1]}</code>
