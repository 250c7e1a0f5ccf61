# Written by make generate. Change the table of operations in node/api instead.
from collections.abc import Sequence
from typing import Any, Literal

from typing_extensions import NotRequired, TypedDict

from valstorm.client._values import _Duration, _Object, _String, _Time

class Applied(TypedDict):
    """Applied says which file of a project owns a record, and what belfry apply last did to it."""
    project: str
    """the name of the project"""
    file: str
    """below the project's directory, with slashes"""
    was: NotRequired[list[str]]
    """`was` has the last names that the files have given the record before. So an older commit finds it again."""
    sent: NotRequired[dict[str, str]]
    """`sent` has a hash of each field of the file, and `stored` a hash of each field of the record that is not empty. Both are needed, since Belfry rewrites values: 90s becomes 1m30s."""
    stored: NotRequired[dict[str, str]]
    """`sent` has a hash of each field of the file, and `stored` a hash of each field of the record that is not empty. Both are needed, since Belfry rewrites values: 90s becomes 1m30s."""
    pruned: NotRequired[bool]
    """`pruned` says that the record is gone from the files, and stays only while open work or another record needs it."""

class AppliedInput(TypedDict):
    """AppliedInput says which file of a project owns a record, and what belfry apply last did to it."""
    project: _String
    """the name of the project"""
    file: _String
    """below the project's directory, with slashes"""
    was: NotRequired[Sequence[_String] | None]
    """`was` has the last names that the files have given the record before. So an older commit finds it again."""
    sent: NotRequired[_Object | None]
    """`sent` has a hash of each field of the file, and `stored` a hash of each field of the record that is not empty. Both are needed, since Belfry rewrites values: 90s becomes 1m30s."""
    stored: NotRequired[_Object | None]
    """`sent` has a hash of each field of the file, and `stored` a hash of each field of the record that is not empty. Both are needed, since Belfry rewrites values: 90s becomes 1m30s."""
    pruned: NotRequired[bool | None]
    """`pruned` says that the record is gone from the files, and stays only while open work or another record needs it."""

class Around(TypedDict):
    """Around lists events near a violation, one in a line: those of its entity, of its partition, and of leaders."""
    before: NotRequired[list[str]]
    at: NotRequired[list[str]]
    after: NotRequired[list[str]]

class AssumedInput(TypedDict):
    """AssumedInput is a function, an automation or a calendar with the name that it will have. A trigger or a rule is assumed to be gone."""
    kind: _String
    """the kind of the record"""
    id: _String
    """the id of the record"""
    name: NotRequired[_String | None]
    """the name that it will have"""

class Attention(TypedDict):
    """Attention is work that is not being done, with its cause and its remedy."""
    id: NotRequired[str]
    """`id` is set if the entry is about the past. run.resolve then dismisses it, and run.reopen takes that back."""
    kind: str
    reason: str
    """for `overdue`, a HeldReason"""
    function: NotRequired[Ref]
    """or `automation`"""
    automation: NotRequired[Ref]
    trigger: NotRequired[Ref]
    rule: NotRequired[Ref]
    hook: NotRequired[Ref]
    limit: NotRequired[Ref]
    group: NotRequired[str]
    """of `limit`"""
    user: NotRequired[str]
    """the id of the user whose work needs a hand-over"""
    blocked_by: NotRequired[str]
    """`blocked_by` is the id of the item or the run for which the oldest work waits."""
    count: int
    """of runs, occurrences, deliveries, messages or secrets"""
    estimated: NotRequired[bool]
    """`count` follows from a sample of a large backlog"""
    since: str
    until: NotRequired[str]
    """when a pause or a snooze ends"""
    message: str
    """one line for people; it quotes no contents, since viewers see it"""
    detail: NotRequired[str]
    """the contents that `message` leaves out"""
    remedy: str
    """a line for a POSIX shell"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class AuditPage(TypedDict):
    """AuditPage is a page of events. Each of its events is the JSON of an Event. `next` is "" when the log has no more yet: the place of the last event then tells where to continue later."""
    events: list[Event]
    next: str
    last_seq: NotRequired[int]
    """`last_seq` is on the last page in the order of the log, once that has a mark. It is the last commit that was searched. A follower continues after it, so that a cut of events that it has skipped does not concern it."""
    names: NotRequired[dict[str, str]]
    """`names` are those of the records that the events are about, and of the functions and automations that they name, by id. Deleted records have their last name."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class AuditVerdict(TypedDict):
    """AuditVerdict is the answer. While the check runs, it has only the counts."""
    id: str
    status: Literal["running", "clean", "broken"]
    checked: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached."""
    first_seq: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached."""
    last_seq: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached."""
    commits: int
    events: int
    items: NotRequired[dict[str, int]]
    """`items`, `runs` (of triggers and calls) and `triggers` are counted by status."""
    runs: NotRequired[dict[str, int]]
    """`items`, `runs` (of triggers and calls) and `triggers` are counted by status."""
    triggers: NotRequired[dict[str, int]]
    """`items`, `runs` (of triggers and calls) and `triggers` are counted by status."""
    seal: NotRequired[str]
    """`seal` is that of the request. A log that differs from it has a violation of H1."""
    properties: NotRequired[list[str]]
    """`properties` are the codes of the properties that were checked."""
    compared: int
    """The node's state has as many parts as `sections` says. `compared` is how many of them were compared with a fold of the log."""
    sections: int
    """The node's state has as many parts as `sections` says. `compared` is how many of them were compared with a fold of the log."""
    violations: list[Violation]
    violation_count: int
    around: NotRequired[Around]
    """of the first one"""
    notes: NotRequired[list[str]]
    """`notes` say what was not judged, and why."""
    took_ms: int

class Automation(TypedDict):
    """Automation is a named sequence of steps."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    steps: list[Step]
    """1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    note: NotRequired[str]
    """warnings, one to a line: required parameters of a step's function that its data lacks, and waiting runs that keep the old steps; only in the answer to a create or an update"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class AutomationCreateRequest(TypedDict):
    """The request of `automation.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    steps: Sequence[StepInput | _Object]
    """1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class AutomationPage(TypedDict):
    """AutomationPage is the answer of every list. `next` is "" on the last page."""
    records: list[Automation]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class AutomationUpdateRequest(TypedDict):
    """The request of `automation.update`."""
    id: _String
    """the id or the name of the automation"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    steps: NotRequired[Sequence[StepInput | _Object]]
    """1 to 100 objects with `name`; one of `function`, `automation` and `wait`; and `data`, `each`, `retry`, `timeout`, `when`, `continue_on_error`"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class Backfill(TypedDict):
    """Backfill is the progress of a trigger's last backfill."""
    count: int
    first: NotRequired[str]
    last: NotRequired[str]
    note: NotRequired[str]
    """`note` names other runs that may have done the work of missing times. Only the response to a dry run has it."""
    started: int
    """runs"""
    ended: int
    """of those"""
    failed: int
    """of those"""
    canceled: int
    """of those"""
    next: NotRequired[str]
    """the occurrence that runs next"""
    run: NotRequired[str]
    """its newest run"""
    finished_date: NotRequired[str]
    """`finished_date` is when it has ended. `reason` is set if that was before the last occurrence."""
    reason: NotRequired[str]
    """`finished_date` is when it has ended. `reason` is set if that was before the last occurrence."""
    skipped: NotRequired[int]
    """`skipped` counts the times of a backfill with missing that got another run before their turn."""

class Backfilled(TypedDict):
    """Backfilled is the answer: how many occurrences there are, and the first and the last of them."""
    count: int
    first: NotRequired[str]
    last: NotRequired[str]
    note: NotRequired[str]
    """`note` names other runs that may have done the work of missing times. Only the response to a dry run has it."""

class Backup(TypedDict):
    """Backup is the request of cluster.backup, and its answer. The node sends the stream to the subject `to`, in chunks. It sends the next one when the caller has published an empty message on the reply subject of the last. The last message has no reply subject, and is JSON with id, settings, closed and error. A node on an external NATS also accepts an empty `to`, since only responses pass between accounts. `to` of the answer is then the subject at which the caller requests each chunk. Each request is a random key of 32 bytes. Its response is a nonce of 12 bytes, and the chunk encrypted with AES-GCM. The last response has the header Belfry-Backup-End, and that JSON in plain."""
    stream: str
    """`events` or `output`"""
    to: str
    """it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response"""

class Calendar(TypedDict):
    """Calendar names the days on which triggers do not run."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    closed: list[str]
    """closed weekdays, `mon` to `sun`"""
    dates: list[str]
    """closed days, such as `2026-12-25`"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    note: NotRequired[str]
    """a warning if the dates run out"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class CalendarCreateRequest(TypedDict):
    """The request of `calendar.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    closed: NotRequired[Sequence[_String] | None]
    """closed weekdays, `mon` to `sun`"""
    dates: NotRequired[Sequence[_String] | None]
    """closed days, such as `2026-12-25`"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class CalendarPage(TypedDict):
    """CalendarPage is the answer of every list. `next` is "" on the last page."""
    records: list[Calendar]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class CalendarUpdateRequest(TypedDict):
    """The request of `calendar.update`."""
    id: _String
    """the id or the name of the calendar"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    closed: NotRequired[Sequence[_String] | None]
    """closed weekdays, `mon` to `sun`"""
    dates: NotRequired[Sequence[_String] | None]
    """closed days, such as `2026-12-25`"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class CallFailure(TypedDict):
    """CallFailure is a call that has failed or was canceled."""
    index: int
    type: str
    message: str

class Called(TypedDict):
    """Called counts the runs that the steps of a run have started."""
    runs: int
    failed: int

class CalledBy(TypedDict):
    """CalledBy names the step of a run that has started another one. The events of both have the same partition."""
    run: str
    step: str
    index: int
    """the position among the calls of that step, from 0"""
    depth: int
    """1 if `run` has no caller itself"""

class CancelOn(TypedDict):
    """CancelOn describes messages that cancel the items of a key."""
    subject: str | list[str]
    """the subjects of the messages that cancel"""
    when: NotRequired[str]
    """a condition over event and subject; default: each message cancels"""
    key: NotRequired[str]
    """the key to cancel, with {{ expressions }}; default: the rule's key"""
    holds: NotRequired[str]
    """`holds` is how long a cancel that finds no item waits for its message. It is absent for `1m`."""

class CancelOnInput(TypedDict):
    """CancelOnInput describes messages that cancel the items of a key."""
    subject: _String | Sequence[_String]
    """the subjects of the messages that cancel"""
    when: NotRequired[_String | None]
    """a condition over event and subject; default: each message cancels"""
    key: NotRequired[_String | None]
    """the key to cancel, with {{ expressions }}; default: the rule's key"""
    holds: NotRequired[_Duration | None]
    """`holds` is how long a cancel that finds no item waits for its message. It is absent for `1m`."""

class CanceledMany(TypedDict):
    """CanceledMany is the answer: how many items or runs were selected, and how many of them the request canceled. If some are left, repeat the request."""
    matched: int
    canceled: int
    left: NotRequired[int]
    """`left` is for item.cancel_many: how many open runs match the filter and continue, as they are Processing or have no item."""

