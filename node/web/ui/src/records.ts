// Written by go test ./testing/reference -update: the responses of the API. Change node/api instead.

export type Status = "Queued" | "Processing" | "Completed" | "Failed" | "Canceled"

export interface AppRelease {
  hash: string
  directory?: string
  loaded?: string
  tasks?: string
  task?: string
}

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

export interface AuditedRecord {
  entity: string
  id: string
  name: string
  deleted: boolean
}

export interface AuditedRecords {
  records: AuditedRecord[]
  count: number
}

export interface Automation extends Meta {
  /** a description for people, at most 10,000 characters */
  description: string
  /** the steps in their order, from 1 to 100 */
  steps: Step[]
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** warnings, one to a line: required parameters that the data of a step is missing, and waiting runs that keep the old steps; only in the response to a change */
  note?: string
  /** the fields of `data` that the steps read, such as `email` for `{{ data.email }}`; only in the responses of get, create and update */
  data_fields?: Parameter[]
  masked?: string[]
  /** the fields that your role may not see; absent if the record is complete */
  hidden?: string[]
}

export interface Backfill {
  count: number
  first?: string
  last?: string
  left_out?: number
  note?: string
  doubts?: Doubt[]
  continued?: number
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
  /** a description for people, at most 10,000 characters */
  description: string
  /** the closed weekdays, `mon` to `sun` */
  closed: string[]
  /** the closed dates, such as `2026-12-25` */
  dates: string[]
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** a warning that the last date is near or has passed */
  note?: string
  /** the fields that your role may not see; absent if the record is complete */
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
  problem_kinds?: string[]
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

export interface Doubt {
  time?: string
  run?: string
  reason: string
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
  warning?: string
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
  class_path?: string
  place?: string
}

export interface ExecStatus {
  name: string
  pool: string
  slots: number
  busy: number
  alive: boolean
  python: string
  drained?: boolean
  app?: string
  tasks?: number
  async_runs?: number
  reload_failed?: boolean
  stopping?: boolean
  release?: AppRelease
}

export interface Executor {
  name: string
  pool: string
  slots: number
  busy: number
  alive: boolean
  python: string
  drained?: boolean
  app?: string
  tasks?: number
  async_runs?: number
  reload_failed?: boolean
  stopping?: boolean
  release?: AppRelease
  silent_ms?: number
  starting?: number
  runs: ExecutorRun[]
  more_runs?: number
}

export interface ExecutorRun {
  id: string
  name: string
  title: string
  function: Ref
  attempt: number
  since: string
  async?: boolean
  before_reload?: boolean
  may_hang?: boolean
  slowest_ms?: number
  progress?: Progress
  hidden?: string[]
}

export interface Executors {
  executors: Executor[]
  more?: number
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
  title?: string
  function?: Ref
  automation?: Ref
  error: Error
  count: number
  first: string
  last: string
  place?: string
  messages?: FailureMessage[]
  other_runs?: number
  has_steps?: boolean
  rerunning?: number
  chord?: string
  triggers: Ref[]
  resolved_by?: string
  resolved_date?: string
  hidden?: string[]
}

export interface FailureMessage {
  message: string
  count: number
  run: string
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

export interface FanOut {
  first: number
  calls: number
}

export interface Function extends Meta {
  /** a description for people, at most 10,000 characters */
  description: string
  /** Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task` */
  code: string
  /** the version of the code, files and lock, or of `task`, from 1 */
  version: number
  /** how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default */
  timeout: string
  /** the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default */
  memory_limit: string
  /** how failed attempts are retried */
  retry: Retry
  /** whether a run is retried or fails when its executor is lost */
  on_executor_loss: string
  /** the pool of executors that may run it */
  pool: string
  /** `warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one */
  isolation: string
  /** the lowest sandbox level that it accepts; `""` for the executor's default */
  sandbox: string
  /** the most processor time of a run; `0s` for no limit */
  cpu_limit: string
  /** the most processes and threads of a run */
  process_limit: number
  /** the most open files of each process */
  file_limit: number
  /** the largest file that a run may write; `0B` for no limit */
  file_size_limit: string
  /** how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB` */
  output_limit: string
  /** the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*` */
  env: string[]
  /** the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots */
  slots?: number
  /** `true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false` */
  keep_worker?: boolean
  /** how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time */
  runs_per_worker?: number
  /** how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second */
  kill_after?: string
  /** the only exception classes that are retried, with their subclasses; absent or empty for all */
  retry_on?: string[]
  /** the exception classes that are never retried, with their subclasses; it wins over `retry_on` */
  no_retry_on?: string[]
  /** the function that runs once after a run has failed, with that run's data; absent for none */
  on_failure?: Ref
  /** the names of the arguments that are treated like secrets; absent for none */
  confidential?: string[]
  /** modules and data beside the code, as an object from path to content; absent if empty, and in lists */
  files?: Record<string, string>
  /** the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists */
  lock?: string
  /** the task of an application that it runs, in place of `code`; absent for stored code */
  task?: Task
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** warnings, one to a line: names in `env` without a value, an API key in the code, modules that the pool's Python is missing, clocks and random numbers outside of steps, and waiting runs that keep the old code; only in the response to a change */
  note?: string
  /** the lines of `note` whose problems `secret.check` reports too */
  secret_note?: string
  /** the parameters of `execute` or of the task, each with `name` and `required`; absent if it has none, or is decorated or imported */
  parameters?: Parameter[]
  /** the parameters of `execute`, also under a decorator, and the keys that it reads from `**kwargs` */
  data_fields?: Parameter[]
  /** `true` for a task that Celery or Belfry adds to each application, such as `celery.chord_unlock` */
  built_in?: boolean
  /** suggests `keep_worker` or the isolation `shared` if cold starts dominate its time; only in `function.get` */
  advice?: string
  /** set while the function is paused */
  paused?: FunctionPaused
  /** the fields that your role may not see; absent if the record is complete */
  hidden?: string[]
}

export interface FunctionCaller {
  function: Ref
  target: string
  in_code: boolean
  in_unfinished_runs: boolean
  last_call?: string
  on_failure?: boolean
}

export interface FunctionCallers {
  callers: FunctionCaller[]
  more?: number
}

export interface FunctionPaused {
  since: string
  by: string
  reason?: string
}

export interface FunctionTemplate {
  name: string
  description: string
  code: string
  env: string[]
  retry: RetryInput
  test?: unknown
  runs_per_worker?: number
  isolation?: string
}

export interface FunctionVersion {
  version: number
  code: string
  modified_date: string
  modified_by: string
  files?: Record<string, string>
  lock?: string
  task?: Task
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

export interface HealthRow {
  function: Ref
  current: HealthSum
  previous?: HealthSum
}

export interface HealthSum {
  runs: number
  failed: number
  median_ms: number
  p95_ms: number
}

export interface HealthView {
  since: string
  until: string
  previous_since?: string
  functions: HealthRow[]
  next?: string
  history_since?: string
}

export interface Held {
  reason: string
  limit?: Ref
  group?: string
  until?: string
  error?: string
  behind?: string
}

export interface HistoryLimits {
  keep?: string
  keep_bytes?: string
  since: string
  bytes: number
  next_cut?: NextCut
  unchanged?: boolean
  unlimited?: boolean
  held?: boolean
}

export interface HistoryStatus {
  first_seq: number
  since: string
  bytes: number
  disk_bytes: number
  file_bytes?: number
  file_bytes_max?: number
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
  waiting?: OverdueWaits
  backfills?: OverdueBackfills
}

export interface Hook extends Meta {
  /** a description for people, at most 10,000 characters */
  description: string
  /** the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default */
  subject: string
  /** the path of the rest of the subject: `body.a.b` or `header.NAME` */
  subject_from?: string
  /** the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body */
  id_from?: string
  /** the kind of signature to check; default: no check */
  signature?: string
  /** the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes */
  secret?: string
  /** the path of a list whose elements each become a message: `body` or `body.a.b` */
  each?: string
  /** sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio */
  vendor?: string
  /** the headers that rules read in `delivery.headers`, with commas between their names; never credentials */
  headers?: string
  /** the fields around a batch that rules read in `delivery.body`, with commas between their names */
  body_fields?: string
  /** the user who got the URL, and as whom its messages are sent */
  sender: Ref
  /** the URL for the vendor; only in the first response to `hook.create` or `hook.renew` */
  url?: string
  /** warnings, one to a line; only in the response to a change */
  note?: string
  /** the lines of `note` whose problems `secret.check` reports too */
  secret_note?: string
  /** the fields that your role may not see; absent if the record is complete */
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
  /** its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change */
  title?: string
  /** the state of the item. In an update, `Canceled` cancels it */
  status: Status
  /** a description for people, at most 10,000 characters */
  description: string
  /** the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now */
  run_date_time: string
  /** the function to run; give this or `automation` */
  function?: Ref
  /** the arguments of the function, at most 256 KiB */
  data: Record<string, unknown>
  /** among the items that are due, those with the highest number run first */
  priority: number
  /** how failed attempts are retried; default: as the function says */
  retry: Retry | null
  /** the automation to run, in place of `function` */
  automation?: Ref
  /** a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit */
  start_within?: string
  /** the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes */
  key?: string
  /** the pool that runs it; absent for that of the function. Only for the task of an application */
  pool?: string
  /** the id of the run whose code created it */
  scheduled_by?: string
  /** how many messages of the rule it stands for */
  count?: number
  /** the ids of the rules that led to it; these rules do not match its events */
  led_by?: string[]
  /** how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application */
  timeout?: string
  /** the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset */
  time_zone?: string
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  /** the rule that created it */
  rule?: Ref
  /** its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes */
  trace?: Trace
  /** the id of its run, once that has begun */
  run?: string
  /** the step in which its run waits */
  waiting?: Wait
  /** why it is blocked although it is due: see rate limits */
  held?: Held
  /** how far the code has come: see progress */
  progress?: Progress
  /** when its run started */
  started_date?: string
  /** when it ended */
  finished_date?: string
  /** set if the last attempt needed a new worker: see cold starts */
  cold_start?: ColdStart
  /** what the function returned */
  result?: unknown
  /** why it failed */
  error?: Error
  task_aliases?: string[]
  successor?: string
  first_run?: string
  latest_rerun?: Rerun
  /** the id of the user who canceled it */
  canceled_by?: string
  /** why it was canceled */
  cancel_reason?: string
  /** the first strings and numbers of its data, as a label; only in lists */
  about?: string
  /** where `item.search` has found its text */
  match?: TextMatch
  /** `rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists */
  data_from?: string
  /** an opaque string that the items of one `item.create_many` share; only in lists */
  batch?: string
  /** names the required parameters that `data` is missing; only in the response to a change */
  note?: string
  /** names both functions if a job of another function had the key; only in the response to a create */
  warning?: string
  /** the fields that a list with `brief` has left out or shortened */
  omitted?: string[]
  /** the beginning of the result's JSON, if `omitted` names `result` */
  result_excerpt?: string
  masked?: string[]
  /** the fields that your role may not see; absent if the record is complete */
  hidden?: string[]
}

export interface JobFailure {
  run: string
  function: string
  attempts: number
  key?: string
  error: Error
  first_scheduled_for: string
  work_id?: string
  doubt?: string
  title?: string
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
  namesakes?: string[]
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
  state?: string
  doubt?: Doubt
  settlement?: Settlement
  time_zone?: string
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
  started_date?: string
  continues?: string
  successor?: string
  other_user?: string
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
  assigned?: number
  waived?: number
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
  /** a description for people, at most 10,000 characters */
  description: string
  /** the functions whose runs count together; a function is in at most one limit */
  functions: Ref[]
  /** how many attempts may run at once */
  concurrency?: number
  /** how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced */
  rate?: string
  /** how many starts beyond `rate` may come at once after a quiet period */
  burst?: number
  /** the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group */
  group_by?: string
  /** `concurrency` for each group */
  group_concurrency?: number
  /** `rate` for each group */
  group_rate?: string
  /** `burst` for each group */
  group_burst?: number
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** set while the whole limit is paused */
  paused?: LimitPaused
  /** the groups that are paused */
  paused_groups?: LimitPaused[]
  /** what the runs of the limit do now; only in `limit.get` and `limit.list` */
  use?: LimitUse
  /** the fields that your role may not see; absent if the record is complete */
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

export interface LineageCounts {
  failed?: number
  canceled?: number
  processing?: number
  queued?: number
  completed?: number
  to_come?: number
  will_not_run?: number
  failed_below?: number
}

export interface LineageOrigin {
  trigger?: Ref
  rule?: Ref
  subject?: string
  hook?: Ref
  user?: Ref
}

export interface LineageRow {
  kind: string
  id?: string
  depth: number
  follows?: boolean
  relation?: string
  parent?: string
  asked?: boolean
  title?: string
  name?: string
  function?: Ref
  automation?: Ref
  rule?: Ref
  step?: string
  status?: Status
  waiting?: boolean
  discarded?: string
  fate?: string
  replaced?: boolean
  error?: string
  created_date?: string
  scheduled_for?: string
  started_date?: string
  finished_date?: string
  size?: number
  counts?: LineageCounts
  page?: number
  pages?: number
}

export interface LineageView {
  origin?: LineageOrigin
  rows: LineageRow[]
  counts: LineageCounts
  gaps?: string[]
  note?: string
  history_since?: string
  hidden?: string[]
}

export interface Link {
  url: string
  expires: string
}

export interface LogLine {
  time: string
  stream: string
  text: string
  extra?: unknown
}

export interface Mask {
  at?: number[]
  secrets: string[]
  whole?: boolean
  literal?: string[]
  bytes?: number
  key_id?: string
  ciphertext?: string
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
  functions?: string[]
  project?: string
  subject_prefix?: string
  inbox_prefix?: string
  note?: string
}

export interface NextCut {
  before: string
  bytes: number
  at?: string
  soon?: boolean
  all?: boolean
  excess?: number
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
  fsync_ms?: number
  disk_slow?: boolean
}

export interface OverdueBackfills {
  count: number
  triggers: Ref[]
}

export interface OverdueWaits {
  count: number
  runs: string[]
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

export interface Progress {
  done: number
  total?: number
  note?: string
}

export interface Projects {
  projects: string[]
}

export interface Queue {
  id: string
  pool?: string
  tasks?: boolean
  due: number
  blocked: number
  running: number
  retrying: number
  later: number
  blocked_by?: Record<string, number>
  oldest_due?: string
  oldest_blocked?: string
  oldest_id?: string
  estimated?: boolean
  forecast: QueueForecast
  executor_count: number
  slots: number
  busy: number
  async_runs?: number
  shared?: boolean
  functions?: QueueFunction[]
  executors?: QueueExecutor[]
}

export interface QueueCounts {
  due: number
  blocked: number
  running: number
  retrying: number
  later: number
  blocked_by?: Record<string, number>
  oldest_due?: string
  oldest_blocked?: string
  oldest_id?: string
  estimated?: boolean
  forecast: QueueForecast
}

export interface QueueExecutor {
  name: string
  app?: string
  slots: number
  busy: number
  async_runs?: number
  shared?: boolean
  drained?: boolean
}

export interface QueueForecast {
  trend: string
  done_at?: string
  arrivals_per_minute: number
  completions_per_minute: number
  window_ms: number
  stopped?: number
}

export interface QueueFunction {
  function?: Ref
  automation?: Ref
  app?: string
  due: number
  blocked: number
  running: number
  retrying: number
  later: number
  blocked_by?: Record<string, number>
  oldest_due?: string
  oldest_blocked?: string
  oldest_id?: string
  estimated?: boolean
  forecast: QueueForecast
}

export interface QueueHistoryView {
  since: string
  until: string
  step_ms: number
  steps: QueueStep[]
  backed_up_since?: string
  scanned: number
  history_since?: string
}

export interface QueueStep {
  from: string
  arrived: number
  ended: number
  backlog: number
  delay_ms: number
  unknown_waits?: number
}

export interface Queues {
  now: string
  queues: Queue[]
  total: QueueCounts
  incomplete?: boolean
}

export interface Ref {
  id: string
  name?: string
}

export interface RekeyProgress {
  key_id: string
  secrets: number
  results: number
  pass: number
  checked: number
  unreadable?: UnreadableValue[]
  unreadable_count: number
  next: string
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

export interface Rerun {
  run: string
  status: Status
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
  doubtful?: number
  doubts?: Doubt[]
  note?: string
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
  /** a description for people, at most 10,000 characters */
  description: string
  /** the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest */
  subject: string | string[]
  /** a condition over `event`, `subject` and `delivery`; without it, each message matches */
  when?: string
  /** the idempotency key of its items, with `{{ expressions }}` */
  key?: string
  /** how long after the message the item is due */
  after?: string
  /** the function to run; give this or `automation` */
  function?: Ref
  /** the automation to run, in place of `function` */
  automation?: Ref
  /** the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message */
  data?: Record<string, unknown>
  /** up to 20 kinds of messages that cancel the items of a key */
  cancel_on: CancelOn[]
  /** what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it */
  again: string
  /** the least time between the starts of two items with the same key */
  at_most_every?: string
  /** makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended */
  one_at_a_time?: boolean
  /** a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit */
  start_within?: string
  /** `false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages */
  active: boolean
  /** in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key` */
  signal?: string
  /** makes a deploy that prunes the rule cancel its items, such as alerts on missing messages */
  cancel_on_prune?: boolean
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  /** why it is paused */
  pause_reason?: string
  /** `true` during a pause that keeps messages as queued items; set by `rule.pause` */
  keep_messages?: boolean
  /** warnings, one to a line: during a pause, whether messages are kept or dropped; after a change, also the required parameters that `data` is missing */
  note?: string
  /** how many messages asked for an item or a signal */
  matched: number
  /** how many items it has created */
  created: number
  /** how many items `cancel_on` has canceled */
  canceled: number
  /** how many items it suppressed, because their cancel or their replacement arrived first */
  withheld: number
  /** how many signals it has sent */
  signaled?: number
  /** how many messages it could not act on */
  failed: number
  /** how many of its items are unfinished */
  open: number
  /** when a message last matched */
  last_matched_date?: string
  /** why it last failed on a message */
  last_error?: string
  /** when it last failed on a message */
  last_error_date?: string
  masked?: string[]
  /** the fields that your role may not see; absent if the record is complete */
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
  signal?: TestedSignal
  note?: string
  failed?: boolean
  paused?: boolean
  effects: Effect[]
  subject: string
  event: unknown
  delivery?: unknown
}

export interface Run extends Meta {
  /** its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change */
  title?: string
  /** the item, schedule or call that started it */
  source: Source
  /** when it was due */
  scheduled_for: string
  /** the state of the run */
  status: Status
  /** the number of the last attempt, from 1; 0 before the first */
  attempt: number
  /** the priority of its item, its schedule, its caller or the run that it reruns; absent if 0 */
  priority?: number
  /** the pool that its item has chosen; absent for that of the function */
  pool?: string
  /** `true` for a manual run of a schedule */
  manual?: boolean
  /** `true` for a run of a backfill, which is also `manual` */
  backfill?: boolean
  /** the function that it runs; absent for an automation */
  function?: Ref
  /** the automation that it runs; absent for a function */
  automation?: Ref
  /** the version of the code, once an attempt has ended */
  function_version?: number
  /** the arguments; `run.list` returns them only on request */
  data?: Record<string, unknown>
  /** the user as whom it runs */
  running_user: Ref
  /** the id of the run that this one reruns */
  retry_of?: string
  /** `true` for a test run */
  try?: boolean
  /** `true` if it tests unsaved code, which its event `belfry.run.created` contains; it then has no `function_version` */
  draft?: boolean
  /** the idempotency key of its item, or of the request that started it */
  key?: string
  /** the rule that created its item */
  rule?: Ref
  /** the step of another run that started it */
  called_by?: CalledBy
  /** its W3C trace context */
  trace?: Trace
  /** the first strings and numbers of its data, as a label; only in lists, and for a called run */
  about?: string
  /** where `run.search` has found its text */
  match?: TextMatch
  /** counts the runs that it has called, except pruned ones; only in lists with `top_level` */
  called?: Called
  /** the step in which it waits */
  waiting?: Wait
  task_aliases?: string[]
  /** why it is blocked although it is due: see rate limits */
  held?: Held
  /** how far the code has come: see progress */
  progress?: Progress
  /** the names of the signals that it has received and not yet taken */
  signals?: string[]
  /** its steps in their order; absent in lists */
  steps?: RunStep[]
  /** `true` if it has steps, so that `attempt` also counts its waits */
  has_steps?: boolean
  /** the executor of the last attempt */
  executor?: string
  /** when its run started */
  started_date?: string
  /** when it ended */
  finished_date?: string
  /** how late the first attempt began, in milliseconds */
  lateness_ms?: number
  /** set if the last attempt needed a new worker: see cold starts */
  cold_start?: ColdStart
  /** when the next attempt begins */
  retry_at?: string
  /** what the function returned */
  result?: unknown
  /** why it failed */
  error?: Error
  /** the id of the user who canceled it */
  canceled_by?: string
  /** why it was canceled */
  cancel_reason?: string
  /** the first 4 KiB of its output */
  logs: LogLine[]
  /** `true` if `run.logs` has more output */
  logs_truncated?: boolean
  /** the sandbox level in which the last attempt ran */
  sandbox?: string
  /** how a canceled or timed-out run ended: its code stopped when `asked`, or was `killed`. After `unconfirmed`, its executor was silent or stuck, so the code may have continued */
  stopped?: string
  /** how many files it has attached; `run.files` lists them */
  file_count?: number
  /** what a rerun does again, one sentence to a line; only in the response to `run.retry` */
  note?: string
  /** names both functions if a job of another function had the key; only in the response to `function.run` or `automation.run` */
  warning?: string
  /** `rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists */
  data_from?: string
  choices?: unknown[]
  successor?: string
  outcome?: WorkOutcome
  first_run?: string
  rerun_warning?: string
  chord?: string
  latest_rerun?: Rerun
  resolved_by?: string
  resolved_date?: string
  handled_by?: string
  handles?: JobFailure
  /** the fields that a list with `brief` has left out or shortened */
  omitted?: string[]
  /** the beginning of the result's JSON, if `omitted` names `result` */
  result_excerpt?: string
  masked?: string[]
  /** the fields that your role may not see; absent if the record is complete */
  hidden?: string[]
  /** when history begins; set if pruning has removed the first `steps` of an ended run, or may have removed its `logs` */
  history_since?: string
}

export interface RunFile {
  belfry_file: string
  name: string
  size: number
  sha256: string
  run: string
  attempt: number
  attached_date: string
  expires_date: string
  gone?: boolean
}

export interface RunFiles {
  files: RunFile[]
  truncated?: boolean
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
  progress?: Progress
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
  choices?: boolean
  fingerprint?: number
  approval?: boolean
  checksums?: Record<string, number>
  in_place_of?: string[]
  masks?: Mask[]
  fan_out?: FanOut
  from_rule?: Ref
}

export interface Seam {
  last?: string
  next?: string
  warning?: string
}

export interface Secret {
  name: string
  created_date: string
  created_by: string
  modified_date: string
  modified_by: string
  key_id?: string
  unreadable?: boolean
  functions?: Ref[]
  hooks?: Ref[]
  more_users?: number
}

export interface Secrets {
  secrets: Secret[]
  key_id?: string
}

export interface Sent {
  id?: string
  repeated?: boolean
  created: Effect[]
  canceled: Effect[]
  other?: Effect[]
  dropped?: string[]
  original?: string
  error?: Error
  names?: Record<string, string>
  hidden?: string[]
}

export interface Session {
  closed: boolean
  oidc: boolean
  identity?: string
  refusal?: string
  user?: string
  logged_in?: boolean
  name?: string
  role?: string
  may?: string[]
  ask?: string[]
}

export interface Settlement {
  run?: string
  reason?: string
  by: string
  date: string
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

export interface StoredVariable {
  name: string
  value: string
  created_date: string
  created_by: string
  modified_date: string
  modified_by: string
  overridden?: boolean
  functions?: Ref[]
  more_users?: number
  note?: string
}

export interface StoredVariables {
  variables: StoredVariable[]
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

export interface Task {
  name: string
  app?: string
  module?: string
  signature?: string
  async?: boolean
  hash?: string
  types_hash?: string
  model_fields?: string
  schema?: string
  on_abort?: string
  code_pool?: string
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
  pool?: string
  scheduled_by?: string
  rule?: string
  count?: number
  led_by?: string[]
}

export interface TestedSignal {
  name: string
  run: string
  key: string
  data: Record<string, unknown>
}

export interface TextMatch {
  field: string
  path?: string
  step?: string
  attempt?: number
  excerpt: string
}

export interface TimelineRow {
  trigger?: Ref
  trigger_key?: string
  function?: Ref
  automation?: Ref
  past: TimelineRuns[]
  running: TimelineRunning[]
  waiting?: number
  future: TimelineStarts[]
  next?: string
  built_in?: boolean
  late?: number
  late_since?: string
}

export interface TimelineRunning {
  run: string
  name: string
  title?: string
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
  late?: number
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
  late?: number
  due_late?: number
  upcoming_items?: number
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
  functions?: string[]
  project?: string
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

export interface Trace {
  traceparent: string
  tracestate?: string
}

export interface Trigger extends Meta {
  /** a description for people, at most 10,000 characters */
  description: string
  /** your own identifier, at most 500 characters: no other schedule has it. It never changes */
  key?: string
  /** the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m` */
  cron_schedule: string
  /** the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC` */
  time_zone?: string
  /** the function to run; give this or `automation` */
  function?: Ref
  /** the automation to run, in place of `function` */
  automation?: Ref
  /** the arguments of the function, at most 256 KiB */
  data: Record<string, unknown>
  /** `false` while it is paused */
  active: boolean
  /** whether a due time is skipped, waits or runs while another run is unfinished */
  overlap: string
  /** which missed due times run after an outage */
  catch_up: string
  /** how old a missed due time may be and still run, from `1m` to `366d` */
  catch_up_window: string
  /** delays each run by a random time up to this; at most `1d` */
  jitter?: string
  /** no due time comes before this time; without an offset, it is local in `time_zone` */
  starts_at?: string
  /** no due time comes after this time; without an offset, it is local in `time_zone` */
  ends_at?: string
  /** how failed attempts are retried; default: as the function says */
  retry: Retry | null
  /** the priority of its runs: among the runs that are due, those with the highest number run first */
  priority?: number
  /** a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit */
  start_within?: string
  /** the pool of its runs; absent for that of the function. Only for the task of an application */
  pool?: string
  /** how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application */
  timeout?: string
  /** a calendar of closed days, which are local in `time_zone` */
  calendar?: Ref
  /** whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip` */
  on_closed?: string
  /** the time from which `@every` counts */
  anchor: string
  /** the end of a day that had had its run when the times changed; due times up to then are skipped as `repeated` */
  served_until?: string
  /** the next due time; absent while it is paused */
  next_run?: string
  /** the project and the file that own the record; `null` detaches it from the project */
  applied?: Applied
  /** the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user */
  running_user: Ref
  /** the cron expression in English */
  words?: string
  /** possible surprises: how Belfry reads an unusual expression, and which due times of the next year do not exist or come twice; after a change, also the required parameters that `data` is missing */
  note?: string
  /** the newest run, apart from those of backfills */
  last_run?: LastRun
  /** why it is paused */
  pause_reason?: string
  /** when Belfry resumes it */
  paused_until?: string
  /** the progress of its last backfill */
  backfill?: Backfill
  /** all due times up to this time have run or were skipped */
  decided_up_to?: string
  /** the last due time before a change of its times, and the first one after it; only in the response to that update */
  seam?: Seam
  masked?: string[]
  /** the fields that your role may not see; absent if the record is complete */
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

export interface UnreadableValue {
  secret?: string
  run?: string
  step?: number
  record?: string
  key_id: string
  damaged?: boolean
}

export interface UpdatedMany {
  matched: number
  updated: number
}

export interface User extends Meta {
  /** the e-mail address; code reads it as `current_user.email` */
  email: string
  /** code reads it as `current_user.first_name` */
  first_name: string
  /** code reads it as `current_user.last_name` */
  last_name: string
  /** code reads it as `current_user.organization_id` */
  organization_id: string
  /** code reads it as `current_user.organization_name` */
  organization_name: string
  /** strings for your code to read; Belfry itself does not use them */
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
  functions?: string[]
  project?: string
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
  plain?: boolean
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

export interface WorkOutcome {
  status: Status
  run?: string
}
