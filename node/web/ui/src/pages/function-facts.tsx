// The key facts of a function.
import type { Func } from "../api"
import { Fact, Facts } from "../facts"
import { When } from "../parts"
import { PoolLink } from "./pool-link"
import { type Referrers, Uses } from "./uses"

export function FunctionFacts({ f, referrers }: { f: Func; referrers?: Referrers }) {
  return <Facts>
    <Fact label="Code">version {f.version}</Fact>
    <Fact label="Used by"><Uses id={f.id} referrers={referrers} live /></Fact>
    <Fact label="Pool">{f.pool && <PoolLink name={f.pool} />}</Fact>
    <Fact label="Changed"><When at={f.modified_date} away={false} /> by {f.modified_by}</Fact>
  </Facts>
}