class ClusterSettings(TypedDict):
    """ClusterSettings is the response of cluster.settings. It describes a member whose settings most members share."""
    node: str
    """the name of that member"""
    data_dir: str
    """the absolute path of its data directory"""
    flags: list[NodeFlag]
    """the flags that it was started with; none if a program embeds it"""

class ClusterStatus(TypedDict):
    """ClusterStatus is the answer of cluster.status."""
    node: NotRequired[str]
    """`node` is the name of the node that answers."""
    partial: NotRequired[bool]
    """`partial` says that the event stream did not answer, or that the node is starting. The answer then shows only this node's own state, which may be old."""
    problems: NotRequired[list[str]]
    """`problems` say what is wrong and what to do, a sentence each, the worst first; none when all is well."""
    notes: NotRequired[list[str]]
    """`notes` say what the cluster is doing, such as which nodes are joining. Nothing is wrong with that."""
    leader: str
    """the name of the node that leads"""
    nodes: list[NodeStatus]
    removed: NotRequired[list[str]]
    """`removed` are the names of removed nodes. No other node may use them again."""
    closed: NotRequired[bool]
    """authentication is on"""
    insecure: NotRequired[bool]
    """other machines reach the node without authentication"""
    external_nats: NotRequired[bool]
    """`external_nats` says that the nodes use an external NATS."""
    executors: list[ExecStatus]
    more_executors: NotRequired[int]
    """`more_executors` counts the executors that are left out of `executors`, as the answer would be too long."""
    stream: StreamStatus
    history: NotRequired[HistoryStatus]
    items: dict[str, int]
    limits: Limits
    hold: NotRequired[Hold]
    """`hold` is set from a restore until cluster.resume."""
    drained: NotRequired[bool]
    """`drained` says that the whole cluster starts no runs: see cluster.drain."""
    last_backup: NotRequired[str]
    """`last_backup` is when the last backup was made; absent if there was none."""
    without_token: NotRequired[list[Tokenless]]
    """`without_token` are the clients that have connected to an open Belfry without a token lately. Closing it locks them out."""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class ColdStart(TypedDict):
    """ColdStart says that a new worker had to load the function for the last attempt."""
    reason: str
    """why no warm worker could serve it, such as "first"; later releases may add reasons"""
    load_ms: int
    words: str
    """the reason and its remedy, for people"""

class Counted(TypedDict):
    """Counted is the answer of count, which takes the request of list. It ignores the limit. Without the filter "where" it also ignores the cursor."""
    count: int
    next: NotRequired[str]
    """`next` is set if a count with the filter "where" has not reached the end. Send it as the cursor, and add up. The Go client does that itself."""
    searched: NotRequired[int]
    """as in Page"""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class DeleteInput(TypedDict):
    """DeleteInput names the record to delete."""
    id: NotRequired[_String | None]
    """the id of the record"""
    if_revision: NotRequired[int | None]
    """refuses the request if the record has changed since this revision"""

class Deleted(TypedDict):
    """Deleted is the answer of every delete."""
    id: str
    deleted: bool

class DeployChangeInput(TypedDict):
    """DeployChangeInput changes one record. It has one of `create`, `update` and `prune`, which all need an id."""
    kind: _String
    """the kind of the record, such as trigger"""
    create: NotRequired[CalendarCreateRequest | _Object | AutomationCreateRequest | _Object | LimitCreateRequest | _Object | RuleCreateRequest | _Object | TriggerCreateRequest | _Object | None]
    """the request of that operation, with `id`, and without `dry_run` and `assume`"""
    update: NotRequired[CalendarUpdateRequest | _Object | AutomationUpdateRequest | _Object | LimitUpdateRequest | _Object | RuleUpdateRequest | _Object | TriggerUpdateRequest | _Object | None]
    """the request of that operation, with `id`, and without `dry_run` and `assume`"""
    prune: NotRequired[DeleteInput | _Object | None]
    """`prune` deletes the record, unless open work or another record needs it."""
    pause: NotRequired[bool | None]
    """`pause` follows the update of a trigger with a pause that has no end."""

class DeployResult(TypedDict):
    """DeployResult is the outcome of one change."""
    record: NotRequired[Any]
    """`record` is the record after a create or an update."""
    stays: NotRequired[str]
    """`stays` says why a record cannot be pruned yet."""
    error: NotRequired[Error]
    """only in a dry run"""

class Deployed(TypedDict):
    """Deployed is the response of project.deploy."""
    results: list[DeployResult]
    """one for each change"""
    impacts: NotRequired[list[Impact]]

class Drain(TypedDict):
    """Drain keeps new runs from a node, an executor or the whole cluster."""
    name: NotRequired[str]
    """the node or the executor; absent for the whole cluster"""
    since: str
    running: int
    """`running` counts the attempts there whose results are not stored yet."""
    runs: NotRequired[list[str]]
    """`runs` has the ids of the five oldest of them."""
    lost: NotRequired[int]
    """`lost` counts the attempts that were lost with their executor during the drain. Their code may still be running."""
    lost_runs: NotRequired[list[str]]
    """`lost_runs` has the ids of the last five of them."""

class Drains(TypedDict):
    """Drains is the response of cluster.drain and cluster.drains."""
    drains: list[Drain]
    """all that have not been undone, sorted by name"""
    unchanged: NotRequired[bool]
    """`unchanged` says that cluster.drain has found the drain as requested: it had begun already, or there was none to undo."""

class Effect(TypedDict):
    """Effect is one thing that a rule did with a message."""
    rule: str
    did: Literal["created", "kept", "replaced", "canceled", "stopping", "remembered", "nothing", "withheld", "failed"]
    key: NotRequired[str]
    item: NotRequired[str]
    run_date_time: NotRequired[str]
    """of the item"""
    error: NotRequired[str]
    until: NotRequired[str]
    """`until` is the end of a remembered cancel. Without it, that is `1m` after the message."""
    times: NotRequired[int]
    """`times` is set if the failure stands for several events, whose items had no room in the commit."""

class Erasure(TypedDict):
    """Erasure is how far an erasure has come."""
    seq: int
    """of its request"""
    cut_at: NotRequired[str]
    """`cut_at` is when history will be cut. It is absent afterwards."""
    done: list[str]
    """`done` and `pending` name the members whose files no longer have the erased history, and the others."""
    pending: list[str]
    """`done` and `pending` name the members whose files no longer have the erased history, and the others."""
    unchecked: NotRequired[bool]
    """`unchecked` says that the streams are on an external NATS. Belfry purges them, but cannot see the files of its servers."""

class Error(TypedDict):
    """Error says what is wrong, and what to do."""
    code: Literal["invalid", "invalid_cron", "invalid_time", "invalid_code", "unknown_user", "unauthorized", "forbidden", "not_found", "already_exists", "ambiguous", "conflict", "in_use", "illegal_transition", "too_large", "upgrade_pending", "packages_unavailable", "resolving", "unavailable", "timeout", "internal"]
    message: str
    field: NotRequired[str]
    """`field` is the path of the wrong field, such as retry.backoff or items.3.name; "" if the error concerns no field."""
    line: NotRequired[int]
    """the line of an error in code, from 1; absent if unknown"""
    file: NotRequired[str]
    """the file with that line, if it is one of the function's files"""

class Event(TypedDict):
    """Event is an event as callers get it. The events of a page, of a follower and of GET /api/events are its JSON."""
    id: str
    type: str
    """such as belfry.item.completed"""
    entity: str
    subject: str
    """the id of the record"""
    time: str
    revision: int
    """of the record after the event"""
    actor: str
    """the user who caused it"""
    cause: str
    """the id of the request"""
    data: dict[str, Any]
    seq: int
    """`seq` is the sequence of the commit. All events of a commit have the same."""
    place: str
    """`place` is the exact place of the event in the log, such as 4711.00002. The field after of audit.events takes it."""
    specversion: NotRequired[str]
    """the version of CloudEvents"""
    datacontenttype: NotRequired[str]
    """`application/json`"""
    source: NotRequired[str]
    """`/belfry/` and the name of the node"""
    partition: NotRequired[int]
    """that of the record, or -1"""
    prev: NotRequired[int]
    """the sequence of the commit with the record's previous event"""
    former: NotRequired[int]
    """in place of `prev`, if the record was created again or restated"""
    causeindex: NotRequired[int]
    """tells the parts of one request apart"""
    causedigest: NotRequired[str]
    """a hash of the request"""

class ExecStatus(TypedDict):
    """ExecStatus is one executor."""
    name: str
    pool: str
    slots: int
    busy: int
    alive: bool
    python: str
    drained: NotRequired[bool]
    """`drained` says that it gets no new runs: see cluster.drain."""

