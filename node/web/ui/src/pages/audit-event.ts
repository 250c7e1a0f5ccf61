// The response of audit.events.

export interface Event {
  id: string
  type: string
  subject: string
  time: string
  actor: string
  entity: string
  revision: number
  seq: number
  place: string
  cause: string
  /** The position in a bulk request. */
  causeindex?: number
  data: Record<string, any> // eslint-disable-line @typescript-eslint/no-explicit-any -- each type of event has its own
}

/** Events, the newest first, with the names of their records by id. */
export interface Events { events: Event[]; next: string; names: Record<string, string>; titles?: Record<string, string>; history_since?: string }
