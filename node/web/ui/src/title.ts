// The name of an item or a run for people.
import type { Data, Ref } from "./api"
import { envelopeOf } from "./task-message"

export interface Titled { title?: string; name?: string; function?: Ref; automation?: Ref }

/** The node makes the title. */
export const titleOf = (job: Titled) => job.title || job.name || ""

/** Whether the title stands for a generated name. It then has the arguments, so a list need not repeat them. */
export const replacesName = (job: Titled) => titleOf(job) !== job.name

/** The generated name, such as a task id, unless that is only the name of the function. */
export const hiddenName = (job: Titled) => replacesName(job) && job.name !== (job.function ?? job.automation)?.name ? job.name : undefined

/** The id that an application has for a task. A run without a message has none in its name. */
export const taskIDOf = (job: Titled & { key?: string; data?: Data }) => envelopeOf(job.data)?.id === job.name || keyOf(job) !== job.key ? job.name : undefined

/** The key, unless it is made of a task id. */
export const keyOf = (job: Titled & { key?: string }) => hiddenName(job) && job.key?.startsWith(job.name + "/") ? undefined : job.key

/** Many schedules with a key share one name. */
export const scheduleTitle = ({ name, key }: { name: string; key?: string }) => key ? `${name} (${key})` : name