class FailedRule(TypedDict):
    """FailedRule is a rule that could not act on a message."""
    rule: Ref
    count: int
    """since its creation"""
    last: str
    error: str
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class Failure(TypedDict):
    """Failure stands for all runs of one function that failed with the same error and need attention. The filter failure of run.list selects them by the id of any of them."""
    id: str
    """`id` stands for the function and its error. It stays the same when more runs fail, and after run.resolve."""
    run: str
    """the last one that failed"""
    name: str
    """`name` is that of all these runs, or of the function if they have several."""
    function: NotRequired[Ref]
    """or `automation`"""
    automation: NotRequired[Ref]
    error: RunError
    """`error` is that of `run`, without the traceback."""
    count: int
    first: str
    """when the first of these runs was created"""
    last: str
    """when `run` failed"""
    has_steps: NotRequired[bool]
    """`has_steps` says that these runs may have finished steps, which a repetition does again unless it has `keep_steps`."""
    triggers: list[Ref]
    """`triggers` are those whose runs failed: at most `10`."""
    resolved_by: NotRequired[str]
    """`resolved_by` and `resolved_date` are set if the failure has come again since somebody was done with it."""
    resolved_date: NotRequired[str]
    """`resolved_by` and `resolved_date` are set if the failure has come again since somebody was done with it."""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class FailuresView(TypedDict):
    """FailuresView is the answer, the latest failure first."""
    failures: list[Failure]
    more: int
    """how many failures are left out"""
    since: str
    resolved: list[ResolvedFailure]
    """`resolved` are those that somebody is done with and that did not come again, the latest first."""
    rules: NotRequired[list[FailedRule]]
    """`rules` are those that have failed on a message since then, and since their last change."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""
    attention: list[Attention]
    """`attention` is the work that is not being done. `more_attention` counts the entries beyond the limit."""
    more_attention: NotRequired[int]
    """`attention` is the work that is not being done. `more_attention` counts the entries beyond the limit."""
    attention_incomplete: NotRequired[bool]
    """`attention_incomplete` says that the backlog was too large to examine each run: entries may be missing, and counts inexact."""
    unanswered: NotRequired[list[str]]
    """`unanswered` names the nodes whose refused deliveries and dropped messages are missing in `attention`."""

class Function(TypedDict):
    """Function is a named container of Python code."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    code: str
    """Python with `execute(current_user, **kwargs)`, at most 256 KiB"""
    version: int
    """of code, files and lock, from 1"""
    timeout: str
    """for each attempt; at most `7d`"""
    memory_limit: str
    """resident memory of all processes of a run; at least `16MiB`"""
    retry: Retry
    """see retry"""
    on_executor_loss: Literal["retry", "fail"]
    """`retry` or `fail`: what happens when the executor of a run is lost"""
    pool: str
    """name of the executors that may run it"""
    isolation: Literal["warm", "fresh", "shared"]
    """`warm` reuses a process for one version and user, `shared` also across users and shared functions, `fresh` never"""
    sandbox: Literal["none", "process", "restricted", "isolated", ""]
    """`none`, `process`, `restricted` or `isolated`: the lowest level that it accepts; `""` for the executor's default"""
    cpu_limit: str
    """processor time of a run; `0s` for no limit"""
    process_limit: int
    """most processes and threads of a run"""
    file_limit: int
    """most open files of a process"""
    file_size_limit: str
    """of each file that a run writes; `0B` for no limit"""
    output_limit: str
    """from `1KiB` to `1MiB`"""
    env: list[str]
    """names of the environment variables that the code gets: stored secrets, or variables of the executor"""
    slots: NotRequired[int]
    """most runs at once on each executor with automatic slots, up to 1000; absent or 0 for the executor's base slots"""
    files: NotRequired[dict[str, str]]
    """modules and data beside the code: an object from path to text, see files; absent if empty, and in lists"""
    lock: NotRequired[str]
    """the packages that the code needs, as a requirements text with hashes; absent if empty, and in lists"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    note: NotRequired[str]
    """warnings, one to a line: names in `env` without a value, a key in the code, modules that the Python of the pool lacks, clocks and random numbers outside of steps, and waiting runs that keep the old code; only in the response to a change"""
    parameters: NotRequired[list[Parameter]]
    """of `execute`, each with `name` and `required`; absent if it has none, or is decorated or imported"""
    data_fields: NotRequired[list[Parameter]]
    """the parameters of `execute`, also under a decorator, and the keys that it reads from `**kwargs` (`from_kwargs`); each has `name`, `required` and, if the code tells, `type`, `default` and `choices`"""
    advice: NotRequired[str]
    """suggests the isolation `shared` if cold starts dominate its time; only in `function.get`"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class FunctionPage(TypedDict):
    """FunctionPage is the answer of every list. `next` is "" on the last page."""
    records: list[Function]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class FunctionParameters(TypedDict):
    """FunctionParameters is the response of function.parameters."""
    parameters: list[Parameter]

class FunctionTemplate(TypedDict):
    """FunctionTemplate is a ready function. All its fields except `test` are those of function.create."""
    name: str
    description: str
    code: str
    env: list[str]
    """each one needs a value"""
    retry: RetryInput
    test: dict[str, Any]
    """the data of a run that sends a test message"""

class FunctionTemplates(TypedDict):
    """FunctionTemplates is the answer of function.templates."""
    templates: list[FunctionTemplate]

class FunctionVersion(TypedDict):
    """FunctionVersion is a version of a function's code, files and lock."""
    version: int
    code: str
    modified_date: str
    modified_by: str
    files: NotRequired[dict[str, str]]
    """modules and data beside the code, by path"""
    lock: NotRequired[str]

class FunctionVersions(TypedDict):
    """FunctionVersions is the answer of function.versions, oldest first. A page has at most `524288` bytes. `next` is "" on the last page."""
    versions: list[FunctionVersion]
    next: NotRequired[str]
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class GroupUse(TypedDict):
    """GroupUse is what the runs of a group do now."""
    group: NotRequired[str]
    """"" for the runs without the value"""
    running: int
    waiting: int
    held: NotRequired[Held]

class Held(TypedDict):
    """Held says why a run that is due does not start."""
    reason: str
    limit: NotRequired[Ref]
    group: NotRequired[str]
    """if the limit has groups, unless a longer pause or snooze holds them all"""
    until: NotRequired[str]
    """`until` is when this reason ends, if that is known. Under a rate, another run may be the one that starts then."""
    error: NotRequired[str]
    """`error` says why the packages cannot be installed, or which secret cannot be decrypted."""
    behind: NotRequired[str]
    """`behind` is the id of the item or the run for which one_at_a_time waits. If that has ended, its calls have not."""

class HistoryErasing(TypedDict):
    """HistoryErasing is the answer of history.cut. The leader carries the erasure out by itself."""
    seq: int
    """`seq` is the commit of the request: see Erasure."""

class HistoryLimits(TypedDict):
    """HistoryLimits is the answer of history.set."""
    keep: NotRequired[str]
    keep_bytes: NotRequired[str]
    """of commits before compression, without restated records and padding"""
    since: str
    """`since` and `bytes` are of the history that Belfry has now."""
    bytes: int
    """`since` and `bytes` are of the history that Belfry has now."""
    next_cut: NotRequired[NextCut]
    """`next_cut` is absent without limits, and while history has no mark after its beginning."""
    unchanged: NotRequired[bool]
    """`unchanged` says that the limits of a `dry_run` are set already."""
    held: NotRequired[bool]
    """`held` says that Belfry is on hold, so that the limits cut nothing before cluster.resume."""

class HistoryStatus(TypedDict):
    """HistoryStatus says how much history Belfry has."""
    first_seq: int
    """`first_seq` and `since` say where history begins. `first_seq` is 1 before the first cut."""
    since: str
    """`first_seq` and `since` say where history begins. `first_seq` is 1 before the first cut."""
    bytes: int
    """`bytes` count against `keep_bytes`. `disk_bytes` are those of the answering node's data directory."""
    disk_bytes: int
    """`bytes` count against `keep_bytes`. `disk_bytes` are those of the answering node's data directory."""
    keep: NotRequired[str]
    keep_bytes: NotRequired[str]
    """of commits before compression, without restated records and padding"""
    limited_by: NotRequired[str]
    """`limited_by` is the reason of the last cut: keep, keep_bytes or erasure. It is absent before the first one."""
    disk_full: NotRequired[str]
    """`disk_full` is when the answering node's disk will be full at today's rate. It is absent if the limits prevent that, in the first six hours after a start, and with an external NATS."""
    erasure: NotRequired[Erasure]
    """`erasure` is the last one that was requested."""

class Hold(TypedDict):
    """Hold says that Belfry starts nothing, and what is overdue."""
    since: str
    reason: str
    """backup, adopted or copy"""
    runs: int
    """items and runs that are overdue"""
    triggers: int
    """that have overdue occurrences"""

class Hook(TypedDict):
    """Hook is a `url` at which a vendor's webhooks become messages."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    subject: str
    """the subject of its messages, or its beginning; `vendor` gives a default"""
    subject_from: NotRequired[str]
    """where the rest of the subject is: `body.a.b` or `header.NAME`"""
    id_from: NotRequired[str]
    """where the vendor's id is, by which a repetition is recognised; `body` compares the whole body"""
    signature: NotRequired[Literal["github", "stripe", "standard", "slack", "shopify", ""]]
    """`github`, `stripe`, `slack`, `shopify` or `standard`; default: no check"""
    secret: NotRequired[str]
    """the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes"""
    each: NotRequired[str]
    """where a list is whose elements each become a message: `body` or `body.a.b`"""
    vendor: NotRequired[str]
    """sets the options below that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio"""
    sender: Ref
    """the user who got the URL, and as whom its messages are sent"""
    url: NotRequired[str]
    """only in the first answer to a create or a renew"""
    note: NotRequired[str]
    """warnings, one to a line; only in the answer to a change"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class HookDeliveries(TypedDict):
    """HookDeliveries is the answer: the last deliveries, the newest first. Only the leader's memory has them."""
    deliveries: list[HookDelivery]

class HookDelivery(TypedDict):
    """HookDelivery is one POST to a hook, and what came of it."""
    time: str
    status: int
    """of HTTP"""
    subject: NotRequired[str]
    matched: bool
    """`matched` says that a rule has acted, so that the message is stored."""
    repeated: NotRequired[bool]
    elements: NotRequired[int]
    """`elements` counts those of a batch. `matched` is then true of some element, and `repeated` of all that have matched."""
    note: NotRequired[str]
    """`note` warns that a hook without each has received a list."""
    error: NotRequired[Error]
    effects: NotRequired[list[Effect]]
    """`effects` are the first `5` things that rules did, and `names` the names of these rules, by id."""
    names: NotRequired[dict[str, str]]
    """`effects` are the first `5` things that rules did, and `names` the names of these rules, by id."""
    handshake: NotRequired[bool]
    """`handshake` says that the vendor has only tested the URL."""

class HookPage(TypedDict):
    """HookPage is the answer of every list. `next` is "" on the last page."""
    records: list[Hook]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class Identities(TypedDict):
    """Identities is the response of user.identity_list."""
    identities: list[Identity]
    """ordered by user"""

class Identity(TypedDict):
    """Identity is a person's account at a provider of OpenID Connect."""
    identity: str
    """a hash of issuer and subject"""
    user: str
    """the id of the user that it logs in as"""
    linked: bool
    """true if a superuser has linked it, false if its first login has created the user"""

class IdentityChange(TypedDict):
    """IdentityChange is the response of user.identity_link and user.identity_unlink."""
    id: str
    """of the user"""
    identity: str
    """a hash of issuer and subject"""
    note: NotRequired[str]
    """`note` says what is left to do."""

class Impact(TypedDict):
    """Impact is what a deploy does to live work."""
    id: str
    """of the record whose change causes it"""
    message: str
    hazard: NotRequired[Literal["release_paused", "break_waiting"]]

