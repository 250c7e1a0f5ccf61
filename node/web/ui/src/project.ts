// The project to which the user has limited the lists.
import { computed, signal } from "@preact/signals"
import { bulkChanges, inProject, reads } from "./operations"
import { go, place, withQuery } from "./route"

const storageKey = "project"

/** "" stands for all records. Other tabs follow when they are reloaded, so that no open confirmation changes its meaning. */
export const chosenProject = signal(localStorage.getItem(storageKey) ?? "")

/** The pages that list the records of projects, by the first part of their address. */
const lists = ["", "queues", "runs", "schedules", "calendars", "items", "rules", "functions", "limits", "automations"]

/** The fields of the query that open a form. */
export const forms = ["new", "edit", "copy"]

/** The project of the page, or "". The page of a record and a form show all that they refer to. */
export const pageProject = computed(() => {
  const { path, query } = place.value
  const [first = "", id] = path.split("/").slice(1)
  const isList = lists.includes(first) && (!id || first === "queues") && ![...forms, "import", "deleted"].some(name => query.has(name))
  return isList ? chosenProject.value : ""
})

export function chooseProject(name: string): void {
  localStorage.setItem(storageKey, name)
  go(withQuery({ cursor: "" })) // without the selected rows
  chosenProject.value = name
}

/** The project that a list or a bulk change gets, or "". A request with its own field project, even undefined, keeps that. */
export function projectOf(name: string, input: object): string {
  const selects = bulkChanges.has(name) || reads.has(name) && !("id" in input)
  return selects && inProject.has(name) && !("project" in input) ? pageProject.value : ""
}

/** Fixes the project of a bulk change when its dialog opens, since the user may leave the page before the change ends. */
export const withPageProject = <R extends object>(request: R): R => ({ ...request, project: pageProject.peek() || undefined })
