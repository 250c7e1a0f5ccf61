// Written by go test ./testing/reference -update: the answers of the API. Change node/api instead.

export type Status = "Queued" | "Processing" | "Completed" | "Failed" | "Canceled"

export interface Applied {
  project: string
  file: string
  was?: string[]
  sent?: Record<string, string>
  stored?: Record<string, string>
  pruned?: boolean
}

export interface Around {
  before?: string[]
  at?: string[]
  after?: string[]
}

export interface Attention {
  id?: string
  kind: string
  reason: string
  function?: Ref
  automation?: Ref
  trigger?: Ref
  rule?: Ref
  hook?: Ref
  limit?: Ref
  group?: string
  user?: string
  blocked_by?: string
  count: number
  estimated?: boolean
  since: string
  until?: string
  message: string
  detail?: string
  remedy: string
  hidden?: string[]
}

export interface AuditVerdict {
  id: string
  status: string
  checked: number
  first_seq: number
  last_seq: number
  commits: number
  events: number
  items?: Record<string, number>
  runs?: Record<string, number>
  triggers?: Record<string, number>
  seal?: string
  properties?: string[]
  compared: number
  sections: number
  violations: Violation[]
  violation_count: number
  around?: Around
  notes?: string[]
  took_ms: number
}

export interface Automation extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** 1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error` */
  steps: Step[]
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** warnings, one to a line: required parameters of a step's function that its data lacks, and waiting runs that keep the old steps; only in the answer to a create or an update */
  note?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface Backfill {
  count: number
  first?: string
  last?: string
  note?: string
  started: number
  ended: number
  failed: number
  canceled: number
  next?: string
  run?: string
  finished_date?: string
  reason?: string
  skipped?: number
}

export interface Calendar extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** closed weekdays, `mon` to `sun` */
  closed: string[]
  /** closed days, such as `2026-12-25` */
  dates: string[]
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** a warning if the dates run out */
  note?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface CallFailure {
  index: number
  type: string
  message: string
}

export interface Called {
  runs: number
  failed: number
}

export interface CalledBy {
  run: string
  step: string
  index: number
  depth: number
}

export interface CancelOn {
  subject: string | string[]
  when?: string
  key?: string
  holds?: string
}

export interface CanceledMany {
  matched: number
  canceled: number
  left?: number
}

export interface ClusterStatus {
  node?: string
  partial?: boolean
  problems?: string[]
  notes?: string[]
  leader: string
  nodes: NodeStatus[]
  removed?: string[]
  closed?: boolean
  insecure?: boolean
  external_nats?: boolean
  executors: ExecStatus[]
  more_executors?: number
  stream: StreamStatus
  history?: HistoryStatus
  items: Record<string, number>
  limits: Limits
  hold?: Hold
  drained?: boolean
  last_backup?: string
  without_token?: Tokenless[]
  hidden?: string[]
}

export interface ColdStart {
  reason: string
  load_ms: number
  words: string
}

export interface Effect {
  rule: string
  did: string
  key?: string
  item?: string
  run_date_time?: string
  error?: string
  until?: string
  times?: number
}

export interface Erasure {
  seq: number
  cut_at?: string
  done: string[]
  pending: string[]
  unchecked?: boolean
}

export interface Error {
  type: string
  message: string
  traceback?: string
}

export interface ExecStatus {
  name: string
  pool: string
  slots: number
  busy: number
  alive: boolean
  python: string
  drained?: boolean
}

export interface FailedRule {
  rule: Ref
  count: number
  last: string
  error: string
  hidden?: string[]
}

export interface Failure {
  id: string
  run: string
  name: string
  function?: Ref
  automation?: Ref
  error: Error
  count: number
  first: string
  last: string
  has_steps?: boolean
  triggers: Ref[]
  resolved_by?: string
  resolved_date?: string
  hidden?: string[]
}

export interface FailuresView {
  failures: Failure[]
  more: number
  since: string
  resolved: ResolvedFailure[]
  rules?: FailedRule[]
  history_since?: string
  attention: Attention[]
  more_attention?: number
  attention_incomplete?: boolean
  unanswered?: string[]
}

export interface Function extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** Python with `execute(current_user, **kwargs)`, at most 256 KiB */
  code: string
  /** of code, files and lock, from 1 */
  version: number
  /** for each attempt; at most `7d` */
  timeout: string
  /** resident memory of all processes of a run; at least `16MiB` */
  memory_limit: string
  /** see [retry](#retry) */
  retry: Retry
  /** `retry` or `fail`: what happens when the executor of a run is lost */
  on_executor_loss: string
  /** name of the executors that may run it */
  pool: string
  /** `warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never */
  isolation: string
  /** `none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default */
  sandbox: string
  /** processor time of a run; `0s` for no limit */
  cpu_limit: string
  /** most processes and threads of a run */
  process_limit: number
  /** most open files of a process */
  file_limit: number
  /** of each file that a run writes; `0B` for no limit */
  file_size_limit: string
  /** from `1KiB` to `1MiB` */
  output_limit: string
  /** names of the environment variables that the code gets: stored secrets, or variables of the executor */
  env: string[]
  /** most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots */
  slots?: number
  /** modules and data beside the code: an object from path to text, see [files](#files); absent if empty, and in lists */
  files?: Record<string, string>
  /** the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists */
  lock?: string
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** warnings, one to a line: names in `env` without a value, a key in the code, modules that the Python of the pool lacks, clocks and random numbers outside of steps, and waiting runs that keep the old code; only in the response to a change */
  note?: string
  /** of `execute`, each with `name` and `required`; absent if it has none, or is decorated or imported */
  parameters?: Parameter[]
  /** the parameters of `execute`, also under a decorator, and the keys that it reads from `**kwargs` (`from_kwargs`); each has `name`, `required` and, if the code tells, `type`, `default` and `choices` */
  data_fields?: Parameter[]
  /** suggests the isolation `shared` if [cold starts](#cold-starts) dominate its time; only in `function.get` */
  advice?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface FunctionTemplate {
  name: string
  description: string
  code: string
  env: string[]
  retry: RetryInput
  test: unknown
}