class Item(TypedDict):
    """Item asks for one run at one time."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """at most 200 characters; need not be unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """see statuses. In an update, `Canceled` cancels the item"""
    description: str
    """for people, at most 10,000 characters"""
    run_date_time: str
    """when to run; at once if it has passed. Or give `after`"""
    function: NotRequired[Ref]
    """the function that it runs; or give `automation`"""
    data: dict[str, Any]
    """an object: the arguments of the function, at most 256 KiB"""
    priority: int
    """of the items that are due, those with the highest number run first"""
    retry: Retry | None
    """see retry; default: the function's"""
    automation: NotRequired[Ref]
    """in place of `function`"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its time is canceled as `expired`"""
    key: NotRequired[str]
    """your own name for it, at most 500 characters: no other open item or run has it. It never changes"""
    scheduled_by: NotRequired[str]
    """the run whose code created it"""
    count: NotRequired[int]
    """for how many messages of the rule it stands"""
    led_by: NotRequired[list[str]]
    """the ids of the rules that led to it: they do not match its events"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    rule: NotRequired[Ref]
    """the rule that made it"""
    run: NotRequired[str]
    """the id of its run, when it has begun"""
    waiting: NotRequired[Wait]
    """as of its run"""
    held: NotRequired[Held]
    """why it is due and does not start: `reason`, `limit`, `group`, `until`, `behind` and `error`; see limits"""
    started_date: NotRequired[str]
    finished_date: NotRequired[str]
    cold_start: NotRequired[ColdStart]
    """`load_ms`, `reason` and `words`, if the last attempt needed a new worker: see cold starts"""
    result: NotRequired[Any]
    """any JSON: what the function returned"""
    error: NotRequired[RunError]
    """`type`, `message` and `traceback` of a failure"""
    canceled_by: NotRequired[str]
    """the id of a user"""
    cancel_reason: NotRequired[str]
    note: NotRequired[str]
    """names the required parameters that `data` is missing; only in the response to a change"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class ItemCreateRequest(TypedDict):
    """The request of `item.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """at most 200 characters; need not be unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    run_date_time: NotRequired[_Time | None]
    """when to run; at once if it has passed. Or give `after`"""
    time_zone: NotRequired[_String | None]
    """the zone of a `run_date_time` without an offset; default: UTC"""
    after: NotRequired[_String | None]
    """a duration from now, in place of `run_date_time`"""
    key: NotRequired[_String | None]
    """your own name for it, at most 500 characters: no other open item or run has it. It never changes"""
    again: NotRequired[Literal["refuse", "keep", "replace"] | _String | None]
    """what a create does while an open item or run has its `key`"""
    status: NotRequired[Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None]
    """see statuses. In an update, `Canceled` cancels the item"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """in place of `function`"""
    data: NotRequired[_Object | None]
    """an object: the arguments of the function, at most 256 KiB"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    priority: NotRequired[int | None]
    """of the items that are due, those with the highest number run first"""
    retry: NotRequired[RetryInput | _Object | None]
    """see retry; default: the function's"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its time is canceled as `expired`"""
    wait: NotRequired[_String | None]
    """`wait` is a duration. The answer to a create comes when the item has ended, or when the wait is over."""

class ItemMoveInput(TypedDict):
    """ItemMoveInput is the new time of items. Set one of the fields."""
    run_date_time: NotRequired[_String | None]
    """the new time of all selected items"""
    time_zone: NotRequired[_String | None]
    """of `run_date_time`, as in `item.create`"""
    by: NotRequired[_String | None]
    """moves each item by a duration, such as 1h or -30m"""

class ItemPage(TypedDict):
    """ItemPage is the answer of every list. `next` is "" on the last page."""
    records: list[Item]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class ItemResult(TypedDict):
    """ItemResult is one of create_many's results: a record or an error."""
    id: NotRequired[str]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: NotRequired[str]
    """at most 200 characters; need not be unique"""
    created_date: NotRequired[str]
    modified_date: NotRequired[str]
    created_by: NotRequired[str]
    """the id of a user"""
    modified_by: NotRequired[str]
    """the id of a user"""
    revision: NotRequired[int]
    """1 after the create, then one more with each event of the record"""
    seq: NotRequired[int]
    """sequence of the commit with the record's last event"""
    status: NotRequired[Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]]
    """see statuses. In an update, `Canceled` cancels the item"""
    description: NotRequired[str]
    """for people, at most 10,000 characters"""
    run_date_time: NotRequired[str]
    """when to run; at once if it has passed. Or give `after`"""
    function: NotRequired[Ref]
    """the function that it runs; or give `automation`"""
    data: NotRequired[dict[str, Any]]
    """an object: the arguments of the function, at most 256 KiB"""
    priority: NotRequired[int]
    """of the items that are due, those with the highest number run first"""
    retry: NotRequired[Retry | None]
    """see retry; default: the function's"""
    automation: NotRequired[Ref]
    """in place of `function`"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its time is canceled as `expired`"""
    key: NotRequired[str]
    """your own name for it, at most 500 characters: no other open item or run has it. It never changes"""
    scheduled_by: NotRequired[str]
    """the run whose code created it"""
    count: NotRequired[int]
    """for how many messages of the rule it stands"""
    led_by: NotRequired[list[str]]
    """the ids of the rules that led to it: they do not match its events"""
    running_user: NotRequired[Ref]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    rule: NotRequired[Ref]
    """the rule that made it"""
    run: NotRequired[str]
    """the id of its run, when it has begun"""
    waiting: NotRequired[Wait]
    """as of its run"""
    held: NotRequired[Held]
    """why it is due and does not start: `reason`, `limit`, `group`, `until`, `behind` and `error`; see limits"""
    started_date: NotRequired[str]
    finished_date: NotRequired[str]
    cold_start: NotRequired[ColdStart]
    """`load_ms`, `reason` and `words`, if the last attempt needed a new worker: see cold starts"""
    result: NotRequired[Any]
    """any JSON: what the function returned"""
    error: NotRequired[Any]
    canceled_by: NotRequired[str]
    """the id of a user"""
    cancel_reason: NotRequired[str]
    note: NotRequired[str]
    """names the required parameters that `data` is missing; only in the response to a change"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class ItemResults(TypedDict):
    """ItemResults is the answer of create_many, in the order of the request."""
    results: list[ItemResult]
    partial: NotRequired[bool]
    """`partial` says that the records are shortened, as whole ones would be too long for one answer. They omit data, result and error. If that is not enough, they have only id, revision, seq and status. item.get returns the whole record."""
    existing: NotRequired[list[int]]
    """`existing` are the places, from 0, of items that existed before with the same id or key."""

class LastRun(TypedDict):
    """LastRun is a trigger's newest run."""
    id: str
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    scheduled_for: str

_LedgerKeywords = TypedDict("_LedgerKeywords", {"from": str})

class Ledger(_LedgerKeywords):
    """Ledger is a page of a trigger's ledger. `rows`, `manual` and `changes` have the oldest first. Each continues on the next page."""
    trigger: Ref
    time_zone: str
    """the trigger's latest"""
    to: str
    """the time of the first page at the latest"""
    unknown: NotRequired[LedgerPeriod]
    """`unknown` is the part of the period before the retained history. It has no rows."""
    totals: NotRequired[LedgerTotals]
    """`totals` count the rows of all pages. Only the first page has them."""
    rows: list[LedgerRow]
    manual: list[LedgerRun]
    """`manual` are the runs that users started outside the schedule, each followed by its reruns. They belong to no row."""
    changes: list[LedgerChange]
    """`changes` are those of the trigger in the period, and of its function, automation and calendar while it used them."""
    names: dict[str, str]
    """`names` are those of the users on this page, by id. Deleted users have their last name."""
    seal: str
    """`seal` is that of the log from which this page follows. audit.verify checks it."""
    next: str
    hidden: NotRequired[list[str]]
    """the fields that the caller's role may not see"""

class LedgerChange(TypedDict):
    """LedgerChange is an event that has changed a trigger, or a record that it used."""
    time: str
    seq: int
    by: str
    """the id of the user, or belfry"""
    entity: str
    """trigger, function, automation or calendar"""
    id: str
    name: str
    """the record's name then"""
    verb: str
    """`verb` is created, updated, deleted, paused, resumed, backfill_started or backfill_ended."""
    fields: NotRequired[list[LedgerField]]

class LedgerField(TypedDict):
    """LedgerField is a field of a change. Only an update has `old`."""
    field: str
    old: NotRequired[Any]
    new: NotRequired[Any]
    omitted: NotRequired[bool]
    """`omitted` says that `old` or `new` is left out, since it is code or very long. audit.at has the whole record."""

_LedgerPeriodKeywords = TypedDict("_LedgerPeriodKeywords", {"from": str})

class LedgerPeriod(_LedgerPeriodKeywords):
    """LedgerPeriod includes both of its ends."""
    to: str

class LedgerRow(TypedDict):
    """LedgerRow is one time of the schedule as it was then."""
    time: str
    outcome: str
    """`outcome` is completed, rerun, backfilled, failed, canceled, open, skipped, paused, closed or unknown."""
    reason: NotRequired[str]
    """`reason` is why the schedule started no run: paused, closed, or the reason of a skip, such as overlap. It stays after a backfill."""
    by: NotRequired[str]
    """`by` is the user who paused the trigger, canceled the run, or asked for the rerun or the backfill."""
    note: NotRequired[str]
    """the reason given for the pause or the cancellation, or the run's error"""
    moved_to: NotRequired[str]
    """`moved_to` is the time to which the calendar has moved it. A closed row with `moved_to` shares the run of another row."""
    unplanned: NotRequired[bool]
    """`unplanned` marks a time that only a backfill has made due, such as one before the trigger's creation."""
    missing: NotRequired[bool]
    """`missing` says that trigger.backfill with missing would run this time."""
    run: NotRequired[str]
    """`run` decides the outcome: the first success, or else an open run, or else the last one."""
    function_version: NotRequired[int]
    """of the code of `run`"""
    seq: NotRequired[int]
    """`seq` is the commit that proves the outcome: the last event of `run`, the skip, the pause, or the calendar's last change."""
    runs: NotRequired[list[LedgerRun]]
    """`runs` are the runs for this time, the oldest first. `more_runs` counts those beyond the first 20."""
    more_runs: NotRequired[int]
    """`runs` are the runs for this time, the oldest first. `more_runs` counts those beyond the first 20."""

class LedgerRun(TypedDict):
    """LedgerRun is a run in a ledger."""
    id: str
    kind: str
    """scheduled, rerun, backfill or manual"""
    status: str
    """as in a run"""
    function: NotRequired[Ref]
    automation: NotRequired[Ref]
    function_version: NotRequired[int]
    by: NotRequired[str]
    """the user who asked for it; absent for a scheduled run"""
    created_date: str
    finished_date: NotRequired[str]
    seq: int
    """the commit with its last event"""

class LedgerTotals(TypedDict):
    """LedgerTotals count rows by their outcome. The ten outcomes add up to `rows`."""
    rows: int
    completed: int
    rerun: int
    backfilled: int
    failed: int
    canceled: int
    open: int
    skipped: int
    paused: int
    closed: int
    unknown: int
    succeeded: int
    """`completed`, `rerun` and `backfilled` together"""
    missing: int
    """the rows with `missing`"""
    duplicated: int
    """the rows with more than one completed run"""
    until: NotRequired[str]
    """`until` is set if the period has too many rows to count at once. The totals then end with this time. The pages continue."""

class LeftOut(TypedDict):
    """LeftOut is the middle of a long output."""
    line: int
    """the index in RunLogs.`lines` of the line that stands in its place"""
    lines: int
    bytes: int

