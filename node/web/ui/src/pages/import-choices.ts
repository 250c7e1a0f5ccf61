// The choices of an import. The browser remembers them for each user and function, since people import one sheet for months.
import { useState } from "preact/hooks"
import { me } from "../session"
import { shownZone } from "../zones"
import type { Column } from "./import-sheet"

/** The fields that the user has chosen, by the name of their column. The node proposes the others. */
export type Mapping = Record<string, string>

/** The values for all rows, by field. In them, {{ NAME }} stands for the cell of a column. */
export type Values = Record<string, string>

export interface Skip { column: string; value: string }

const defaults = () => ({
  name: "", time_zone: shownZone(), sheet: "", header_line: "", date_order: "", decimal_mark: "", time_of_day: "", offset: "",
  mapping: {} as Mapping, values: {} as Values, list: "", identity: undefined as string[] | undefined, skip: [] as Skip[],
})

export type Choices = ReturnType<typeof defaults>

/** These may run or cancel what is stored, so each file begins without them. */
export const noAnswers = { overdue: false, new_rows: "", run_again: "", restore_canceled: false, cancel_missing: false }

export type Answers = typeof noAnswers

/** The names by which the node finds the columns: the header, or else the number. */
export function namesOf(columns: Column[]): string[] {
  const heads = columns.map(column => column.head)
  return heads.map((head, n) => head && heads.indexOf(head) === heads.lastIndexOf(head) ? head : String(n + 1))
}

const keyOf = (target: string) => `belfry.import.${me()}.${target}`

function remembered(target: string): Choices | undefined {
  const text = target && localStorage.getItem(keyOf(target))
  return text ? { ...defaults(), ...JSON.parse(text) as Partial<Choices> } : undefined
}

/** confidentialOf returns the arguments of a target whose values must not stay in the browser. */
export function useChoices(confidentialOf: (target: string) => string[]) {
  const [state, setState] = useState(() => {
    const target = localStorage.getItem(keyOf("last")) ?? ""
    return { target, choices: remembered(target) ?? defaults() }
  })

  const keep = (target: string, choices: Choices) => {
    const secret = confidentialOf(target).map(name => "data." + name)
    const values = Object.entries(choices.values).map(([field, value]) => [field, secret.includes(field) && !value.includes("{{") ? "" : value])

    localStorage.setItem(keyOf("last"), target)
    if (target) localStorage.setItem(keyOf(target), JSON.stringify({ ...choices, values: Object.fromEntries(values) as Values }))
    return { target, choices }
  }

  return {
    ...state,
    choose: (some: Partial<Choices>) => setState(last => keep(last.target, { ...last.choices, ...some })),
    // The choices for one function, above all its list, must not carry over to another.
    chooseTarget: (target: string) => setState(last => keep(target, remembered(target) ?? (last.target ? defaults() : last.choices))),
  }
}
