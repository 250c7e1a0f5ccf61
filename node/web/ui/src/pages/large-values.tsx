// The values of an item's data that are in files.
import type { Data } from "../api"
import { isObject } from "../data"
import { may } from "../session"
import { envelopeOf } from "../task-message"
import { size } from "./retention"

/** As in valstorm/_large.py. */
function isLarge(value: unknown): value is { belfry_file: string; size: number } {
  return isObject(value) && "belfry_value" in value && typeof value.belfry_file === "string" && typeof value.size === "number"
}

export function LargeValues({ data = {} }: { data?: Data }) {
  if (!may("run.read_file")) return null

  return <>{[...Object.entries(data), ...Object.entries(envelopeOf(data) ?? {})].map(([name, value]) => isLarge(value) && <p key={name}>
    <a class="text" href={"/api/files/" + encodeURIComponent(value.belfry_file)} download>Download <bdi>{name}</bdi></a>{" "}
    <span class="soft">{size(value.size)} of JSON</span>
  </p>)}</>
}