class Limit(TypedDict):
    """Limit bounds how many runs of some functions are under way, and how often they start."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    functions: list[Ref]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int]
    """how many attempts may run at once"""
    rate: NotRequired[str]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int]
    """how many starts beyond `rate` may come at once after a quiet time"""
    group_by: NotRequired[str]
    """a path into `data` or `user`, such as `data.shop`; runs without the value share one group"""
    group_concurrency: NotRequired[int]
    """`concurrency` for each group"""
    group_rate: NotRequired[str]
    """`rate` for each group"""
    group_burst: NotRequired[int]
    """`burst` for each group"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    paused: NotRequired[LimitPaused]
    """`since`, `until` and `reason` while the whole limit is paused"""
    paused_groups: NotRequired[list[LimitPaused]]
    """the same with `group`, for each group that is paused"""
    use: NotRequired[LimitUse]
    """`running`, `waiting`, `groups`, `unsorted`, `snoozed_until`, `done_at` and the `longest` groups; in `get` and `list`"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class LimitCreateRequest(TypedDict):
    """The request of `limit.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    functions: Sequence[_String | RefByID | _Object]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int | None]
    """how many attempts may run at once"""
    rate: NotRequired[_String | None]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int | None]
    """how many starts beyond `rate` may come at once after a quiet time"""
    group_by: NotRequired[_String | None]
    """a path into `data` or `user`, such as `data.shop`; runs without the value share one group"""
    group_concurrency: NotRequired[int | None]
    """`concurrency` for each group"""
    group_rate: NotRequired[_String | None]
    """`rate` for each group"""
    group_burst: NotRequired[int | None]
    """`burst` for each group"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class LimitPage(TypedDict):
    """LimitPage is the answer of every list. `next` is "" on the last page."""
    records: list[Limit]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class LimitPaused(TypedDict):
    """LimitPaused is a pause that has not ended."""
    group: NotRequired[str]
    since: str
    until: NotRequired[str]
    reason: NotRequired[str]

class LimitUpdateRequest(TypedDict):
    """The request of `limit.update`."""
    id: _String
    """the id or the name of the limit"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    functions: NotRequired[Sequence[_String | RefByID | _Object]]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int | None]
    """how many attempts may run at once"""
    rate: NotRequired[_String | None]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int | None]
    """how many starts beyond `rate` may come at once after a quiet time"""
    group_by: NotRequired[_String | None]
    """a path into `data` or `user`, such as `data.shop`; runs without the value share one group"""
    group_concurrency: NotRequired[int | None]
    """`concurrency` for each group"""
    group_rate: NotRequired[_String | None]
    """`rate` for each group"""
    group_burst: NotRequired[int | None]
    """`burst` for each group"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class LimitUse(TypedDict):
    """LimitUse is what the runs of a limit do now."""
    running: int
    waiting: int
    """due runs that have not started"""
    groups: int
    """that have such runs"""
    unsorted: NotRequired[int]
    """`unsorted` is how many of the waiting runs the leader has yet to sort into groups."""
    snoozed_until: NotRequired[str]
    done_at: NotRequired[str]
    """`done_at` estimates when the bounds let the last waiting run start. It is absent if nothing waits, if no bound is in the way, during a pause without an end, and under a concurrency until a run has ended."""
    longest: NotRequired[list[GroupUse]]
    """`longest` are the groups with the most waiting runs."""

class Limits(TypedDict):
    """Limits are the limits that callers may meet, in bytes or as counts."""
    request_bytes: int
    data_bytes: int
    code_bytes: int
    result_bytes: int
    output_bytes: int
    create_many: int
    page_records: int
    page_bytes: int
    trigger_open_runs: int

class Link(TypedDict):
    """Link is the answer to user.link."""
    url: str
    expires: str

class Locked(TypedDict):
    """Locked is the answer of function.lock. `lock` is "" for code without dependencies."""
    lock: str

class LogLine(TypedDict):
    """LogLine is a line that the code printed or logged."""
    time: str
    stream: str
    text: str

class MessageSendRequest(TypedDict):
    """The request of `message.send`."""
    subject: _String
    """words with dots between them, such as crm.lead.created"""
    data: NotRequired[_Object | None]
    """an object, which rules read as event"""
    id: NotRequired[_String | float | None]
    """`id` is the sender's own id of the message. A message with the subject and the id of a stored one is a repetition, at any age: it is answered like the first one, and does nothing. In JSON it may be a number."""
    rule: NotRequired[_String | None]
    """`rule` is the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused."""

class NewTokenInfo(TypedDict):
    """NewTokenInfo is the answer to user.token_create. No other answer has the token."""
    token: str
    id: str
    kind: Literal["token", "session", "link"]
    name: NotRequired[str]
    created_date: str
    created_by: str
    expires: NotRequired[str]
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""
    note: NotRequired[str]
    """`note` warns of operations in `only` that the user's role does not allow."""

class NextCut(TypedDict):
    """NextCut is what the limits of history remove next."""
    before: str
    """`before` is where history then begins. About `bytes` go, before compression."""
    bytes: int
    """`before` is where history then begins. About `bytes` go, before compression."""
    at: NotRequired[str]
    """`at` is when the cut is due. `keep_bytes` may bring it earlier. It is absent if the cut only waits for history to exceed `keep_bytes`."""
    soon: NotRequired[bool]
    """`soon` says that history is beyond a limit, so that the cut comes within ten minutes."""
    all: NotRequired[bool]
    """`all` says that all history so far goes, since the log has no earlier mark that would do."""

class NodeFlag(TypedDict):
    """NodeFlag is a flag on the command line of a node. A repeated flag has one for each value."""
    name: str
    """without dashes"""
    value: NotRequired[str]
    """`value` is absent for a flag that takes none. In an address, PASSWORD or TOKEN stands for the secret."""
    path: NotRequired[bool]
    """the value is an absolute path that must exist on the node's machine"""
    own: NotRequired[bool]
    """the flag concerns only this node, as its name does"""

class NodeStatus(TypedDict):
    """NodeStatus is one member. `partitions` is 64 for the leader, and 0 for the others."""
    name: str
    role: str
    """`role` is leader, follower, joining (it was not ready yet and has no vote) or leaving (it is to be removed)."""
    alive: bool
    partitions: int
    nats: str
    raft: str
    http: str
    version: str
    tzdata: NotRequired[str]
    """`tzdata` is the release of its database of time zones, such as 2025b, "built-in" or "unknown". It is absent if the node has not said."""
    clock_offset_ms: NotRequired[float]
    """`clock_offset_ms` is by how many milliseconds its clock is ahead of the other nodes', if it is wrong. It is negative if the clock is behind."""

class Parameter(TypedDict):
    """Parameter is a field of the data that a function takes. A required one has no default."""
    name: str
    required: bool
    type: NotRequired[str]
    """`type` is string, integer, number, boolean, array or object. It is absent unless an annotation or a default tells."""
    default: NotRequired[str]
    """as the code writes it, in Python"""
    choices: NotRequired[list[str]]
    """`choices` are the strings of a Literal annotation. It is a pointer so that parameters stay comparable."""
    from_kwargs: NotRequired[bool]
    """`from_kwargs` marks a key that execute reads from **kwargs."""

class Previewed(TypedDict):
    """Previewed is the answer. It may have fewer times than the request asked for."""
    times: list[str]
    words: NotRequired[str]
    """`words` is the schedule in English, such as "at 12:00 UTC on Fridays"."""
    note: NotRequired[str]
    """`note` says how Belfry reads the expression, if it looks like a mistake. It also names the days of the next year on which clocks change and an occurrence does not exist or comes twice."""

class RecentRuns(TypedDict):
    """RecentRuns is the answer: for each trigger its runs, newest first."""
    recent: dict[str, list[LastRun]]
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class RecordBackup(TypedDict):
    """RecordBackup is the request of cluster.record_backup, and its answer."""
    seq: int
    """of the backup's last message"""
    bytes: int
    """of its file"""

class Ref(TypedDict):
    """Ref refers to another record."""
    id: str
    name: NotRequired[str]

class RefByID(TypedDict):
    """RefByID is a reference as a response has it. Only `id` counts."""
    id: _String
    name: NotRequired[_String | None]

class ReloadResult(TypedDict):
    """ReloadResult says whether one executor or node has reloaded."""
    name: str
    status: Literal["reloaded", "failed", "no_answer", "unsupported"]
    error: NotRequired[str]
    """the cause and its remedy, unless the status is `reloaded`"""

class Reloaded(TypedDict):
    """Reloaded is the answer of cluster.reload. `executors` reread their variables and retire their warm workers. `nodes` reread the secrets with which hooks check signatures."""
    complete: bool
    """`complete` says that all executors and nodes have reloaded."""
    executors: list[ReloadResult]
    nodes: list[ReloadResult]

class Removal(TypedDict):
    """Removal is the answer of cluster.remove. The cluster has accepted the removal; `step` says how far it is."""
    name: str
    role: str
    """`leaving`"""
    step: Literal["partitions", "streams", "members"]
    partitions: int
    """`partitions` is 64 while the node still leads, and else 0."""
    waits_for: NotRequired[str]
    """`waits_for` is what must happen before the next step; "" in the first moment."""

class ResolvedFailure(TypedDict):
    """ResolvedFailure is a failure that somebody is done with."""
    id: str
    """as of Failure"""
    run: str
    function: NotRequired[Ref]
    automation: NotRequired[Ref]
    hook: NotRequired[Ref]
    """or `rule`: in place of these two, for lost deliveries or messages"""
    rule: NotRequired[Ref]
    error: str
    """in short"""
    resolved_by: NotRequired[str]
    """"" after run.reopen"""
    resolved_date: NotRequired[str]

class Resumed(TypedDict):
    """Resumed is the answer of cluster.resume. It counts what was overdue, as Hold does."""
    overdue: Literal["run", "skip"]
    runs: int
    triggers: int

class RetriedMany(TypedDict):
    """RetriedMany is the answer: how many runs were selected, and how many of them the request has repeated. If some are left, repeat the request with the same id."""
    matched: int
    retried: int
    repeated: int
    """`repeated` and `deleted` count runs that fit the filter and are left out: they were repeated before, or their function or user was deleted."""
    deleted: int
    """`repeated` and `deleted` count runs that fit the filter and are left out: they were repeated before, or their function or user was deleted."""
    settled: NotRequired[int]
    """`settled` counts failed runs that are left out because they need no attention: a later run has completed, somebody is done with them, or they were tries."""
    called: NotRequired[int]
    """`called` counts further runs that are left out because a step has called them, and their caller may call them again."""
    done: NotRequired[int]
    """`done` counts completed runs that are left out because `keep_steps` leaves them nothing to do. A `dry_run` has them in `matched`."""
    steps_gone: NotRequired[int]
    """`steps_gone` counts runs that `keep_steps` leaves out, as a cut has removed their first steps or the data of their calls."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""
    repeated_batch: NotRequired[str]
    """`repeated_batch` is the `batch` of the latest run that repeats one of the `repeated`."""
    batch: NotRequired[str]
    """`batch` selects the new runs in `run.list`. It is "" with `dry_run`."""
    seq: NotRequired[int]
    """`seq` is set with `dry_run`: the last commit of the log that it looked at. See `run.retry_many`."""

class Retry(TypedDict):
    """Retry says how often, and after which delays, a failed attempt is repeated."""
    max_attempts: int
    backoff: str
    multiplier: float
    max_backoff: str

class RetryInput(TypedDict):
    """RetryInput says how often, and after which delays, a failed attempt is retried."""
    max_attempts: NotRequired[int | None]
    """default: 1, which means no retry"""
    backoff: NotRequired[_String | None]
    """the wait before the second attempt; default: 10s"""
    multiplier: NotRequired[float | None]
    """the factor by which each further wait grows; default: 2"""
    max_backoff: NotRequired[_String | None]
    """the longest wait; default: 10m"""

class Roles(TypedDict):
    """Roles is the answer to user.roles."""
    roles: dict[str, str]
    """by user: a role, or "superuser"
    """

class Rule(TypedDict):
    """Rule turns messages, and events of Belfry, into items."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """unique; its items have it, too"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    subject: str | list[str]
    """the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest"""
    when: NotRequired[str]
    """a condition over `event` and `subject`; without it, each message matches"""
    key: NotRequired[str]
    """the key of its items, with `{{ expressions }}`"""
    after: NotRequired[str]
    """how long after the message the item is due"""
    function: NotRequired[Ref]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[Ref]
    """in place of `function`"""
    data: NotRequired[dict[str, Any]]
    """an object whose texts may have `{{ expressions }}`; without it, the function gets the message"""
    cancel_on: list[CancelOn]
    """up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key"""
    again: Literal["replace", "keep", "add"]
    """`replace`, `keep` or `add`: what a message does while an item with its key waits"""
    at_most_every: NotRequired[str]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool]
    """each key is a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its time is canceled as `expired`"""
    active: bool
    """`false` while it is paused"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    pause_reason: NotRequired[str]
    keep_messages: NotRequired[bool]
    """`true` during a pause that keeps messages as queued items; set by `rule.pause`"""
    note: NotRequired[str]
    """during a pause: whether messages are kept or dropped, and warnings; after a change, also the required parameters that `data` is missing; one to a line"""
    matched: int
    """how many messages asked for an item"""
    created: int
    """how many items it has made"""
    canceled: int
    """how many items `cancel_on` has canceled"""
    withheld: int
    """how many items it did not make, as their cancel came first"""
    failed: int
    """how many messages it could not act on"""
    open: int
    """how many of its items have not ended"""
    last_matched_date: NotRequired[str]
    last_error: NotRequired[str]
    """why it failed last"""
    last_error_date: NotRequired[str]
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class RuleCreateRequest(TypedDict):
    """The request of `rule.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """unique; its items have it, too"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    subject: _String | Sequence[_String]
    """the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest"""
    when: NotRequired[_String | None]
    """a condition over `event` and `subject`; without it, each message matches"""
    key: NotRequired[_String | None]
    """the key of its items, with `{{ expressions }}`"""
    after: NotRequired[_Duration | None]
    """how long after the message the item is due"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """in place of `function`"""
    data: NotRequired[_Object | None]
    """an object whose texts may have `{{ expressions }}`; without it, the function gets the message"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    cancel_on: NotRequired[Sequence[CancelOnInput | _Object] | None]
    """up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key"""
    again: NotRequired[Literal["replace", "keep", "add"] | _String | None]
    """`replace`, `keep` or `add`: what a message does while an item with its key waits"""
    at_most_every: NotRequired[_Duration | None]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool | None]
    """each key is a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its time is canceled as `expired`"""
    active: NotRequired[bool | None]
    """`false` while it is paused"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class RuleMessage(TypedDict):
    """RuleMessage is one of them, with what this rule did."""
    time: str
    place: str
    """of its event in the log"""
    subject: str
    data: NotRequired[dict[str, Any]]
    """absent for an event of Belfry, and beyond 2 KiB"""
    effects: list[Effect]
    more: NotRequired[int]
    """how many effects are left out"""

class RuleMessages(TypedDict):
    """RuleMessages is the answer: the last 20 messages and events on which the rule has acted, the newest first."""
    messages: list[RuleMessage]
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class RulePage(TypedDict):
    """RulePage is the answer of every list. `next` is "" on the last page."""
    records: list[Rule]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class RuleTested(TypedDict):
    """RuleTested is the answer: what the rule would do now, if it were active."""
    item: NotRequired[TestedItem]
    """`item` is the item that it would make, or in which it would count the message. Without an item, `why` gives the reason."""
    why: NotRequired[str]
    """`item` is the item that it would make, or in which it would count the message. Without an item, `why` gives the reason."""
    failed: NotRequired[bool]
    """`failed` says that `why` is an error, which the rule would count as a failure."""
    paused: NotRequired[bool]
    """so it does none of this now"""
    effects: list[Effect]
    subject: str
    """`subject` and `event` are what the rule's expressions saw."""
    event: dict[str, Any]
    """`subject` and `event` are what the rule's expressions saw."""

