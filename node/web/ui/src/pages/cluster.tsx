import { ask } from "../api"
import { now } from "../live"
import { Action, askFirst, count, Empty, ErrorNote, say, When } from "../parts"
import type { Tokenless } from "../records"
import { age } from "../time"
import { useCluster } from "./cluster-status"
import { Retention, size } from "./retention"
import { ChangeRetention } from "./retention-form"

function Alive({ alive }: { alive: boolean }) {
  return <span class={"st " + (alive ? "ok" : "bad")}><i aria-hidden="true">{alive ? "✓" : "✕"}</i>{alive ? "alive" : "not alive"}</span>
}

function Insecure() {
  return <div class="sheet pad failed before" role="alert">
    <h2 class="bad">✕ Insecure: everybody who reaches this Belfry may do everything, and nothing is encrypted</h2>
    It runs with <code>--insecure</code>. To enable authentication, give each caller a token, run <code>belfry cluster key</code>, and restart all nodes with that key.
  </div>
}

function WithoutToken({ callers }: { callers: Tokenless[] }) {
  return <>
    <div class="head later"><h2>Recent connections without a token</h2><span class="soft">These clients need a token before you enable authentication.</span></div>
    <div class="sheet"><table>
      <thead><tr><th>From</th><th>Name</th><th>Protocol</th><th>Node</th><th>Last seen</th></tr></thead>
      <tbody>{callers.map(c => <tr>
        <td class="mono whole">{c.host}</td><td><small>{c.name}</small></td><td class="whole">{c.door.toUpperCase()}</td><td class="mono whole">{c.node}</td>
        <td>{c.connected ? "connected now" : <When at={c.last} seconds={false} />}</td>
      </tr>)}</tbody>
    </table></div>
  </>
}

export function Cluster() {
  const answer = useCluster()
  const status = answer.value
  if (!status) return <><div class="head"><h1>Cluster</h1></div><Empty answer={answer} what="nodes" /></>
  const several = status.nodes.length > 1
  const executors = status.executors.length + (status.more_executors ?? 0)
  return <>
    <div class="head"><h1>Cluster</h1>{!several && <span class="soft">a single node</span>}</div>
    <ErrorNote error={answer.error} />
    {status.partial && <p class="soft">Only the node {status.node} responded. Its information about the other nodes may be out of date.</p>}
    {status.insecure && <Insecure />}
    {status.problems?.length
      ? <div class="sheet pad failed" role="alert"><h2>Problems</h2><ul>{status.problems.map(problem => <li key={problem} class="problem"><span class="bad" aria-hidden="true">✕ </span>{problem}</li>)}</ul></div>
      : !status.insecure && <p><span class="ok">✓ {several ? "All nodes are" : "The node is"} healthy.</span> {several && `${count(status.nodes.length, "node")} share the work.`}</p>}
    {status.notes?.map(note => <p key={note} class="soft">{note}</p>)}
    <h2 class="later">Nodes</h2>
    <div class="sheet"><table>
      <thead><tr><th>Name</th><th>State</th><th>Role</th><th class="num">Partitions</th><th>Version</th><th>Addresses</th>{several && <th><span class="unseen">Actions</span></th>}</tr></thead>
      <tbody>{status.nodes.map(node => <tr key={node.name}>
        <td class="mono">{node.name}</td>
        <td><Alive alive={node.alive} />{node.disk_slow && <div class="bad">slow disk: {Math.round(node.fsync_ms ?? 0)} ms per fsync</div>}</td>
        <td>{node.role}</td>
        <td class="num" data-label="partitions">{node.partitions}</td>
        <td>{node.version}{node.tzdata && <><br /><small>tzdata {node.tzdata}</small></>}</td>
        <td><small class="mono">HTTP {node.http}<br />NATS {node.nats.replace("nats://", "")}<br />Raft {node.raft}</small></td>
        {several && <td><span class="buttons">
          {node.alive && node.role === "follower" && <Action needs="cluster.transfer" label={`Make ${node.name} the leader`} act={() => askLead(node.name)}>Make leader…</Action>}
          {node.role !== "leaving" && <Action needs="cluster.remove" danger label={`Remove ${node.name}`} act={() => askRemove(node.name)}>Remove…</Action>}
        </span></td>}
      </tr>)}</tbody>
    </table></div>
    <p>
      {executors ? `${count(executors, "executor")} ${executors === 1 ? "is" : "are"} connected.` : "No executor answers, so no run starts."}
      {" "}<a href="/executors">See, drain or reload the executors</a>
    </p>
    {!!status.without_token?.length && <WithoutToken callers={status.without_token} />}
    {status.history && <Retention history={status.history}><ChangeRetention history={status.history} /></Retention>}
    <div class="two">
      <div class="sheet pad"><h2>Event log</h2><dl>
        <dt>Commits</dt><dd>{status.stream.messages.toLocaleString("en")}</dd>
        <dt>Size</dt><dd>{size(status.stream.bytes)}</dd>
        <dt>Replicas</dt><dd>{status.stream.replicas}</dd>
        <dt>Leader</dt><dd class="mono">{status.stream.leader}</dd>
        <dt>Last backup</dt><dd>{status.last_backup ? `${age(now.value - Date.parse(status.last_backup))} ago` : "never"}</dd>
        <dt>Items</dt><dd>{Object.entries(status.items).filter(([, n]) => n).map(([name, n], at) => <>{at > 0 && ", "}<a href={"/items?built_in=true&status=" + name}>{n.toLocaleString("en")} {name}</a></>)}{!Object.values(status.items).some(Boolean) && "none"}</dd>
      </dl></div>
      <div class="sheet pad"><h2>Size limits</h2><dl>{Object.entries(status.limits).map(([name, limit]) => <>
        <dt>{limitNames[name] ?? name.replaceAll("_", " ")}</dt><dd>{name.endsWith("_bytes") ? size(limit) : limit.toLocaleString("en")}</dd>
      </>)}</dl></div>
    </div>
    {several && <p><small>To add a node, run <code>belfry cluster join</code>: it prints the command.</small></p>}
  </>
}

const limitNames: Record<string, string> = {
  request_bytes: "A request", data_bytes: "Data of a run", code_bytes: "Code of a function", result_bytes: "A result", output_bytes: "Output of a run",
  create_many: "Items created at once", page_records: "Records on a page", page_bytes: "A page", trigger_open_runs: "Unfinished runs of a schedule",
}

function askLead(name: string): void {
  const lead = async () => {
    await ask("cluster.transfer", { to: name })
    say(`${name} is the leader`)
  }
  askFirst({ manual: "high-availability#add-remove-or-replace-a-node", title: `Make ${name} the leader?`, yes: `Make ${name} the leader`, no: "Leave it", act: lead, says: "Do this before you stop the leader, so that the others need not wait for an election." })
}

function askRemove(name: string): void {
  const remove = async () => {
    await ask("cluster.remove", { name })
    say(`${name} is leaving`)
  }
  askFirst({ manual: "high-availability#add-remove-or-replace-a-node", title: `Remove ${name}?`, yes: "Remove permanently", no: "Keep it", danger: true, act: remove, says: "The others take its partitions and its copy of the event log. It cannot come back, and no other node may have its name." })
}