export interface FunctionVersion {
  version: number
  code: string
  modified_date: string
  modified_by: string
  files?: Record<string, string>
  lock?: string
}

export interface FunctionVersions {
  versions: FunctionVersion[]
  next?: string
  history_since?: string
}

export interface GroupUse {
  group?: string
  running: number
  waiting: number
  held?: Held
}

export interface Held {
  reason: string
  limit?: Ref
  group?: string
  until?: string
  error?: string
  behind?: string
}

export interface HistoryStatus {
  first_seq: number
  since: string
  bytes: number
  disk_bytes: number
  keep?: string
  keep_bytes?: string
  limited_by?: string
  disk_full?: string
  erasure?: Erasure
}

export interface Hold {
  since: string
  reason: string
  runs: number
  triggers: number
}

export interface Hook extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** the subject of its messages, or its beginning; `vendor` gives a default */
  subject: string
  /** where the rest of the subject is: `body.a.b` or `header.NAME` */
  subject_from?: string
  /** where the vendor's id is, by which a repetition is recognised; `body` compares the whole body */
  id_from?: string
  /** `github`, `stripe`, `slack`, `shopify` or `standard`; default: no check */
  signature?: string
  /** the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes */
  secret?: string
  /** where a list is whose elements each become a message: `body` or `body.a.b` */
  each?: string
  /** sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio */
  vendor?: string
  /** the user who got the URL, and as whom its messages are sent */
  sender: Ref
  /** only in the first answer to a create or a renew */
  url?: string
  /** warnings, one to a line; only in the answer to a change */
  note?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface HookDeliveries {
  deliveries: HookDelivery[]
}

export interface HookDelivery {
  time: string
  status: number
  subject?: string
  matched: boolean
  repeated?: boolean
  elements?: number
  note?: string
  error?: Error
  effects?: Effect[]
  names?: Record<string, string>
  handshake?: boolean
}