class RuleUpdateRequest(TypedDict):
    """The request of `rule.update`."""
    id: _String
    """the id or the name of the rule"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """unique; its items have it, too"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    subject: NotRequired[_String | Sequence[_String]]
    """the subject of the messages, or a list of up to 20; `*` stands for a word and `>` for the rest"""
    when: NotRequired[_String | None]
    """a condition over `event` and `subject`; without it, each message matches"""
    key: NotRequired[_String | None]
    """the key of its items, with `{{ expressions }}`"""
    after: NotRequired[_Duration | None]
    """how long after the message the item is due"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """in place of `function`"""
    data: NotRequired[_Object | None]
    """an object whose texts may have `{{ expressions }}`; without it, the function gets the message"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    cancel_on: NotRequired[Sequence[CancelOnInput | _Object] | None]
    """up to 20 objects with `subject`, `when`, `key` and `holds` (default `1m`): messages that cancel the items of the key"""
    again: NotRequired[Literal["replace", "keep", "add"] | _String | None]
    """`replace`, `keep` or `add`: what a message does while an item with its key waits"""
    at_most_every: NotRequired[_Duration | None]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool | None]
    """each key is a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its time is canceled as `expired`"""
    active: NotRequired[bool]
    """`false` while it is paused"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

_RunKeywords = TypedDict("_RunKeywords", {"try": NotRequired[bool]})

class Run(_RunKeywords):
    """Run is one execution, with its attempts."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """at most 200 characters; need not be unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    source: Source
    """`kind` and `id` of the item, trigger, function or automation that started it"""
    scheduled_for: str
    """when it was due"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """see statuses"""
    attempt: int
    """the last one, from 1; 0 before the first"""
    priority: NotRequired[int]
    """that of its item, its trigger, its caller or the run that it reruns; absent if 0"""
    manual: NotRequired[bool]
    """true for a run of a trigger by hand"""
    backfill: NotRequired[bool]
    """true for a run of a backfill, which is `manual`, too"""
    function: NotRequired[Ref]
    """or `automation`"""
    automation: NotRequired[Ref]
    """or `function`"""
    function_version: NotRequired[int]
    """known when an attempt has ended"""
    data: NotRequired[dict[str, Any]]
    """its input; `run.list` has it only if asked"""
    running_user: Ref
    """the user as whom it runs"""
    retry_of: NotRequired[str]
    """the run that this one repeats"""
    draft: NotRequired[bool]
    """it tests unsaved code, which its event `belfry.run.created` contains; it has no `function_version`"""
    key: NotRequired[str]
    """that of its item, or of the call"""
    rule: NotRequired[Ref]
    """the rule that made its item"""
    called_by: NotRequired[CalledBy]
    """`run`, `step` and `index` of the call that started it"""
    about: NotRequired[str]
    """of a called run: the first texts and numbers of its data, for people"""
    called: NotRequired[Called]
    """how many `runs` it has called, and how many of them `failed`; only in lists with `top_level`, and without those that a cut has removed"""
    waiting: NotRequired[Wait]
    """`step`, `kind`, `since`, `until`, `signals`, `by`, `calls` and `calls_left` of the step in which it waits"""
    held: NotRequired[Held]
    """why it is due and does not start: `reason`, `limit`, `group`, `until`, `behind` and `error`; see limits"""
    signals: NotRequired[list[str]]
    """the names of the signals that it has got and not taken"""
    steps: NotRequired[list[RunStep]]
    """its steps, each with `name`, `kind`, `status`, `attempt`, dates, `result`, `error` and `logs`; not in lists"""
    has_steps: NotRequired[bool]
    """it has steps, so `attempt` counts its waits too"""
    executor: NotRequired[str]
    """of the last attempt"""
    started_date: NotRequired[str]
    finished_date: NotRequired[str]
    lateness_ms: NotRequired[float]
    """how late the first attempt began"""
    cold_start: NotRequired[ColdStart]
    """`load_ms`, `reason` and `words`, if the last attempt needed a new worker: see cold starts"""
    retry_at: NotRequired[str]
    """when the next attempt begins"""
    result: NotRequired[Any]
    """any JSON: what the function returned"""
    error: NotRequired[RunError]
    """`type`, `message` and `traceback` of a failure"""
    canceled_by: NotRequired[str]
    """the id of a user"""
    cancel_reason: NotRequired[str]
    logs: list[LogLine]
    """objects with `time`, `stream` and `text`: the first 4 KiB of output"""
    logs_truncated: NotRequired[bool]
    """`run.logs` has more"""
    sandbox: NotRequired[Literal["none", "process", "restricted", "isolated", ""]]
    """level in which the last attempt ran"""
    stopped: NotRequired[Literal["asked", "killed"]]
    """`asked` or `killed`: how a canceled or timed-out run ended"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""
    history_since: NotRequired[str]
    """when history begins, if a cut has removed the first `steps` of a run that has ended, or may have removed its `logs`"""

class RunError(TypedDict):
    """RunError is why an attempt failed."""
    type: str
    message: str
    traceback: NotRequired[str]

class RunLogs(TypedDict):
    """RunLogs is the answer of run.logs."""
    lines: list[LogLine]
    truncated: bool
    """`truncated` says that output is missing: it is left out, was lost, or is no longer kept. In an answer to a request without the fields after and wait, it also says that there is `more`."""
    missing: NotRequired[str]
    """`missing` names the lines that were lost or are no longer kept, such as "lines 3 to 7"."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set if the run is older, and lines or earlier attempts are missing."""
    left_out: NotRequired[LeftOut]
    """`left_out` says which part of a long output is not kept: neither its beginning nor its end."""
    live: NotRequired[list[LogLine]]
    """`live` are the lines that may still change, such as a progress bar. They follow `lines`. Each answer about an open attempt has all of them."""
    more: bool
    """`more` says that the answer has no room for lines that are there already: ask again with `next`."""
    attempt: int
    """`attempt` is the attempt that printed the lines. Without lines it is the last attempt that has begun, or 0."""
    error: NotRequired[RunError]
    """`error` is why that attempt failed. It comes with the last lines."""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """of the run"""
    has_steps: NotRequired[bool]
    """`has_steps` says that each attempt continues where the last one ended. So a response has the lines of all attempts."""
    waiting: NotRequired[Wait]
    """as of Run"""
    next: str
    """`next` is the field after of the next request, which gets the lines that follow."""
    ended: bool
    """`ended` says that no more lines follow: the run has ended, or the attempt that was asked for."""

