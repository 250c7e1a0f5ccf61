// The name of an item or a run for people.

/** The node makes the title. A node of an earlier release sends only the name. */
export const titleOf = (job: { title?: string; name?: string }) => job.title || job.name || ""
