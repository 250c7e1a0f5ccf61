// The file of a project that owns a record.
import { fieldName } from "./differences"
import type { Applied } from "./records"

export interface Owned { applied?: Applied; changed_by_hand?: string[] }

/** Names the file, and the fields that differ from it. In a form, it also says what becomes of a change. */
export function Owner({ of: { applied, changed_by_hand: byHand } = {}, form }: { of?: Owned; form?: boolean }) {
  return applied ? <p class="soft words">
    From <code>{applied.file}</code> of the project {applied.project}. {byHand && <b class="differs">Changed manually: {byHand.map(fieldName).join(", ")}. </b>}
    {form && <>A change here stays until the file changes that field too, and <code>belfry export</code> brings it into git.</>}
  </p> : null
}