export interface Identities {
  identities: Identity[]
}

export interface Identity {
  identity: string
  user: string
  linked: boolean
}

export interface IdentityChange {
  id: string
  identity: string
  note?: string
}

export interface Item extends Meta {
  /** see [statuses](#statuses). In an update, `Canceled` cancels the item */
  status: Status
  /** for people, at most 10,000 characters */
  description: string
  /** when to run; at once if it has passed. Or give `after` */
  run_date_time: string
  /** the function that it runs; or give `automation` */
  function?: Ref
  /** an object: the arguments of the function, at most 256 KiB */
  data: Record<string, unknown>
  /** of the items that are due, those with the highest number run first */
  priority: number
  /** see [retry](#retry); default: the function's */
  retry: Retry | null
  /** in place of `function` */
  automation?: Ref
  /** a run that has not begun this long after its time is canceled as `expired` */
  start_within?: string
  /** your own name for it, at most 500 characters: no other open item or run has it. It never changes */
  key?: string
  /** the run whose code created it */
  scheduled_by?: string
  /** for how many messages of the rule it stands */
  count?: number
  /** the ids of the rules that led to it: they do not match its events */
  led_by?: string[]
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  /** the rule that made it */
  rule?: Ref
  /** the id of its run, when it has begun */
  run?: string
  /** as of its run */
  waiting?: Wait
  /** why it is due and does not start: `reason`, `limit`, `group`, `until`, `behind` and `error`; see [limits](../limits.md#why-does-my-run-not-start) */
  held?: Held
  started_date?: string
  finished_date?: string
  /** `load_ms`, `reason` and `words`, if the last attempt needed a new worker: see [cold starts](#cold-starts) */
  cold_start?: ColdStart
  /** any JSON: what the function returned */
  result?: unknown
  /** `type`, `message` and `traceback` of a failure */
  error?: Error
  /** the id of a user */
  canceled_by?: string
  cancel_reason?: string
  /** names the required parameters that `data` is missing; only in the response to a change */
  note?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface LastRun {
  id: string
  status: Status
  scheduled_for: string
}

export interface Ledger {
  trigger: Ref
  time_zone: string
  from: string
  to: string
  unknown?: LedgerPeriod
  totals?: LedgerTotals
  rows: LedgerRow[]
  manual: LedgerRun[]
  changes: LedgerChange[]
  names: Record<string, string>
  seal: string
  next: string
  hidden?: string[]
}

export interface LedgerChange {
  time: string
  seq: number
  by: string
  entity: string
  id: string
  name: string
  verb: string
  fields?: LedgerField[]
}

export interface LedgerField {
  field: string
  old?: unknown
  new?: unknown
  omitted?: boolean
}

export interface LedgerPeriod {
  from: string
  to: string
}

export interface LedgerRow {
  time: string
  outcome: string
  reason?: string
  by?: string
  note?: string
  moved_to?: string
  unplanned?: boolean
  missing?: boolean
  run?: string
  function_version?: number
  seq?: number
  runs?: LedgerRun[]
  more_runs?: number
}

export interface LedgerRun {
  id: string
  kind: string
  status: string
  function?: Ref
  automation?: Ref
  function_version?: number
  by?: string
  created_date: string
  finished_date?: string
  seq: number
}

export interface LedgerTotals {
  rows: number
  completed: number
  rerun: number
  backfilled: number
  failed: number
  canceled: number
  open: number
  skipped: number
  paused: number
  closed: number
  unknown: number
  succeeded: number
  missing: number
  duplicated: number
  until?: string
}

export interface LeftOut {
  line: number
  lines: number
  bytes: number
}

export interface Limit extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** the functions whose runs count together; a function is in at most one limit */
  functions: Ref[]
  /** how many attempts may run at once */
  concurrency?: number
  /** how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced */
  rate?: string
  /** how many starts beyond `rate` may come at once after a quiet time */
  burst?: number
  /** a path into `data` or `user`, such as `data.shop`; runs without the value share one group */
  group_by?: string
  /** `concurrency` for each group */
  group_concurrency?: number
  /** `rate` for each group */
  group_rate?: string
  /** `burst` for each group */
  group_burst?: number
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** `since`, `until` and `reason` while the whole limit is paused */
  paused?: LimitPaused
  /** the same with `group`, for each group that is paused */
  paused_groups?: LimitPaused[]
  /** `running`, `waiting`, `groups`, `unsorted`, `snoozed_until`, `done_at` and the `longest` groups; in `get` and `list` */
  use?: LimitUse
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface LimitPaused {
  group?: string
  since: string
  until?: string
  reason?: string
}

export interface LimitUse {
  running: number
  waiting: number
  groups: number
  unsorted?: number
  snoozed_until?: string
  done_at?: string
  longest?: GroupUse[]
}

export interface Limits {
  request_bytes: number
  data_bytes: number
  code_bytes: number
  result_bytes: number
  output_bytes: number
  create_many: number
  page_records: number
  page_bytes: number
  trigger_open_runs: number
}

export interface Link {
  url: string
  expires: string
}

export interface LogLine {
  time: string
  stream: string
  text: string
}

export interface Meta {
  id: string
  name: string
  created_date: string
  modified_date: string
  created_by: string
  modified_by: string
  revision: number
  seq: number
}

export interface NewTokenInfo {
  token: string
  id: string
  kind: string
  name?: string
  created_date: string
  created_by: string
  expires?: string
  only?: string[]
  note?: string
}

export interface NodeStatus {
  name: string
  role: string
  alive: boolean
  partitions: number
  nats: string
  raft: string
  http: string
  version: string
  tzdata?: string
  clock_offset_ms?: number
}

export interface Parameter {
  name: string
  required: boolean
  type?: string
  default?: string
  choices?: string[]
  from_kwargs?: boolean
}

export interface Previewed {
  times: string[]
  words?: string
  note?: string
}

export interface Ref {
  id: string
  name?: string
}

export interface ReloadResult {
  name: string
  status: string
  error?: string
}

export interface Reloaded {
  complete: boolean
  executors: ReloadResult[]
  nodes: ReloadResult[]
}

export interface ResolvedFailure {
  id: string
  run: string
  function?: Ref
  automation?: Ref
  hook?: Ref
  rule?: Ref
  error: string
  resolved_by?: string
  resolved_date?: string
}

export interface RetriedMany {
  matched: number
  retried: number
  repeated: number
  deleted: number
  settled?: number
  called?: number
  done?: number
  steps_gone?: number
  history_since?: string
  repeated_batch?: string
  batch?: string
  seq?: number
}

export interface Retry {
  max_attempts: number
  backoff: string
  multiplier: number
  max_backoff: string
}

export interface RetryInput {
  max_attempts?: number
  backoff?: string
  multiplier?: number
  max_backoff?: string
}

export interface Roles {
  roles: Record<string, string>
}

export interface Rule extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest */
  subject: string | string[]
  /** a condition over `event` and `subject`; without it, each message matches */
  when?: string
  /** the key of its items, with `{{ expressions }}` */
  key?: string
  /** how long after the message the item is due */
  after?: string
  /** the function that it runs; or give `automation` */
  function?: Ref
  /** in place of `function` */
  automation?: Ref
  /** an object whose texts may have `{{ expressions }}`; without it, the function gets the message */
  data?: Record<string, unknown>
  /** up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key */
  cancel_on: CancelOn[]
  /** `replace`, `keep` or `add`: what a message does while an item with its key waits */
  again: string
  /** the least time between the starts of two items with the same key */
  at_most_every?: string
  /** each key is a FIFO queue: an item starts when the earlier ones and their calls have ended */
  one_at_a_time?: boolean
  /** a run that has not begun this long after its time is canceled as `expired` */
  start_within?: string
  /** `false` while it is paused */
  active: boolean
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  pause_reason?: string
  /** `true` during a pause that keeps messages as queued items; set by `rule.pause` */
  keep_messages?: boolean
  /** during a pause: whether messages are kept or dropped, and warnings; after a change, also the required parameters that `data` is missing; one to a line */
  note?: string
  /** how many messages asked for an item */
  matched: number
  /** how many items it has made */
  created: number
  /** how many items `cancel_on` has canceled */
  canceled: number
  /** how many items it did not make, as their cancel came first */
  withheld: number
  /** how many messages it could not act on */
  failed: number
  /** how many of its items have not ended */
  open: number
  last_matched_date?: string
  /** why it failed last */
  last_error?: string
  last_error_date?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface RuleMessage {
  time: string
  place: string
  subject: string
  data?: Record<string, unknown>
  effects: Effect[]
  more?: number
}

export interface RuleMessages {
  messages: RuleMessage[]
  history_since?: string
}

export interface RuleTested {
  item?: TestedItem
  why?: string
  failed?: boolean
  paused?: boolean
  effects: Effect[]
  subject: string
  event: unknown
}

export interface Run extends Meta {
  /** `kind` and `id` of the item, trigger, function or automation that started it */
  source: Source
  /** when it was due */
  scheduled_for: string
  /** see [statuses](#statuses) */
  status: Status
  /** the last one, from 1; 0 before the first */
  attempt: number
  /** that of its item, its trigger, its caller or the run that it reruns; absent if 0 */
  priority?: number
  /** true for a run of a trigger by hand */
  manual?: boolean
  /** true for a run of a backfill, which is `manual`, too */
  backfill?: boolean
  /** or `automation` */
  function?: Ref
  /** or `function` */
  automation?: Ref
  /** known when an attempt has ended */
  function_version?: number
  /** its input; `run.list` has it only if asked */
  data?: Record<string, unknown>
  /** the user as whom it runs */
  running_user: Ref
  /** the run that this one repeats */
  retry_of?: string
  /** somebody tried the function while writing it */
  try?: boolean
  /** it tests unsaved code, which its event `belfry.run.created` contains; it has no `function_version` */
  draft?: boolean
  /** that of its item, or of the call */
  key?: string
  /** the rule that made its item */
  rule?: Ref
  /** `run`, `step` and `index` of the call that started it */
  called_by?: CalledBy
  /** of a called run: the first texts and numbers of its data, for people */
  about?: string
  /** how many `runs` it has called, and how many of them `failed`; only in lists with `top_level`, and without those that a cut has removed */
  called?: Called
  /** `step`, `kind`, `since`, `until`, `signals`, `by`, `calls` and `calls_left` of the step in which it waits */
  waiting?: Wait
  /** why it is due and does not start: `reason`, `limit`, `group`, `until`, `behind` and `error`; see [limits](../limits.md#why-does-my-run-not-start) */
  held?: Held
  /** the names of the signals that it has got and not taken */
  signals?: string[]
  /** its steps, each with `name`, `kind`, `status`, `attempt`, dates, `result`, `error` and `logs`; not in lists */
  steps?: RunStep[]
  /** it has steps, so `attempt` counts its waits too */
  has_steps?: boolean
  /** of the last attempt */
  executor?: string
  started_date?: string
  finished_date?: string
  /** how late the first attempt began */
  lateness_ms?: number
  /** `load_ms`, `reason` and `words`, if the last attempt needed a new worker: see [cold starts](#cold-starts) */
  cold_start?: ColdStart
  /** when the next attempt begins */
  retry_at?: string
  /** any JSON: what the function returned */
  result?: unknown
  /** `type`, `message` and `traceback` of a failure */
  error?: Error
  /** the id of a user */
  canceled_by?: string
  cancel_reason?: string
  /** objects with `time`, `stream` and `text`: the first 4 KiB of output */
  logs: LogLine[]
  /** `run.logs` has more */
  logs_truncated?: boolean
  /** level in which the last attempt ran */
  sandbox?: string
  /** `asked` or `killed`: how a canceled or timed-out run ended */
  stopped?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
  /** when history begins, if a cut has removed the first `steps` of a run that has ended, or may have removed its `logs` */
  history_since?: string
}

export interface RunLogs {
  lines: LogLine[]
  truncated: boolean
  missing?: string
  history_since?: string
  left_out?: LeftOut
  live?: LogLine[]
  more: boolean
  attempt: number
  error?: Error
  status: Status
  has_steps?: boolean
  waiting?: Wait
  next: string
  ended: boolean
}

export interface RunStep {
  status: Status | "Waiting" | "Skipped"
  attempt: number
  name: string
  kind: string
  thread?: boolean
  tries?: number
  started_date?: string
  finished_date?: string
  result?: unknown
  error?: Error
  failures?: CallFailure[]
  signal?: string
  skipped?: boolean
  condition?: string
  logs?: LogLine[]
  fingerprint?: number
  in_place_of?: string[]
}

export interface Secret {
  name: string
  created_date: string
  created_by: string
  modified_date: string
  modified_by: string
  unreadable?: boolean
  functions?: Ref[]
  hooks?: Ref[]
  more_users?: number
}

export interface Secrets {
  secrets: Secret[]
}

export interface Sent {
  id?: string
  repeated?: boolean
  created: Effect[]
  canceled: Effect[]
  other?: Effect[]
  error?: Error
  names?: Record<string, string>
  hidden?: string[]
}

export interface Session {
  closed: boolean
  oidc: boolean
  identity?: string
  user?: string
  logged_in?: boolean
  name?: string
  role?: string
  may?: string[]
  ask?: string[]
}

export interface Source {
  kind: string
  id: string
}

export interface StatsStep {
  from: string
  completed: number
  failed: number
  typical_ms: number
  slowest_ms: number
}

export interface StatsView {
  since: string
  until: string
  completed: number
  failed: number
  typical_ms: number
  slowest_ms: number
  slowest_run?: string
  step_ms: number
  steps: StatsStep[]
  history_since?: string
}

export interface Step {
  name: string
  function?: Ref
  data: Record<string, unknown>
  when?: string
  continue_on_error: boolean
  automation?: Ref
  each?: string
  retry?: Retry
  timeout?: string
  wait?: StepWait
}

export interface StepWait {
  for?: string
  for_expression?: string
  until?: string
  signal?: string[]
  timeout?: string
  by?: string[]
}

export interface StreamStatus {
  messages: number
  bytes: number
  last_seq: number
  replicas: number
  leader: string
  current_replicas?: number
  meta_leader?: string
}

export interface TestedItem {
  name: string
  description: string
  run_date_time: string
  function?: Ref
  data: Record<string, unknown>
  running_user: string
  priority: number
  retry: Retry | null
  automation?: Ref
  start_within?: string
  key?: string
  scheduled_by?: string
  rule?: string
  count?: number
  led_by?: string[]
}

export interface TimelineRow {
  trigger?: Ref
  function?: Ref
  automation?: Ref
  past: TimelineRuns[]
  running: TimelineRunning[]
  waiting?: number
  future: TimelineStarts[]
  next?: string
}

export interface TimelineRunning {
  run: string
  name: string
  started_date: string
}

export interface TimelineRuns {
  from: string
  count: number
  failed: number
  canceled: number
  run?: string
}

export interface TimelineStarts {
  from: string
  count: number
}

export interface TimelineView {
  now: string
  since: string
  until: string
  step_ms: number
  rows: TimelineRow[]
  more: number
  runs: number
  due_items: number
  ended: number
  failed: number
  older?: number
  running: number
  due: number
  busiest?: TimelineStarts
  history_since?: string
}

export interface TokenInfo {
  id: string
  kind: string
  name?: string
  created_date: string
  created_by: string
  expires?: string
  only?: string[]
}

export interface Tokenless {
  node: string
  door: string
  host: string
  name?: string
  last: string
  connected?: boolean
}

export interface Tokens {
  tokens: TokenInfo[]
}

export interface Trigger extends Meta {
  /** for people, at most 10,000 characters */
  description: string
  /** five or six fields, a macro such as `@daily`, or `@every 90m` */
  cron_schedule: string
  /** whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC` */
  time_zone?: string
  /** the function that it runs; or give `automation` */
  function?: Ref
  /** in place of `function` */
  automation?: Ref
  /** an object: the arguments of the function, at most 256 KiB */
  data: Record<string, unknown>
  /** `false` while it is paused */
  active: boolean
  /** `skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs */
  overlap: string
  /** `latest`, `all` or `none`: what runs after an outage */
  catch_up: string
  /** how old an occurrence may be to be caught up; `1m` to `366d` */
  catch_up_window: string
  /** delays each occurrence by a random time up to this; at most `1d` */
  jitter?: string
  /** no occurrence before this time; without an offset, it is local in `time_zone` */
  starts_at?: string
  /** no occurrence after this time; as `starts_at` */
  ends_at?: string
  /** see [retry](#retry); default: the function's */
  retry: Retry | null
  /** of its runs, as of items */
  priority?: number
  /** a run that has not begun this long after its time is canceled as `expired` */
  start_within?: string
  /** a calendar, whose days are local in `time_zone` */
  calendar?: Ref
  /** `skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day */
  on_closed?: string
  /** `@every` counts from this time */
  anchor: string
  /** absent while it is paused */
  next_run?: string
  /** `project` and `file` that [own it](../../cli/projects.md), and hashes of its fields; `null` sets it free */
  applied?: Applied
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  /** the schedule in English */
  words?: string
  /** what may surprise: how an unusual expression is read, and which of its times do not exist or come twice in the next year; after a change, also the required parameters that `data` is missing */
  note?: string
  /** `id`, `status` and `scheduled_for` of the newest run, except those of backfills */
  last_run?: LastRun
  pause_reason?: string
  /** when Belfry resumes it */
  paused_until?: string
  /** the progress of its last backfill */
  backfill?: Backfill
  /** all occurrences up to this time ran, or were skipped */
  decided_up_to?: string
  /** the fields that [your role](#roles) may not see; absent if the record is whole */
  hidden?: string[]
}

export interface Unmatched {
  subjects: UnmatchedSubject[]
}

export interface UnmatchedSubject {
  subject: string
  count: number
  last: string
  rule?: Ref
}

export interface UpdatedMany {
  matched: number
  updated: number
}

export interface User extends Meta {
  /** code reads it as `current_user.email` */
  email: string
  /** an attribute of `current_user` */
  first_name: string
  /** an attribute of `current_user` */
  last_name: string
  /** an attribute of `current_user` */
  organization_id: string
  /** an attribute of `current_user` */
  organization_name: string
  /** strings; Belfry does not use them yet */
  permissions: string[]
  /** `true` if the user may do everything */
  is_superuser: boolean
  /** as in other records for viewers and senders; for editors, a free field of this name */
  hidden?: unknown
}

export interface UserDeleted {
  id: string
  deleted: boolean
  work?: UserWork
}

export interface UserRecord {
  entity: string
  id: string
  name: string
  file?: string
}

export interface UserToken {
  user: string
  id: string
  kind: string
  name?: string
  created_date: string
  created_by: string
  expires?: string
  only?: string[]
}

export interface UserWork {
  triggers: number
  rules: number
  hooks: number
  items: number
  runs: number
  approvals: number
  shared_approvals: number
  stranded_approvals: number
  records: UserRecord[]
  tokens: TokenInfo[]
  tokens_for_others: UserToken[]
  warnings: string[]
}

export interface Variable {
  name: string
  stored?: boolean
  in_file?: boolean
  problem?: string
  affects?: Ref
}

export interface Variables {
  variables: Variable[]
  more?: number
}

export interface Violation {
  property: string
  seq: number
  subject?: string
  text: string
}

export interface Wait {
  step: string
  kind: string
  until?: string
  signals?: string[]
  by?: string[]
  in_place_of?: string[]
  since: string
  calls?: number
  calls_left?: number
}