class RunPage(TypedDict):
    """RunPage is the answer of every list. `next` is "" on the last page."""
    records: list[Run]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class RunStep(TypedDict):
    """RunStep is a step of a run: one that has ended, or at last the one for which it waits."""
    status: Literal["Completed", "Failed", "Skipped", "Waiting", "Canceled"]
    """a wait is "Canceled" if its run was canceled"""
    attempt: int
    """`attempt` is the attempt of the run that did the step, or ended in it. It is 0 for a step that run.retry has kept."""
    name: str
    """unique within the run"""
    kind: Literal["step", "sleep", "wait_for", "call", "call_each"]
    thread: NotRequired[bool]
    """not of the main thread, so the code may come to it at any time"""
    tries: NotRequired[int]
    """of `step`"""
    started_date: NotRequired[str]
    finished_date: NotRequired[str]
    result: NotRequired[Any]
    error: NotRequired[RunError]
    failures: NotRequired[list[CallFailure]]
    """`failures` are the calls of a `call_each` that have failed. `result` has null at their places."""
    signal: NotRequired[str]
    """the name of the one that a `wait_for` has taken"""
    skipped: NotRequired[bool]
    """`skipped` says that somebody has cut the wait short, or that the condition of an automation's step was false."""
    condition: NotRequired[str]
    """`condition` is the false condition of a skipped step with its values, as one line for people."""
    logs: NotRequired[list[LogLine]]
    """the beginning of its output"""
    fingerprint: NotRequired[int]
    """`fingerprint` is a checksum of what the step was given, for replays. Only runs with steps in threads have it."""
    in_place_of: NotRequired[list[str]]
    """`in_place_of` has the approvers that the code named, if a stand-in has answered for them after a hand-over."""

class Seal(TypedDict):
    """Seal is the running hash of all stored commits, as SEQ:HASH."""
    seal: str

class Secret(TypedDict):
    """Secret describes a stored secret. It never has the value."""
    name: str
    created_date: str
    created_by: str
    modified_date: str
    modified_by: str
    unreadable: NotRequired[bool]
    """`unreadable` says that the node's secrets.key is missing, or is not the key of this value. Set the secret again."""
    functions: NotRequired[list[Ref]]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest."""
    hooks: NotRequired[list[Ref]]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest."""
    more_users: NotRequired[int]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest."""

class Secrets(TypedDict):
    """Secrets is the response of secret.list, whose request is `secret.list`. The secrets are sorted by name."""
    secrets: list[Secret]

class Sent(TypedDict):
    """Sent is the answer to a message: what the rules have done."""
    id: NotRequired[str]
    """`id` names the message in the log. It is "" if no rule has matched: then nothing is stored."""
    repeated: NotRequired[bool]
    """true for a duplicate, which has changed nothing"""
    created: list[Effect]
    canceled: list[Effect]
    """by cancel_on, or for a new item"""
    other: NotRequired[list[Effect]]
    """`other` has what made and canceled no item: see Did."""
    error: NotRequired[Error]
    """`error` is set in the results of send_many, for a message that was refused."""
    names: NotRequired[dict[str, str]]
    """`names` are those of the rules in the effects, by id. For send_many, they stand in SentMany."""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class SentMany(TypedDict):
    """SentMany is the answer of send_many, in the order of the request."""
    results: list[Sent]
    partial: NotRequired[bool]
    """`partial` says that the results have only the fields id, repeated and error, as whole ones would be too long for one answer."""
    names: NotRequired[dict[str, str]]
    """`names` are those of the rules in the effects, by id."""

class SetRole(TypedDict):
    """SetRole is the request of user.set_role, and its answer."""
    id: str
    role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"]
    """the new role"""
    note: NotRequired[str]
    """`note` is a warning in the answer."""

class Source(TypedDict):
    """Source says what caused a run: an item, a trigger or a call."""
    kind: str
    """item, trigger or call"""
    id: str
    """the id of the item or the trigger; for a call, of the function or the automation"""

_StatsStepKeywords = TypedDict("_StatsStepKeywords", {"from": str})

class StatsStep(_StatsStepKeywords):
    """StatsStep sums up the runs that ended in a step."""
    completed: int
    failed: int
    typical_ms: int
    """`typical_ms` is the median: half of the runs took longer. It is 0 if no code ran."""
    slowest_ms: int

class StatsView(TypedDict):
    """StatsView is the answer. It divides the time since the first run into at most `31` steps."""
    since: str
    until: str
    """when Belfry answered"""
    completed: int
    failed: int
    typical_ms: int
    """`typical_ms` is the median: half of the runs took longer. It is 0 if no code ran."""
    slowest_ms: int
    slowest_run: NotRequired[str]
    """its id"""
    step_ms: int
    steps: list[StatsStep]
    """`steps` are those with runs, the earliest first."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class Step(TypedDict):
    """Step is one step of an automation. It has one of `function`, `automation` and `wait`."""
    name: str
    function: NotRequired[Ref]
    data: dict[str, Any]
    """its texts may have {{ expressions }}"""
    when: NotRequired[str]
    continue_on_error: bool
    automation: NotRequired[Ref]
    each: NotRequired[str]
    """an expression that gives a list: one run for each element"""
    retry: NotRequired[Retry]
    """absent: that of the automation's run, or else the function's"""
    timeout: NotRequired[str]
    """absent: the function's"""
    wait: NotRequired[StepWait]

class StepInput(TypedDict):
    """StepInput is a step of an automation. It needs one of `function`, `automation` and `wait`."""
    name: _String
    """unique in the automation"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run"""
    data: NotRequired[_Object | None]
    """the arguments; strings may have {{ expressions }}"""
    when: NotRequired[_String | None]
    """skips the step if false, such as steps.ask.result == 'approved'"""
    continue_on_error: NotRequired[bool | None]
    """continues the run if this step fails"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    each: NotRequired[_String | None]
    """an expression that gives a list: one run for each element, named item in `data`"""
    retry: NotRequired[RetryInput | _Object | None]
    """default: that of the automation's run, or else the function's"""
    timeout: NotRequired[_String | None]
    """a duration for each attempt; default: the function's"""
    wait: NotRequired[WaitInput | _Object | None]
    """waits for a time or a signal, in place of `function`"""

_StepWaitKeywords = TypedDict("_StepWaitKeywords", {"for": NotRequired[str]})

class StepWait(_StepWaitKeywords):
    """StepWait says what a step waits for. It has one of `for`, `for_expression`, `until` and `signal`."""
    for_expression: NotRequired[str]
    """`for_expression` is a duration with {{ expressions }}. It stands apart, as earlier releases read `for` as a duration."""
    until: NotRequired[str]
    """such as "a day before {{ data.due }} at 9:00 in Europe/Berlin"
    """
    signal: NotRequired[list[str]]
    timeout: NotRequired[str]
    """of `signal`; absent: none"""
    by: NotRequired[list[str]]
    """of `signal`, as in Wait; each id may have {{ expressions }}"""

class StreamStatus(TypedDict):
    """StreamStatus is the status of the event stream."""
    messages: int
    bytes: int
    """`bytes` is the size of the messages, before compression. They take less room on the disk."""
    last_seq: int
    replicas: int
    leader: str
    current_replicas: NotRequired[int]
    """`current_replicas` is how many replicas answer and have caught up. It is 0 while that is unknown."""
    meta_leader: NotRequired[str]
    """`meta_leader` is the node whose NATS server leads JetStream's meta group, which places streams. It is "" with an external NATS, on a single node, and while it is unknown."""

class TestedItem(TypedDict):
    """TestedItem is an item that is not stored."""
    name: str
    description: str
    run_date_time: str
    function: NotRequired[Ref]
    """either this or `automation` is set"""
    data: dict[str, Any]
    running_user: str
    """"": the item's creator"""
    priority: int
    retry: Retry | None
    """absent: the function's"""
    automation: NotRequired[Ref]
    start_within: NotRequired[str]
    """after `run_date_time`; later it is canceled as expired"""
    key: NotRequired[str]
    """the caller's own name for it: no other open item or run has it"""
    scheduled_by: NotRequired[str]
    """the run whose code created the item"""
    rule: NotRequired[str]
    """that made the item"""
    count: NotRequired[int]
    """for how many messages of the rule it stands"""
    led_by: NotRequired[list[str]]
    """`led_by` are the rules that led to the item, also through other items and runs. None of them matches its events."""

class TimelineRow(TypedDict):
    """TimelineRow is a trigger, or a function or an automation with its items and calls."""
    trigger: NotRequired[Ref]
    function: NotRequired[Ref]
    automation: NotRequired[Ref]
    past: list[TimelineRuns]
    running: list[TimelineRunning]
    """at most `20`, the newest first"""
    waiting: NotRequired[int]
    """how many runs wait in a step; they are not among `future`"""
    future: list[TimelineStarts]
    next: NotRequired[str]
    """the next start, which may be after the period"""

class TimelineRunning(TypedDict):
    """TimelineRunning is a run that is in progress."""
    run: str
    name: str
    started_date: str

_TimelineRunsKeywords = TypedDict("_TimelineRunsKeywords", {"from": str})

class TimelineRuns(_TimelineRunsKeywords):
    """TimelineRuns are the runs that failed in a step, and the other ended runs that were created in it."""
    count: int
    failed: int
    canceled: int
    run: NotRequired[str]
    """the last one that failed, or the only one"""

_TimelineStartsKeywords = TypedDict("_TimelineStartsKeywords", {"from": str})

class TimelineStarts(_TimelineStartsKeywords):
    """TimelineStarts are the starts that are due in a step."""
    count: int

class TimelineView(TypedDict):
    """TimelineView is the answer. Time is divided into steps that begin at multiples of `step_ms`, and what happens in one step is one entry."""
    now: str
    since: str
    until: str
    step_ms: int
    rows: list[TimelineRow]
    """`rows` are first those with a run that is in progress or has failed, then those that start next."""
    more: int
    """how many rows are left out"""
    runs: int
    """created in this time, whatever their status"""
    due_items: int
    """queued, and due before `until`"""
    ended: int
    failed: int
    older: NotRequired[int]
    """of `failed`, those created before `since`"""
    running: int
    due: int
    busiest: NotRequired[TimelineStarts]
    """the step with the most starts"""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class TokenInfo(TypedDict):
    """TokenInfo describes a token, a session or a link."""
    id: str
    kind: Literal["token", "session", "link"]
    name: NotRequired[str]
    created_date: str
    created_by: str
    expires: NotRequired[str]
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""

class Tokenless(TypedDict):
    """Tokenless is a client that has connected to a node without a token."""
    node: str
    door: str
    """nats or http"""
    host: str
    name: NotRequired[str]
    """of the NATS connection, or the User-Agent"""
    last: str
    connected: NotRequired[bool]
    """its last NATS connection is still open"""

class Tokens(TypedDict):
    """Tokens is the answer to user.token_list. The newest comes first."""
    tokens: list[TokenInfo]

class Transferred(TypedDict):
    """Transferred is the answer of cluster.transfer."""
    leader: str

