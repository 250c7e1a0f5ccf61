// Chooses the project of the lists, and says on each page what that means there.
import { useAnswer } from "./live"
import { chooseProject, chosenProject, pageProject } from "./project"
import type { Projects } from "./records"

/** It is absent without projects. */
export function ProjectSwitcher() {
  const answer = useAnswer<Projects>("project.list", {}, ["function", "automation", "limit", "calendar"])
  const chosen = chosenProject.value
  const names = [...new Set([...answer.value?.projects ?? [], chosen])].filter(Boolean) // the chosen one may be gone
  if (!names.length) return null

  return <select class={chosen ? "project chosen" : "project"} aria-label="Project" value={chosen} onChange={event => chooseProject(event.currentTarget.value)}>
    <option value="">All projects</option>
    {names.map(name => <option key={name} value={name}>{name}</option>)}
  </select>
}

export function ProjectNote() {
  const chosen = chosenProject.value
  if (!chosen) return null

  return <p class="project-note">
    {pageProject.value ? <>This page shows only the project <b>{chosen}</b>.</> : <>This page is not limited to the project <b>{chosen}</b>.</>}
    {" "}<button class="link text" type="button" onClick={() => chooseProject("")}>Show all projects</button>
  </p>
}