class Trigger(TypedDict):
    """Trigger starts runs of a function or an automation by a schedule."""
    id: str
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """at most 200 characters; need not be unique"""
    created_date: str
    modified_date: str
    created_by: str
    """the id of a user"""
    modified_by: str
    """the id of a user"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """sequence of the commit with the record's last event"""
    description: str
    """for people, at most 10,000 characters"""
    cron_schedule: str
    """five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[str]
    """whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`"""
    function: NotRequired[Ref]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[Ref]
    """in place of `function`"""
    data: dict[str, Any]
    """an object: the arguments of the function, at most 256 KiB"""
    active: bool
    """`false` while it is paused"""
    overlap: Literal["skip", "allow", "queue"]
    """`skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs"""
    catch_up: Literal["latest", "none", "all"]
    """`latest`, `all` or `none`: what runs after an outage"""
    catch_up_window: str
    """how old an occurrence may be to be caught up; `1m` to `366d`"""
    jitter: NotRequired[str]
    """delays each occurrence by a random time up to this; at most `1d`"""
    starts_at: NotRequired[str]
    """no occurrence before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[str]
    """no occurrence after this time; as `starts_at`"""
    retry: Retry | None
    """see retry; default: the function's"""
    priority: NotRequired[int]
    """of its runs, as of items"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its time is canceled as `expired`"""
    calendar: NotRequired[Ref]
    """a calendar, whose days are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", ""]]
    """`skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day"""
    anchor: str
    """`@every` counts from this time"""
    next_run: NotRequired[str]
    """absent while it is paused"""
    applied: NotRequired[Applied]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that differ from what the last apply has stored"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    words: NotRequired[str]
    """the schedule in English"""
    note: NotRequired[str]
    """what may surprise: how an unusual expression is read, and which of its times do not exist or come twice in the next year; after a change, also the required parameters that `data` is missing"""
    last_run: NotRequired[LastRun]
    """`id`, `status` and `scheduled_for` of the newest run, except those of backfills"""
    pause_reason: NotRequired[str]
    paused_until: NotRequired[str]
    """when Belfry resumes it"""
    backfill: NotRequired[Backfill]
    """the progress of its last backfill"""
    decided_up_to: NotRequired[str]
    """all occurrences up to this time ran, or were skipped"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is whole"""

class TriggerCreateRequest(TypedDict):
    """The request of `trigger.create`."""
    id: NotRequired[_String | None]
    """Belfry generates it. A create may give its own: the kind's prefix, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """at most 200 characters; need not be unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    cron_schedule: _String
    """five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[_String | None]
    """whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """in place of `function`"""
    data: NotRequired[_Object | None]
    """an object: the arguments of the function, at most 256 KiB"""
    active: NotRequired[bool | None]
    """`false` while it is paused"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    overlap: NotRequired[Literal["skip", "allow", "queue"] | _String | None]
    """`skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs"""
    catch_up: NotRequired[Literal["latest", "none", "all"] | _String | None]
    """`latest`, `all` or `none`: what runs after an outage"""
    catch_up_window: NotRequired[_Duration | None]
    """how old an occurrence may be to be caught up; `1m` to `366d`"""
    jitter: NotRequired[_Duration | None]
    """delays each occurrence by a random time up to this; at most `1d`"""
    starts_at: NotRequired[_Time | None]
    """no occurrence before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[_Time | None]
    """no occurrence after this time; as `starts_at`"""
    retry: NotRequired[RetryInput | _Object | None]
    """see retry; default: the function's"""
    priority: NotRequired[int | None]
    """of its runs, as of items"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its time is canceled as `expired`"""
    calendar: NotRequired[_String | RefByID | _Object | None]
    """a calendar, whose days are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", ""] | _String | None]
    """`skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""

class TriggerPage(TypedDict):
    """TriggerPage is the answer of every list. `next` is "" on the last page."""
    records: list[Trigger]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class TriggerUpdateRequest(TypedDict):
    """The request of `trigger.update`."""
    id: _String
    """the id or the name of the trigger"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """at most 200 characters; need not be unique"""
    description: NotRequired[_String | None]
    """for people, at most 10,000 characters"""
    cron_schedule: NotRequired[_String]
    """five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[_String | None]
    """whose clocks `cron_schedule` means, such as `Europe/Berlin`; without it `UTC`"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function that it runs; or give `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """in place of `function`"""
    data: NotRequired[_Object | None]
    """an object: the arguments of the function, at most 256 KiB"""
    active: NotRequired[bool]
    """`false` while it is paused"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    overlap: NotRequired[Literal["skip", "allow", "queue"] | _String | None]
    """`skip`, `queue` or `allow`: while another run has not ended, an occurrence is skipped, waits, or runs"""
    catch_up: NotRequired[Literal["latest", "none", "all"] | _String | None]
    """`latest`, `all` or `none`: what runs after an outage"""
    catch_up_window: NotRequired[_Duration | None]
    """how old an occurrence may be to be caught up; `1m` to `366d`"""
    jitter: NotRequired[_Duration | None]
    """delays each occurrence by a random time up to this; at most `1d`"""
    starts_at: NotRequired[_Time | None]
    """no occurrence before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[_Time | None]
    """no occurrence after this time; as `starts_at`"""
    retry: NotRequired[RetryInput | _Object | None]
    """see retry; default: the function's"""
    priority: NotRequired[int | None]
    """of its runs, as of items"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its time is canceled as `expired`"""
    calendar: NotRequired[_String | RefByID | _Object | None]
    """a calendar, whose days are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", ""] | _String | None]
    """`skip` or `next`: an occurrence on a closed day is left out, or moves to the next open day"""
    dry_run: NotRequired[bool | None]
    """`dry_run` checks the request and stores nothing. The response is the record as it would be."""
    assume: NotRequired[Sequence[_String] | None]
    """`assume` lists ids of functions, automations and calendars that a dry run treats as existing."""
    applied: NotRequired[AppliedInput | _Object | None]
    """`project` and `file` that own it, and hashes of its fields; `null` sets it free"""
    anchor: NotRequired[_Time | None]
    """read-only: only its current value is accepted"""
    next_run: NotRequired[_Time | None]
    """read-only: only its current value is accepted"""

class Unmatched(TypedDict):
    """Unmatched is the answer: the subjects of messages on which no rule has acted, the latest first. Each node counts only while it leads, and forgets at a restart."""
    subjects: list[UnmatchedSubject]

class UnmatchedSubject(TypedDict):
    """UnmatchedSubject stands for such messages with one subject."""
    subject: str
    count: int
    last: str
    rule: NotRequired[Ref]
    """`rule` is one that has the subject now. So its condition was false, or it was paused, or it is newer."""

class UpdatedMany(TypedDict):
    """UpdatedMany is the answer of update_many. It counts as CanceledMany does."""
    matched: int
    updated: int

class UserDeleted(TypedDict):
    """UserDeleted is the response of user.delete."""
    id: str
    deleted: bool
    """`deleted` is false in a dry run, and if the time was over before the end of a hand-over. Repeat the request to continue it."""
    work: NotRequired[UserWork]
    """`work` is what the user had when this request began. Only a hand-over and a dry run return it."""

class UserPage(TypedDict):
    """UserPage is the answer of every list. `next` is "" on the last page."""
    records: list[dict[str, Any]]
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """`incomplete` says why records may be missing or may come twice, and what to do. It is "" for nearly every page."""
    searched: NotRequired[int]
    """`searched` is how many records a list with the filter "where" has looked at for this page."""
    history_since: NotRequired[str]
    """`history_since` is when history begins. It is set only if a cut may have shortened this answer."""

class UserRecord(TypedDict):
    """UserRecord is a hook, a rule or a trigger of a user."""
    entity: str
    id: str
    name: str
    file: NotRequired[str]
    """of the project that owns it"""

class UserToken(TypedDict):
    """UserToken is a token with the user that it logs in as."""
    user: str
    id: str
    kind: Literal["token", "session", "link"]
    name: NotRequired[str]
    created_date: str
    created_by: str
    expires: NotRequired[str]
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""

class UserWork(TypedDict):
    """UserWork is what depends on a user. Each list has at most 200 entries."""
    triggers: int
    """that run as the user, active or paused"""
    rules: int
    """that run as the user"""
    hooks: int
    """that send as the user"""
    items: int
    """that run as the user, and have not begun"""
    runs: int
    """that run as the user, and are queued, running or waiting"""
    approvals: int
    """waits that go to the successor"""
    shared_approvals: int
    """waits that stay with their other approvers"""
    stranded_approvals: int
    """waits that are left without an approver, and then need attention"""
    records: list[UserRecord]
    """the hooks, rules and triggers"""
    tokens: list[TokenInfo]
    """the user's own tokens, which stop working"""
    tokens_for_others: list[UserToken]
    """tokens and links that the user made for other users; they stay valid"""
    warnings: list[str]
    """what a person must check, one line each"""

class Variable(TypedDict):
    """Variable says where a name that functions or hooks use gets its value."""
    name: str
    stored: NotRequired[bool]
    """a stored secret has this name, and Belfry can decrypt it"""
    in_file: NotRequired[bool]
    """`in_file` says that a file of an executor has the name, or for a hook a file of the leader. That value wins."""
    problem: NotRequired[str]
    """`problem` says why runs or deliveries fail, and `affects` names the first function or hook of which that is true."""
    affects: NotRequired[Ref]
    """`problem` says why runs or deliveries fail, and `affects` names the first function or hook of which that is true."""

class Variables(TypedDict):
    """Variables is the response of secret.check. Those with a problem come first, and then they are sorted by name."""
    variables: list[Variable]
    more: NotRequired[int]
    """how many a long list leaves out"""

class Violation(TypedDict):
    """Violation is a broken rule. `seq` is the commit that breaks it, or 0 if it is not a single one."""
    property: str
    seq: int
    subject: NotRequired[str]
    """the id of the record, if it concerns a single one"""
    text: str

class Wait(TypedDict):
    """Wait says what a Queued run waits for."""
    step: str
    """its name"""
    kind: Literal["step", "sleep", "wait_for", "call", "call_each"]
    until: NotRequired[str]
    """absent: without an end"""
    signals: NotRequired[list[str]]
    by: NotRequired[list[str]]
    """`by` has the ids of the users whose signals end the wait. Without it, each user's signals do."""
    in_place_of: NotRequired[list[str]]
    """`in_place_of` has the approvers that the code named, if a hand-over has replaced them."""
    since: str
    calls: NotRequired[int]
    """`calls` is how many runs the step has, and `calls_left` how many of them have not ended."""
    calls_left: NotRequired[int]
    """`calls` is how many runs the step has, and `calls_left` how many of them have not ended."""

_WaitInputKeywords = TypedDict("_WaitInputKeywords", {"for": NotRequired[_String | None]})

class WaitInput(_WaitInputKeywords):
    """WaitInput is what a step waits for: one of `for`, `until` and `signal`. `timeout` and `by` are those of `signal`. `for`, `until` and `by` may have {{ expressions }}."""
    until: NotRequired[_String | None]
    """a time, such as "a day before {{ data.due }} at 9:00 in Europe/Berlin"
    """
    signal: NotRequired[Sequence[_String] | None]
    """the names of the signals that end the wait; run.signal sends them"""
    timeout: NotRequired[_String | None]
    """ends a wait for `signal` after this duration; default: never"""
    by: NotRequired[Sequence[_String] | None]
    """the ids of the users whose signals end the wait"""
    for_expression: NotRequired[_String | None]
    """as in a response; `for` takes expressions, too"""
