# Written by make generate. Change the table of operations in node/api instead.
from collections.abc import Sequence
from typing import Any, Literal

from typing_extensions import NotRequired, TypedDict

from valstorm.client._values import _Duration, _Object, _String, _Time

class AppRelease(TypedDict):
    """AppRelease is the code that an executor of an application has loaded."""
    hash: str
    """changes with the tasks and the modules of the application. Executors with the same hash have the same code"""
    directory: NotRequired[str]
    """the real path from which it was imported, such as that of a release"""
    loaded: NotRequired[str]
    """when it was imported, by the executor's clock"""
    tasks: NotRequired[Literal["applied", "differ", "unapplied"]]
    """compares its tasks with those of the last apply. It is absent if Belfry cannot tell"""
    task: NotRequired[str]
    """an example of a task that differs, or is not applied"""

class Applied(TypedDict):
    """Applied says which file of a project owns a record, and what `belfry apply` last stored."""
    project: str
    """the name of the project"""
    file: str
    """the path of the file below the project's directory"""
    was: NotRequired[list[str]]
    """the record's former names, by which an older commit finds it again"""
    sent: NotRequired[dict[str, str]]
    """a hash of each field of the file"""
    stored: NotRequired[dict[str, str]]
    """a hash of each field as Belfry stored it, which may differ: `90s` becomes `1m30s`"""
    pruned: NotRequired[bool]
    """true if the record is gone from the files, and stays only while unfinished work or another record needs it"""

class AppliedInput(TypedDict):
    """Applied says which file of a project owns a record, and what `belfry apply` last stored."""
    project: _String
    """the name of the project"""
    file: _String
    """the path of the file below the project's directory"""
    was: NotRequired[Sequence[_String] | None]
    """the record's former names, by which an older commit finds it again"""
    sent: NotRequired[_Object | None]
    """a hash of each field of the file"""
    stored: NotRequired[_Object | None]
    """a hash of each field as Belfry stored it, which may differ: `90s` becomes `1m30s`"""
    pruned: NotRequired[bool | None]
    """true if the record is gone from the files, and stays only while unfinished work or another record needs it"""

class Around(TypedDict):
    """Around lists events near a violation, one in a line: those of its entity, of its partition, and of leaders."""
    before: NotRequired[list[str]]
    """the events before it"""
    at: NotRequired[list[str]]
    """the events of its commit"""
    after: NotRequired[list[str]]
    """the events after it"""

class AssumedInput(TypedDict):
    """AssumedInput is a function, an automation or a calendar with the name that it will have. A schedule or a rule is assumed to be gone."""
    kind: _String
    """the kind of the record"""
    id: _String
    """the id of the record"""
    name: NotRequired[_String | None]
    """the name that it will have"""
    drops_on_failure: NotRequired[bool | None]
    """true for a function that will no longer have its present on_failure"""

class Attention(TypedDict):
    """Attention is work that is not being done, with its cause and its remedy."""
    id: NotRequired[str]
    """set if the entry is about the past. run.resolve then dismisses it, and run.reopen takes that back"""
    kind: str
    """in which way the work is not being done"""
    reason: str
    """the cause; for `overdue`, a HeldReason"""
    function: NotRequired[Ref]
    """the function concerned"""
    automation: NotRequired[Ref]
    """the automation concerned"""
    trigger: NotRequired[Ref]
    """the schedule concerned"""
    rule: NotRequired[Ref]
    """the rule concerned"""
    hook: NotRequired[Ref]
    """the webhook concerned"""
    limit: NotRequired[Ref]
    """the limit concerned"""
    group: NotRequired[str]
    """the group of `limit`"""
    user: NotRequired[str]
    """the id of the user whose work needs a hand-over"""
    blocked_by: NotRequired[str]
    """the id of the item or the run for which the oldest work waits"""
    count: int
    """how many runs, due times, deliveries, messages, secrets or backups are affected"""
    estimated: NotRequired[bool]
    """`count` follows from a sample of a large backlog"""
    since: str
    """when the problem began"""
    until: NotRequired[str]
    """when a pause or a snooze ends"""
    message: str
    """one line for people; it quotes no payload, since viewers see it"""
    detail: NotRequired[str]
    """the payload that `message` leaves out"""
    remedy: str
    """a command for a POSIX shell that fixes or shows the cause"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class AuditPage(TypedDict):
    """AuditPage is a page of events. Each of its events is the JSON of an Event. Without wait, `next` is "" when the log has no more yet: the position of the last event then tells where to continue later."""
    events: list[Event]
    """the events of this page"""
    next: str
    """the field after of the next request; without wait, "" when the log has no more events yet"""
    last_seq: NotRequired[int]
    """the last commit that was searched. The last page in the order of the log has it, once the log has a retention boundary. A follower continues after it, so that pruning of events that it has skipped does not concern it"""
    names: NotRequired[dict[str, str]]
    """the names of the records that the events are about, and of the functions, automations and webhooks that they name, by id. Deleted records have their last name"""
    titles: NotRequired[dict[str, str]]
    """come with `names`. They are those of the items and runs whose title differs from their name"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class AuditVerdict(TypedDict):
    """AuditVerdict is the result of the log verifier. While the check runs, it has only the counts."""
    id: str
    """the id of this verification"""
    status: Literal["running", "clean", "broken"]
    """whether the verification is running, or what it has found"""
    checked: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached"""
    first_seq: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached"""
    last_seq: int
    """The check goes from `first_seq` to `last_seq`, the end of the log at the time of the request. `checked` is the sequence that it has reached"""
    commits: int
    """how many commits were checked"""
    events: int
    """how many events were checked"""
    items: NotRequired[dict[str, int]]
    """`items`, `runs` (of schedules and calls) and `triggers` are counted by status"""
    runs: NotRequired[dict[str, int]]
    """`items`, `runs` (of schedules and calls) and `triggers` are counted by status"""
    triggers: NotRequired[dict[str, int]]
    """`items`, `runs` (of schedules and calls) and `triggers` are counted by status"""
    seal: NotRequired[str]
    """the log checksum of the request. A log that differs from it has a violation of H1"""
    properties: NotRequired[list[str]]
    """the codes of the properties that were checked"""
    compared: int
    """The node's state has as many parts as `sections` says. `compared` is how many of them were compared with a replay of the log"""
    sections: int
    """The node's state has as many parts as `sections` says. `compared` is how many of them were compared with a replay of the log"""
    violations: list[Violation]
    """the first `100` violations"""
    violation_count: int
    """how many violations there are in all"""
    around: NotRequired[Around]
    """the events near the first violation"""
    notes: NotRequired[list[str]]
    """sentences that say what was not verified, and why"""
    took_ms: int
    """how long it took, in milliseconds"""

class AuditedRecord(TypedDict):
    """AuditedRecord names a record that has events."""
    entity: str
    """the kind of the record, such as trigger"""
    id: str
    """the id, which audit.events takes"""
    name: str
    """the last name of the record"""
    deleted: bool
    """true if the record is deleted now"""

class AuditedRecords(TypedDict):
    """AuditedRecords is the response to audit.records."""
    records: list[AuditedRecord]
    """whole matches first, and then by name"""
    count: int
    """how many records match, which may be more than the limit"""

class Automation(TypedDict):
    """Automation is a named sequence of steps."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other automation has"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    steps: list[Step]
    """the steps in their order, from 1 to 100"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    note: NotRequired[str]
    """warnings, one to a line: required parameters that the data of a step is missing, and waiting runs that keep the old steps; only in the response to a change"""
    data_fields: NotRequired[list[Parameter]]
    """the fields of `data` that the steps read, such as `email` for `{{ data.email }}`; only in the responses of get, create and update"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class AutomationCreateRequest(TypedDict):
    """The request of `automation.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """a name that no other automation has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    steps: Sequence[StepInput | _Object]
    """the steps in their order, from 1 to 100"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""

class AutomationPage(TypedDict):
    """AutomationPage is one page of a list. `next` is "" on the last page."""
    records: list[Automation]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class AutomationUpdateRequest(TypedDict):
    """The request of `automation.update`."""
    id: _String
    """the id or the name of the automation"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """a name that no other automation has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    steps: NotRequired[Sequence[StepInput | _Object]]
    """the steps in their order, from 1 to 100"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

class Backfill(TypedDict):
    """Backfill is the progress of a schedule's last backfill."""
    count: int
    """how many due times get a run"""
    first: NotRequired[str]
    """the first due time"""
    last: NotRequired[str]
    """the last due time"""
    left_out: NotRequired[int]
    """counts the due times that get no run, since their work is done, may be done, is open or is waived"""
    note: NotRequired[str]
    """names the times that are left out or run again, and the runs that may have done missing times"""
    doubts: NotRequired[list[Doubt]]
    """say why times may have been done. It lists at most `1000`"""
    continued: NotRequired[int]
    """counts the times that continue after the finished steps of an earlier run"""
    started: int
    """how many runs it has started"""
    ended: int
    """how many of its runs have ended, including failed and canceled ones"""
    failed: int
    """how many of its runs have failed"""
    canceled: int
    """how many of its runs were canceled"""
    next: NotRequired[str]
    """the due time that runs next"""
    run: NotRequired[str]
    """the id of its newest run"""
    finished_date: NotRequired[str]
    """when it has ended. `reason` is set if that was before the last due time"""
    reason: NotRequired[str]
    """`finished_date` is when it has ended. `reason` is set if that was before the last due time"""
    skipped: NotRequired[int]
    """counts the times that needed no run at their turn. `count` includes them"""

class Backfilled(TypedDict):
    """Backfilled describes the due times of a backfill."""
    count: int
    """how many due times get a run"""
    first: NotRequired[str]
    """the first due time"""
    last: NotRequired[str]
    """the last due time"""
    left_out: NotRequired[int]
    """counts the due times that get no run, since their work is done, may be done, is open or is waived"""
    note: NotRequired[str]
    """names the times that are left out or run again, and the runs that may have done missing times"""
    doubts: NotRequired[list[Doubt]]
    """say why times may have been done. It lists at most `1000`"""
    continued: NotRequired[int]
    """counts the times that continue after the finished steps of an earlier run"""

class Backup(TypedDict):
    """Backup is the request of cluster.backup, and its response. The node sends the stream to the subject `to`, in chunks. It sends the next one when the caller has published an empty message on the reply subject of the last. The last message has no reply subject, and is JSON with id, settings, closed, has_files and error. A node on an external NATS also accepts an empty `to`, since only responses pass between accounts. `to` of the response is then the subject at which the caller requests each chunk. Each request is a random key of 32 bytes. Its response is a nonce of 12 bytes, and the chunk encrypted with AES-GCM. The last response has the header Belfry-Backup-End, and that JSON in plain."""
    stream: str
    """`events`, `output` or `files`"""
    to: str
    """the subject that gets the chunks; it begins with _INBOX. On an external NATS it may be empty: request each chunk at `to` of the response"""

class Calendar(TypedDict):
    """Calendar names the days on which schedules do not run."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other calendar has"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    closed: list[str]
    """the closed weekdays, `mon` to `sun`"""
    dates: list[str]
    """the closed dates, such as `2026-12-25`"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    note: NotRequired[str]
    """a warning that the last date is near or has passed"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class CalendarCreateRequest(TypedDict):
    """The request of `calendar.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """a name that no other calendar has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    closed: NotRequired[Sequence[_String] | None]
    """the closed weekdays, `mon` to `sun`"""
    dates: NotRequired[Sequence[_String] | None]
    """the closed dates, such as `2026-12-25`"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""

class CalendarPage(TypedDict):
    """CalendarPage is one page of a list. `next` is "" on the last page."""
    records: list[Calendar]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class CalendarUpdateRequest(TypedDict):
    """The request of `calendar.update`."""
    id: _String
    """the id or the name of the calendar"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """a name that no other calendar has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    closed: NotRequired[Sequence[_String] | None]
    """the closed weekdays, `mon` to `sun`"""
    dates: NotRequired[Sequence[_String] | None]
    """the closed dates, such as `2026-12-25`"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

class CallFailure(TypedDict):
    """CallFailure is a call that has failed or was canceled."""
    index: int
    """the position among the calls of the step, from 0"""
    type: str
    """the type of its error"""
    message: str
    """the message of its error"""

class Called(TypedDict):
    """Called counts the runs that the steps of a run have started."""
    runs: int
    """how many runs it has called"""
    failed: int
    """how many of them have failed"""

class CalledBy(TypedDict):
    """CalledBy names the step that has started a run."""
    run: str
    """the id of the calling run"""
    step: str
    """the name of the calling step"""
    index: int
    """the position among the calls of that step, from 0"""
    depth: int
    """1 if the calling run has no caller itself, and one more for each further level"""

class CancelOn(TypedDict):
    """CancelOn describes messages that cancel the items of a key."""
    subject: str | list[str]
    """the subjects of the messages that cancel"""
    when: NotRequired[str]
    """a condition over event and subject; default: each message cancels"""
    key: NotRequired[str]
    """the key to cancel, with {{ expressions }}; default: the rule's key"""
    holds: NotRequired[str]
    """the suppression window: how long a cancel that finds no item drops new items with its key; default: `1m`"""

class CancelOnInput(TypedDict):
    """CancelOnInput describes messages that cancel the items of a key."""
    subject: _String | Sequence[_String]
    """the subjects of the messages that cancel"""
    when: NotRequired[_String | None]
    """a condition over event and subject; default: each message cancels"""
    key: NotRequired[_String | None]
    """the key to cancel, with {{ expressions }}; default: the rule's key"""
    holds: NotRequired[_Duration | None]
    """the suppression window: how long a cancel that finds no item drops new items with its key; default: `1m`"""

class CanceledMany(TypedDict):
    """CanceledMany counts the items or runs that were selected and canceled. If some are left, send the request again."""
    matched: int
    """how many the filters selected"""
    canceled: int
    """how many of them were canceled"""
    left: NotRequired[int]
    """how many unfinished runs match the filter of item.cancel_many and continue, as they are Processing or have no item"""

class ChangedTriggers(TypedDict):
    """ChangedTriggers is the response of a bulk change of schedules. If some are left and there is no refusal, send the request again with the same request id."""
    matched: int
    """how many schedules the filters selected"""
    changed: int
    """how many of them were paused, resumed or deleted"""
    refusal: NotRequired[Error]
    """says why Belfry has refused the first schedule that it could not change"""

class ClusterSettings(TypedDict):
    """ClusterSettings is the response of cluster.settings. It describes a member whose settings most members share."""
    node: str
    """the name of that member"""
    data_dir: str
    """the absolute path of its data directory"""
    flags: list[NodeFlag]
    """the flags that it was started with; none if a program embeds it"""

class ClusterStatus(TypedDict):
    """ClusterStatus is the response of cluster.status."""
    node: NotRequired[str]
    """the name of the node that responds"""
    partial: NotRequired[bool]
    """true if the event stream did not respond, or that the node is starting. The response then shows only this node's own state, which may be old"""
    problems: NotRequired[list[str]]
    """sentences that say what is wrong and what to do, the worst first. They are absent when all is well"""
    problem_kinds: NotRequired[list[str]]
    """names each kind among the problems once, such as disk_low. The metric belfry_problem has the same names"""
    notes: NotRequired[list[str]]
    """sentences that say what the cluster is doing, such as which nodes are joining, or give advice, such as on a slow disk. The cluster works meanwhile"""
    leader: str
    """the name of the node that leads"""
    nodes: list[NodeStatus]
    """the members of the cluster"""
    removed: NotRequired[list[str]]
    """the names of removed nodes. No other node may use them again"""
    closed: NotRequired[bool]
    """authentication is on"""
    insecure: NotRequired[bool]
    """other machines reach the node without authentication"""
    external_nats: NotRequired[bool]
    """true if the nodes use an external NATS"""
    executors: list[ExecStatus]
    """the executors that the leader knows"""
    more_executors: NotRequired[int]
    """counts the executors that are left out of `executors`, as the response would be too long"""
    stream: StreamStatus
    """the state of the event stream"""
    history: NotRequired[HistoryStatus]
    """the size and the retention of history"""
    items: dict[str, int]
    """how many items have each status"""
    limits: Limits
    """the main size limits"""
    hold: NotRequired[Hold]
    """set in recovery mode, which lasts from a restore until cluster.resume"""
    drained: NotRequired[bool]
    """true if the whole cluster starts no runs: see cluster.drain"""
    last_backup: NotRequired[str]
    """when the last backup was made; absent if there was none"""
    without_token: NotRequired[list[Tokenless]]
    """the clients that have connected without a token lately. Enabling authentication locks them out"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class ColdStart(TypedDict):
    """ColdStart says that a new worker had to load the function for the last attempt."""
    reason: str
    """why no warm worker could serve the attempt, such as `first`"""
    load_ms: int
    """how long it took to start the worker and run the top level of the code, in milliseconds; this is before `execute` starts"""
    words: str
    """the reason and its remedy, for people"""

class Counted(TypedDict):
    """Counted is the response of a count, which takes the request of its list. It ignores the limit. Without the filter "where" it also ignores the cursor."""
    count: int
    """how many records match"""
    next: NotRequired[str]
    """set if a count with the filter "where" has not reached the end. Send it as the cursor, and add up. The Go client does that itself"""
    searched: NotRequired[int]
    """how many records a count with the filter "where" has looked at"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class DeleteInput(TypedDict):
    """DeleteInput names the record to delete."""
    id: NotRequired[_String | None]
    """the id of the record"""
    if_revision: NotRequired[int | None]
    """refuses the request if the record has changed since this revision"""

class Deleted(TypedDict):
    """Deleted is the response of every delete."""
    id: str
    """the id of the record"""
    deleted: bool
    """true if it was deleted"""
    note: NotRequired[str]
    """warnings, one in each line, such as of code that calls a deleted function"""

class DeployChangeInput(TypedDict):
    """DeployChangeInput changes one record. It has one of `create`, `update` and `prune`, which all need an id."""
    kind: _String
    """the kind of the record, such as trigger"""
    create: NotRequired[CalendarCreateRequest | _Object | AutomationCreateRequest | _Object | LimitCreateRequest | _Object | RuleCreateRequest | _Object | TriggerCreateRequest | _Object | None]
    """the request of that operation, with `id`, and without `dry_run` and `assume`"""
    update: NotRequired[CalendarUpdateRequest | _Object | AutomationUpdateRequest | _Object | LimitUpdateRequest | _Object | RuleUpdateRequest | _Object | TriggerUpdateRequest | _Object | None]
    """the request of that operation, with `id`, and without `dry_run` and `assume`"""
    prune: NotRequired[DeleteInput | _Object | None]
    """deletes the record, unless unfinished work or another record needs it"""
    pause: NotRequired[bool | None]
    """follows the update of a schedule with a pause that has no end"""

class DeployResult(TypedDict):
    """DeployResult is the outcome of one change."""
    record: NotRequired[Any]
    """the record after a create or an update"""
    stays: NotRequired[str]
    """says why a record cannot be pruned yet"""
    error: NotRequired[Error]
    """why the change would be refused; only in a dry run"""

class Deployed(TypedDict):
    """Deployed is the response of project.deploy."""
    results: list[DeployResult]
    """one for each change"""
    impacts: NotRequired[list[Impact]]
    """what the deploy does to live work"""

class Doubt(TypedDict):
    """Doubt says why work may have been done, wholly or in part, although it has no success."""
    time: NotRequired[str]
    """the due time; absent for other work, and if `run` may stand for any time"""
    run: NotRequired[str]
    """the run to check; absent if Belfry has no record of one"""
    reason: str
    """a few words for people"""

class Drain(TypedDict):
    """Drain keeps new runs from a node, an executor or the whole cluster."""
    name: NotRequired[str]
    """the node or the executor; absent for the whole cluster"""
    since: str
    """when the drain began"""
    running: int
    """counts the attempts there whose results are not stored yet"""
    runs: NotRequired[list[str]]
    """has the ids of the five oldest of them"""
    lost: NotRequired[int]
    """counts the attempts that were lost with their executor during the drain. Their code may still be running"""
    lost_runs: NotRequired[list[str]]
    """has the ids of the last five of them"""

class Drains(TypedDict):
    """Drains is the response of cluster.drain and cluster.drains."""
    drains: list[Drain]
    """all that have not been undone, sorted by name"""
    unchanged: NotRequired[bool]
    """true if cluster.drain has found the drain as requested: it had begun already, or there was none to undo"""

class Effect(TypedDict):
    """Effect is one thing that a rule did with a message."""
    rule: str
    """the id of the rule"""
    did: Literal["created", "kept", "replaced", "canceled", "stopping", "remembered", "nothing", "withheld", "failed", "signaled", "no_run"]
    """what the rule did"""
    key: NotRequired[str]
    """the idempotency key"""
    item: NotRequired[str]
    """the id of the item"""
    run_date_time: NotRequired[str]
    """the due time of the item"""
    error: NotRequired[str]
    """why the rule failed"""
    until: NotRequired[str]
    """the end of the suppression window"""
    times: NotRequired[int]
    """set if one failure stands for several events, whose items had no room in the commit"""
    warning: NotRequired[str]
    """names both functions if the rule has kept or replaced a job of another one. In release 0.7.0, it names the fields that a rule has passed on with *** in place of a secret"""

class Erasure(TypedDict):
    """Erasure is how far an erasure has come."""
    seq: int
    """the commit of its request"""
    cut_at: NotRequired[str]
    """when history will be pruned. It is absent afterwards"""
    done: list[str]
    """`done` and `pending` name the members whose files no longer have the erased history, and the others"""
    pending: list[str]
    """`done` and `pending` name the members whose files no longer have the erased history, and the others"""
    unchecked: NotRequired[bool]
    """true if the streams are on an external NATS. Belfry purges them, but cannot see the files of its servers"""

class Error(TypedDict):
    """Error says what is wrong, and what to do."""
    code: Literal["invalid", "invalid_cron", "invalid_time", "invalid_code", "unknown_user", "unauthorized", "forbidden", "not_found", "already_exists", "ambiguous", "conflict", "in_use", "illegal_transition", "too_large", "upgrade_pending", "packages_unavailable", "resolving", "unavailable", "timeout", "internal"]
    """the kind of the error, on which programs can rely"""
    message: str
    """what is wrong and what to do, for people; its wording may change"""
    field: NotRequired[str]
    """the path of the wrong field, such as retry.backoff or items.3.name; "" if the error concerns no field"""
    line: NotRequired[int]
    """the line of an error in code, from 1; absent if unknown"""
    file: NotRequired[str]
    """the file with that line, if it is one of the function's files"""

class Event(TypedDict):
    """Event is an event as callers get it. The events of a page, of a follower and of GET /api/events are its JSON."""
    id: str
    """the id of the event"""
    type: str
    """what happened, such as belfry.item.completed"""
    entity: str
    """the kind of the record, such as item"""
    subject: str
    """the id of the record"""
    time: str
    """when it happened"""
    revision: int
    """the revision of the record after the event"""
    actor: str
    """the id of the user who caused it; belfry for Belfry itself"""
    cause: str
    """the id of the request"""
    data: dict[str, Any]
    """the payload, whose fields depend on the type"""
    seq: int
    """the sequence of the commit. All events of a commit have the same"""
    place: str
    """the exact position of the event in the log, such as 4711.00002. The field after of audit.events takes it"""
    function: NotRequired[str]
    """of an outcome: the current name of the function; absent for an automation"""
    functionid: NotRequired[str]
    """of an outcome: the id of the function"""
    key: NotRequired[str]
    """of an outcome: the key as it was given, without a number such as ~2; a rerun has its original's"""
    trigger: NotRequired[str]
    """of an outcome: the id of the schedule, also for a rerun"""
    triggerkey: NotRequired[str]
    """of an outcome: the key of the schedule, unless that was deleted"""
    calledby: NotRequired[str]
    """of an outcome: the id of the run whose step has called the function"""
    specversion: NotRequired[str]
    """the version of CloudEvents"""
    datacontenttype: NotRequired[str]
    """`application/json`"""
    source: NotRequired[str]
    """`/belfry/` and the name of the node"""
    partition: NotRequired[int]
    """a number from 0 to 63 that follows from the record's id, or -1; it has no effect"""
    prev: NotRequired[int]
    """the sequence of the commit with the record's previous event; 0 for its first one"""
    former: NotRequired[int]
    """in place of `prev`, if the record was created again or restated"""
    causeindex: NotRequired[int]
    """tells the parts of a bulk request apart"""
    causedigest: NotRequired[str]
    """a hash of the request"""

class ExecStatus(TypedDict):
    """ExecStatus is one executor."""
    name: str
    """the name of the executor"""
    pool: str
    """the pool whose functions it runs; with an application, its pools, separated by commas"""
    slots: int
    """how many runs it executes at once"""
    busy: int
    """how many of its slots are in use"""
    alive: bool
    """true while it sends heartbeats"""
    python: str
    """the version of its `python`"""
    drained: NotRequired[bool]
    """true if it gets no new runs: see cluster.drain"""
    app: NotRequired[str]
    """the application whose tasks it runs, in place of stored code"""
    tasks: NotRequired[int]
    """how many tasks that application has"""
    async_runs: NotRequired[int]
    """how many runs with runs_per_worker it executes now. They use no slots"""
    reload_failed: NotRequired[bool]
    """true if its last reload has failed, so it still has its earlier code and variables"""
    stopping: NotRequired[bool]
    """true if it has been told to stop, and only finishes its runs"""
    release: NotRequired[AppRelease]
    """the code that an executor with an application has loaded. It is absent while its tasks are unknown"""

class Executor(TypedDict):
    """Executor is an executor with its runs. Of a silent one, the node may know only the name."""
    name: str
    """the name of the executor"""
    pool: str
    """the pool whose functions it runs; with an application, its pools, separated by commas"""
    slots: int
    """how many runs it executes at once"""
    busy: int
    """how many of its slots are in use"""
    alive: bool
    """true while it sends heartbeats"""
    python: str
    """the version of its `python`"""
    drained: NotRequired[bool]
    """true if it gets no new runs: see cluster.drain"""
    app: NotRequired[str]
    """the application whose tasks it runs, in place of stored code"""
    tasks: NotRequired[int]
    """how many tasks that application has"""
    async_runs: NotRequired[int]
    """how many runs with runs_per_worker it executes now. They use no slots"""
    reload_failed: NotRequired[bool]
    """true if its last reload has failed, so it still has its earlier code and variables"""
    stopping: NotRequired[bool]
    """true if it has been told to stop, and only finishes its runs"""
    release: NotRequired[AppRelease]
    """the code that an executor with an application has loaded. It is absent while its tasks are unknown"""
    silent_ms: NotRequired[int]
    """for how many milliseconds it has sent no heartbeat. It is absent while heartbeats arrive"""
    starting: NotRequired[int]
    """counts its claims whose code had not begun at its last heartbeat, such as prefetched ones"""
    runs: list[ExecutorRun]
    """those whose code it runs, the longest first. Of a silent executor, they are all its claims"""
    more_runs: NotRequired[int]
    """counts those that are left out"""

_ExecutorRunKeywords = TypedDict("_ExecutorRunKeywords", {"async": NotRequired[bool]})

class ExecutorRun(_ExecutorRunKeywords):
    """ExecutorRun is a run in progress on an executor."""
    id: str
    """the id of the run"""
    name: str
    """its stored name"""
    title: str
    """its name for people"""
    function: Ref
    """the function that it runs"""
    attempt: int
    """the number of the attempt"""
    since: str
    """when the executor got this attempt. After a wait in a step, that is when the run continued"""
    before_reload: NotRequired[bool]
    """true if it began before the executor loaded its present release, so it still runs the earlier code. The two times come from the clocks of the leader and of the executor"""
    may_hang: NotRequired[bool]
    """true if it has run for 5 minutes, and twice as long as slowest_ms. Without an earlier run and without a timeout, that takes an hour"""
    slowest_ms: NotRequired[int]
    """how long the slowest of the function's last 100 completed runs took. Only a run that may hang has it"""
    progress: NotRequired[Progress]
    """the last progress that its code has reported"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class Executors(TypedDict):
    """Executors is the response of cluster.executors."""
    executors: list[Executor]
    """those that send heartbeats, and the silent ones that still have runs, by name. A request with a name also gets an executor without runs that has lately fallen silent"""
    more: NotRequired[int]
    """counts the executors that are left out, as the response would be too long"""

class FailedRule(TypedDict):
    """FailedRule is a rule that could not act on a message."""
    rule: Ref
    """the rule"""
    count: int
    """how often it has failed since its creation"""
    last: str
    """when it last failed"""
    error: str
    """why it last failed"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class Failure(TypedDict):
    """Failure stands for all runs of one function that failed with the same error at the same place, and need attention. The filter failure of run.list selects them by the id of any of them."""
    id: str
    """stands for the function, its error and the place. It stays the same when more runs fail, and after run.resolve"""
    run: str
    """the id of the last run that failed"""
    name: str
    """the name of all these runs, or of the function if they have several"""
    title: NotRequired[str]
    """the title of `run`, or the name of the function if several runs of it have no name in common"""
    function: NotRequired[Ref]
    """the function of the runs"""
    automation: NotRequired[Ref]
    """the automation of the runs, in place of `function`"""
    error: RunError
    """the error of `run`, without the traceback"""
    count: int
    """how many runs have failed in this way"""
    first: str
    """when the first of these runs was created"""
    last: str
    """when `run` failed"""
    place: NotRequired[str]
    """where `run` failed in the function's own code, such as "lib/crm.py, line 7, in fetch"
    """
    messages: NotRequired[list[FailureMessage]]
    """the different messages of these runs, the newest first: at most `5`. They are absent if all runs have the same message"""
    other_runs: NotRequired[int]
    """how many runs have a message that `messages` leaves out"""
    has_steps: NotRequired[bool]
    """true if these runs may have finished steps, which a rerun runs again unless it has `keep_steps`"""
    rerunning: NotRequired[int]
    """how many of these runs have a rerun that is queued or in progress"""
    chord: NotRequired[Literal["waits", "lost"]]
    """set if `run` stands for a failed chord, so that its own rerun does not help"""
    triggers: list[Ref]
    """the schedules whose runs failed: at most `10`"""
    resolved_by: NotRequired[str]
    """`resolved_by` and `resolved_date` are set if the failure has come back after a user resolved it"""
    resolved_date: NotRequired[str]
    """`resolved_by` and `resolved_date` are set if the failure has come back after a user resolved it"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class FailureMessage(TypedDict):
    """FailureMessage stands for the runs of a failure that have exactly the same message."""
    message: str
    """the message of the error, shortened"""
    count: int
    """how many runs have it"""
    run: str
    """the id of the newest of them"""

class FailuresView(TypedDict):
    """FailuresView lists failures, and other work that needs attention."""
    failures: list[Failure]
    """the unresolved failures, the latest first"""
    more: int
    """how many failures are left out"""
    since: str
    """the start of the period"""
    resolved: list[ResolvedFailure]
    """the failures that a user has resolved and that did not come back, the latest first"""
    rules: NotRequired[list[FailedRule]]
    """the rules that have failed on a message in this period, and since their last change"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""
    attention: list[Attention]
    """the work that is not being done. `more_attention` counts the entries beyond the limit"""
    more_attention: NotRequired[int]
    """`attention` is the work that is not being done. `more_attention` counts the entries beyond the limit"""
    attention_incomplete: NotRequired[bool]
    """true if the backlog was too large to examine each run: entries may be missing, and counts inexact"""
    unanswered: NotRequired[list[str]]
    """names the nodes whose refused deliveries and dropped messages are missing in `attention`"""

class FanOut(TypedDict):
    """FanOut describes a large `call_each`. Belfry stores each of its calls as a numbered row of the run."""
    first: int
    """the number of the first row"""
    calls: int
    """the number of calls"""

class FilePart(TypedDict):
    """FilePart is the response of run.read_file."""
    file: RunFile
    """describes the whole file"""
    data: str
    """up to 512 KiB from the offset on, in base64"""
    more: bool
    """further bytes follow: add the length of data to the offset, and ask again"""

class Function(TypedDict):
    """Function is a named container of Python code."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other function has"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    code: str
    """Python code that defines `execute(current_user, **kwargs)`, at most 256 KiB; a create needs this or `task`"""
    version: int
    """the version of the code, files and lock, or of `task`, from 1"""
    timeout: str
    """how long each attempt may take; at most `7d`. A task may have `0s` for no limit, which is its default"""
    memory_limit: str
    """the most resident memory of each process of a run; at least `16MiB`. A task may have `0B` for no limit, which is its default"""
    retry: Retry
    """how failed attempts are retried"""
    on_executor_loss: Literal["retry", "fail"]
    """whether a run is retried or fails when its executor is lost"""
    pool: str
    """the pool of executors that may run it"""
    isolation: Literal["warm", "fresh", "shared"]
    """`warm` reuses a process for one version and user, `shared` also across users and shared functions, and `fresh` never reuses one"""
    sandbox: Literal["none", "process", "restricted", "isolated", ""]
    """the lowest sandbox level that it accepts; `""` for the executor's default"""
    cpu_limit: str
    """the most processor time of a run; `0s` for no limit"""
    process_limit: int
    """the most processes and threads of a run"""
    file_limit: int
    """the most open files of each process"""
    file_size_limit: str
    """the largest file that a run may write; `0B` for no limit"""
    output_limit: str
    """how much Belfry keeps of the beginning of a long output, from `1KiB` to `1MiB`"""
    env: list[str]
    """the secrets and variables that the code gets, stored or in files of the executor: `NAME`, `NAME?` if it is optional, or a pattern such as `SHOP_*`"""
    slots: NotRequired[int]
    """the most runs at once on each executor with automatic slots, up to 1,000; multiplied by `runs_per_worker`; absent or 0 for the executor's base slots"""
    keep_worker: NotRequired[bool]
    """`true` keeps a worker after exceptions, and undoes nothing between runs; not with the isolation `fresh`; absent if `false`"""
    runs_per_worker: NotRequired[int]
    """how many runs of an `async def` share one worker, up to 10,000; it implies `keep_worker`; absent or 0 for one run at a time"""
    kill_after: NotRequired[str]
    """how long the code may take to end after the exception of a timeout or a cancel, before it is killed; from `100ms` to `1h`; absent or `0s` for one second"""
    retry_on: NotRequired[list[str]]
    """the only exception classes that are retried, with their subclasses; absent or empty for all"""
    no_retry_on: NotRequired[list[str]]
    """the exception classes that are never retried, with their subclasses; it wins over `retry_on`"""
    on_failure: NotRequired[Ref]
    """the function that runs once after a run has failed, with that run's data; absent for none"""
    confidential: NotRequired[list[str]]
    """the names of the arguments that are treated like secrets; absent for none"""
    files: NotRequired[dict[str, str]]
    """modules and data beside the code, as an object from path to content; absent if empty, and in lists"""
    lock: NotRequired[str]
    """the packages that the code needs, as a requirements file with hashes; absent if empty, and in lists"""
    task: NotRequired[Task]
    """the task of an application that it runs, in place of `code`; absent for stored code"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    note: NotRequired[str]
    """warnings, one to a line: names in `env` without a value, an API key in the code, modules that the pool's Python is missing, clocks and random numbers outside of steps, and waiting runs that keep the old code; only in the response to a change"""
    secret_note: NotRequired[str]
    """the lines of `note` whose problems `secret.check` reports too"""
    parameters: NotRequired[list[Parameter]]
    """the parameters of `execute` or of the task, each with `name` and `required`; absent if it has none, or is decorated or imported"""
    data_fields: NotRequired[list[Parameter]]
    """the parameters of `execute`, also under a decorator, and the keys that it reads from `**kwargs`"""
    built_in: NotRequired[bool]
    """`true` for a task that Celery or Belfry adds to each application, such as `celery.chord_unlock`"""
    advice: NotRequired[str]
    """suggests `keep_worker` or the isolation `shared` if cold starts dominate its time; only in `function.get`"""
    paused: NotRequired[FunctionPaused]
    """set while the function is paused"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class FunctionCaller(TypedDict):
    """FunctionCaller is a function whose code may call or schedule another function, or an automation."""
    function: Ref
    """the caller"""
    target: str
    """the id of the function or the automation that it uses"""
    in_code: bool
    """true if its newest code has the target's name or id as a string"""
    in_unfinished_runs: bool
    """true if the code of its unfinished runs has that string"""
    last_call: NotRequired[str]
    """when it last called or scheduled one of the target's recent runs"""
    on_failure: NotRequired[bool]
    """true if the target is its failure handler"""

class FunctionCallers(TypedDict):
    """FunctionCallers is the response of function.callers."""
    callers: list[FunctionCaller]
    """at most 1,000"""
    more: NotRequired[int]
    """how many further callers are left out"""

class FunctionPage(TypedDict):
    """FunctionPage is one page of a list. `next` is "" on the last page."""
    records: list[Function]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class FunctionParameters(TypedDict):
    """FunctionParameters is the response of function.parameters."""
    parameters: list[Parameter]
    """the parameters that the code takes"""

class FunctionPaused(TypedDict):
    """FunctionPaused is the pause of a function."""
    since: str
    """when the pause began"""
    by: str
    """the id of the user who last paused it"""
    reason: NotRequired[str]
    """why it was paused"""

class FunctionTemplate(TypedDict):
    """FunctionTemplate is the template of a function that sends notifications, or runs jobs in another service. All its fields except `test` are those of function.create."""
    name: str
    """the name of the template"""
    description: str
    """what it does"""
    code: str
    """its Python code"""
    env: list[str]
    """the variables that the code gets: NAME, NAME? if it is optional, or PREFIX*"""
    retry: RetryInput
    """how it retries failed attempts"""
    test: NotRequired[dict[str, Any]]
    """the data of a run that sends a test notification; absent for a service"""
    runs_per_worker: NotRequired[int]
    """how many runs share a worker; absent for one run at a time"""
    isolation: NotRequired[str]
    """which runs may share a worker; absent for the default"""

class FunctionTemplates(TypedDict):
    """FunctionTemplates is the response of function.templates."""
    templates: list[FunctionTemplate]
    """all templates"""

class FunctionVersion(TypedDict):
    """FunctionVersion is a version of a function's code, files and lock."""
    version: int
    """the number of the version, from 1"""
    code: str
    """the Python code"""
    modified_date: str
    """when it was saved"""
    modified_by: str
    """the id of the user who saved it"""
    files: NotRequired[dict[str, str]]
    """modules and data beside the code, by path"""
    lock: NotRequired[str]
    """the packages that it needs"""
    task: NotRequired[Task]
    """the task of an application, in place of code"""

class FunctionVersions(TypedDict):
    """FunctionVersions is the response of function.versions, oldest first. A page has at most `524288` bytes. `next` is "" on the last page."""
    versions: list[FunctionVersion]
    """the versions of this page, oldest first"""
    next: NotRequired[str]
    """the cursor of the next page; absent on the last page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class GroupUse(TypedDict):
    """GroupUse is what the runs of a group do now."""
    group: NotRequired[str]
    """the name of the group; "" for the runs without the value"""
    running: int
    """how many of its runs are in progress"""
    waiting: int
    """how many of its due runs have not started"""
    held: NotRequired[Held]
    """why they are blocked"""

class HealthRow(TypedDict):
    """HealthRow sums up the runs of one function."""
    function: Ref
    """the function"""
    current: HealthSum
    """the runs that ended in the period"""
    previous: NotRequired[HealthSum]
    """those of the period before; absent without previous_since"""

class HealthSum(TypedDict):
    """HealthSum sums up the runs that run.stats counts."""
    runs: int
    """how many runs completed or failed"""
    failed: int
    """how many of them failed"""
    median_ms: int
    """the median duration, in milliseconds; 0 if no code ran"""
    p95_ms: int
    """fewer than 5 % of the runs took longer; 0 if no code ran"""

class HealthView(TypedDict):
    """HealthView compares the runs of each function in a period with those in the period of the same length before it."""
    since: str
    """the start of the period"""
    until: str
    """when Belfry responded"""
    previous_since: NotRequired[str]
    """the start of the period before. It is absent if pruning has removed a part of that period"""
    functions: list[HealthRow]
    """those with runs in either period, by id: at most `1000`"""
    next: NotRequired[str]
    """the cursor for more functions"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class Held(TypedDict):
    """Held says why a run that is due is blocked."""
    reason: str
    """what blocks the run"""
    limit: NotRequired[Ref]
    """the limit that blocks it"""
    group: NotRequired[str]
    """the run's group, unless a longer pause or snooze blocks all groups"""
    until: NotRequired[str]
    """when this reason ends, if that is known. Under a rate, another run may be the one that starts then"""
    error: NotRequired[str]
    """says why the packages cannot be installed, which secret cannot be decrypted, or which task is missing"""
    behind: NotRequired[str]
    """the id of the item or the run for which one_at_a_time or again: follow waits. If that has ended, its calls have not"""

class HistoryErasing(TypedDict):
    """HistoryErasing is the response of history.cut. The leader carries the erasure out by itself."""
    seq: int
    """the commit of the request. Compare it with history.erasure of cluster.status"""

class HistoryLimits(TypedDict):
    """HistoryLimits is the response of history.set: the retention, and what it prunes next."""
    keep: NotRequired[str]
    """how long history is kept; absent without a limit"""
    keep_bytes: NotRequired[str]
    """how much history is kept, before compression; absent without a limit"""
    since: str
    """when history begins now, and `bytes` is its size before compression"""
    bytes: int
    """`since` is when history begins now, and `bytes` is its size before compression"""
    next_cut: NotRequired[NextCut]
    """absent without limits, and until Belfry has set a further retention boundary"""
    unchanged: NotRequired[bool]
    """true if the limits of a `dry_run` are set already"""
    unlimited: NotRequired[bool]
    """true if Belfry has no limit so far, in the response to a `dry_run`"""
    held: NotRequired[bool]
    """true if Belfry is in recovery mode, so it prunes nothing before cluster.resume"""

class HistoryStatus(TypedDict):
    """HistoryStatus says how much history Belfry has."""
    first_seq: int
    """`first_seq` and `since` say where history begins. `first_seq` is 1 until history is first pruned"""
    since: str
    """`first_seq` and `since` say where history begins. `first_seq` is 1 until history is first pruned"""
    bytes: int
    """the size that counts against `keep_bytes`. `disk_bytes` is the size of the responding node's data directory"""
    disk_bytes: int
    """`bytes` is the size that counts against `keep_bytes`. `disk_bytes` is the size of the responding node's data directory"""
    file_bytes: NotRequired[int]
    """the size of the files of runs, and `file_bytes_max` their limit. Both are absent without files"""
    file_bytes_max: NotRequired[int]
    """`file_bytes` is the size of the files of runs, and `file_bytes_max` their limit. Both are absent without files"""
    keep: NotRequired[str]
    """how long history is kept; absent without a limit"""
    keep_bytes: NotRequired[str]
    """how much history is kept, before compression; absent without a limit"""
    limited_by: NotRequired[str]
    """the reason of the last pruning: keep, keep_bytes or erasure. It is absent before the first one"""
    disk_full: NotRequired[str]
    """when the responding node's disk will be full at last week's growth. It is absent if the limits prevent that, in the first six hours of a node, and with an external NATS"""
    erasure: NotRequired[Erasure]
    """the last erasure that was requested"""

class Hold(TypedDict):
    """Hold describes recovery mode, in which Belfry starts nothing."""
    since: str
    """when recovery mode began"""
    reason: str
    """where the data came from: backup, adopted or copy"""
    runs: int
    """how many items and runs are overdue"""
    triggers: int
    """how many schedules have overdue due times"""
    waiting: NotRequired[OverdueWaits]
    """describes those of `runs` whose wait is over, or whose call is overdue. It is absent if there are none"""
    backfills: NotRequired[OverdueBackfills]
    """describes the backfills that were in progress at the backup. It is absent if there are none"""

class Hook(TypedDict):
    """Hook is a `url` at which a vendor's requests become messages."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other webhook has"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    subject: str
    """the subject of its messages, or the beginning of that subject; required unless `vendor` gives a default"""
    subject_from: NotRequired[str]
    """the path of the rest of the subject: `body.a.b` or `header.NAME`"""
    id_from: NotRequired[str]
    """the path of the vendor's id, by which Belfry recognizes a duplicate; `body` compares the whole body"""
    signature: NotRequired[Literal["github", "stripe", "standard", "slack", "shopify", ""]]
    """the kind of signature to check; default: no check"""
    secret: NotRequired[str]
    """the name of the signing secret: a stored secret, or one in the `--secrets-file` of the nodes"""
    each: NotRequired[str]
    """the path of a list whose elements each become a message: `body` or `body.a.b`"""
    vendor: NotRequired[str]
    """sets the options that the request leaves out, and the response to deliveries: github, meta, msgraph, sendgrid, shopify, slack, stripe, svix or twilio"""
    headers: NotRequired[str]
    """the headers that rules read in `delivery.headers`, with commas between their names; never credentials"""
    body_fields: NotRequired[str]
    """the fields around a batch that rules read in `delivery.body`, with commas between their names"""
    sender: Ref
    """the user who got the URL, and as whom its messages are sent"""
    url: NotRequired[str]
    """the URL for the vendor; only in the first response to `hook.create` or `hook.renew`"""
    note: NotRequired[str]
    """warnings, one to a line; only in the response to a change"""
    secret_note: NotRequired[str]
    """the lines of `note` whose problems `secret.check` reports too"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class HookDeliveries(TypedDict):
    """HookDeliveries lists the last deliveries, the newest first. Only the leader's memory has them."""
    deliveries: list[HookDelivery]
    """the last `50` deliveries"""

class HookDelivery(TypedDict):
    """HookDelivery is one POST to a webhook, with its outcome."""
    time: str
    """when it arrived"""
    status: int
    """the HTTP status of the response"""
    subject: NotRequired[str]
    """the subject of its message"""
    matched: bool
    """true if a rule has acted, so that the message is stored"""
    repeated: NotRequired[bool]
    """true for a duplicate"""
    elements: NotRequired[int]
    """counts the elements of a batch. `matched` is then true if any has matched, and `repeated` if all of those are duplicates"""
    note: NotRequired[str]
    """warns that a webhook without each has received a list"""
    error: NotRequired[Error]
    """why it was refused"""
    effects: NotRequired[list[Effect]]
    """the first `5` things that rules did, and `names` the names of these rules, by id"""
    names: NotRequired[dict[str, str]]
    """`effects` are the first `5` things that rules did, and `names` the names of these rules, by id"""
    handshake: NotRequired[bool]
    """true if the vendor has only tested the URL"""

class HookPage(TypedDict):
    """HookPage is one page of a list. `next` is "" on the last page."""
    records: list[Hook]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class Identities(TypedDict):
    """Identities is the response of user.identity_list."""
    identities: list[Identity]
    """the identities, ordered by user"""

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
    """the id of the user"""
    identity: str
    """a hash of issuer and subject"""
    note: NotRequired[str]
    """says what is left to do"""

class Impact(TypedDict):
    """Impact is what a deploy does to live work."""
    id: str
    """the id of the record whose change causes it"""
    message: str
    """the effect, for people"""
    hazard: NotRequired[Literal["release_paused", "break_waiting"]]
    """set if the deploy needs this value in its field allow"""
    caller: NotRequired[str]
    """the id of the function whose stored code names the pruned record"""

class Item(TypedDict):
    """Item is a scheduled item: it asks for one run at one time."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    title: NotRequired[str]
    """its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """the state of the item. In an update, `Canceled` cancels it"""
    description: str
    """a description for people, at most 10,000 characters"""
    run_date_time: str
    """the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now"""
    function: NotRequired[Ref]
    """the function to run; give this or `automation`"""
    data: dict[str, Any]
    """the arguments of the function, at most 256 KiB"""
    priority: int
    """among the items that are due, those with the highest number run first"""
    retry: Retry | None
    """how failed attempts are retried; default: as the function says"""
    automation: NotRequired[Ref]
    """the automation to run, in place of `function`"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    key: NotRequired[str]
    """the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes"""
    pool: NotRequired[str]
    """the pool that runs it; absent for that of the function. Only for the task of an application"""
    scheduled_by: NotRequired[str]
    """the id of the run whose code created it"""
    count: NotRequired[int]
    """how many messages of the rule it stands for"""
    led_by: NotRequired[list[str]]
    """the ids of the rules that led to it; these rules do not match its events"""
    timeout: NotRequired[str]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    time_zone: NotRequired[str]
    """the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    rule: NotRequired[Ref]
    """the rule that created it"""
    trace: NotRequired[Trace]
    """its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes"""
    run: NotRequired[str]
    """the id of its run, once that has begun"""
    waiting: NotRequired[Wait]
    """the step in which its run waits"""
    held: NotRequired[Held]
    """why it is blocked although it is due: see rate limits"""
    progress: NotRequired[Progress]
    """how far the code has come: see progress"""
    started_date: NotRequired[str]
    """when its run started"""
    finished_date: NotRequired[str]
    """when it ended"""
    cold_start: NotRequired[ColdStart]
    """set if the last attempt needed a new worker: see cold starts"""
    result: NotRequired[Any]
    """what the function returned"""
    error: NotRequired[RunError]
    """why it failed"""
    task_aliases: NotRequired[list[str]]
    """the other names of its task, after a rename with was"""
    successor: NotRequired[str]
    """the first item to which its completed task has handed its work on, as by Celery's replace"""
    first_run: NotRequired[str]
    """the run whose work it continues as a successor"""
    latest_rerun: NotRequired[Rerun]
    """set if it has failed or was canceled, and its run has a rerun. Only item.get, lists and searches have it"""
    canceled_by: NotRequired[str]
    """the id of the user who canceled it"""
    cancel_reason: NotRequired[str]
    """why it was canceled"""
    about: NotRequired[str]
    """the first strings and numbers of its data, as a label; only in lists"""
    match: NotRequired[TextMatch]
    """where `item.search` has found its text"""
    data_from: NotRequired[str]
    """`rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists"""
    batch: NotRequired[str]
    """an opaque string that the items of one `item.create_many` share; only in lists"""
    note: NotRequired[str]
    """names the required parameters that `data` is missing; only in the response to a change"""
    warning: NotRequired[str]
    """names both functions if a job of another function had the key; only in the response to a create"""
    omitted: NotRequired[list[str]]
    """the fields that a [list with `brief`](../api.md#leave-out-large-contents) has left out or shortened"""
    result_excerpt: NotRequired[str]
    """the beginning of the result's JSON, if `omitted` names `result`"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class ItemCreateRequest(TypedDict):
    """The request of `item.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: NotRequired[_String]
    """a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    run_date_time: NotRequired[_Time | None]
    """the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now"""
    time_zone: NotRequired[_String | None]
    """the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset"""
    after: NotRequired[_String | None]
    """a duration from now, in place of `run_date_time`"""
    key: NotRequired[_String | None]
    """the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes"""
    again: NotRequired[Literal["refuse", "keep", "replace", "follow"] | _String | None]
    """what a create does while an unfinished item or run has its `key`: refuse it, keep the old one, replace it, or follow it if it has begun"""
    status: NotRequired[Literal["Queued", "Processing", "Completed", "Failed", "Canceled"] | _String | None]
    """the state of the item. In an update, `Canceled` cancels it"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run; give this or `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    data: NotRequired[_Object | None]
    """the arguments of the function, at most 256 KiB"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    priority: NotRequired[int | None]
    """among the items that are due, those with the highest number run first"""
    retry: NotRequired[RetryInput | _Object | None]
    """how failed attempts are retried; default: as the function says"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    pool: NotRequired[_String | None]
    """the pool that runs it; absent for that of the function. Only for the task of an application"""
    timeout: NotRequired[_Duration | None]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    trace: NotRequired[TraceInput | _Object | None]
    """its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes"""
    wait: NotRequired[_String | None]
    """how long the response to a create may wait for the end of the item, such as 30s"""
    project: NotRequired[_String]
    """limits the request to this project"""

class ItemMoveInput(TypedDict):
    """ItemMoveInput is the new time of items. Set one of the fields."""
    run_date_time: NotRequired[_String | None]
    """the new time of all selected items"""
    time_zone: NotRequired[_String | None]
    """the zone of a `run_date_time` without an offset, which the items then keep; default: each item's"""
    by: NotRequired[_String | None]
    """moves each item by a duration, such as 1h or -30m"""

class ItemPage(TypedDict):
    """ItemPage is one page of a list. `next` is "" on the last page."""
    records: list[Item]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class ItemResult(TypedDict):
    """ItemResult is one of create_many's results: a record or an error."""
    id: NotRequired[str]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: NotRequired[str]
    """a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function"""
    created_date: NotRequired[str]
    """when the record was created"""
    modified_date: NotRequired[str]
    """when the record was last changed"""
    created_by: NotRequired[str]
    """the id of the user who created it"""
    modified_by: NotRequired[str]
    """the id of the user who last changed it"""
    revision: NotRequired[int]
    """1 after the create, then one more with each event of the record"""
    seq: NotRequired[int]
    """the sequence of the commit with the record's last event"""
    title: NotRequired[str]
    """its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change"""
    status: NotRequired[Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]]
    """the state of the item. In an update, `Canceled` cancels it"""
    description: NotRequired[str]
    """a description for people, at most 10,000 characters"""
    run_date_time: NotRequired[str]
    """the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now"""
    function: NotRequired[Ref]
    """the function to run; give this or `automation`"""
    data: NotRequired[dict[str, Any]]
    """the arguments of the function, at most 256 KiB"""
    priority: NotRequired[int]
    """among the items that are due, those with the highest number run first"""
    retry: NotRequired[Retry | None]
    """how failed attempts are retried; default: as the function says"""
    automation: NotRequired[Ref]
    """the automation to run, in place of `function`"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    key: NotRequired[str]
    """the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes"""
    pool: NotRequired[str]
    """the pool that runs it; absent for that of the function. Only for the task of an application"""
    scheduled_by: NotRequired[str]
    """the id of the run whose code created it"""
    count: NotRequired[int]
    """how many messages of the rule it stands for"""
    led_by: NotRequired[list[str]]
    """the ids of the rules that led to it; these rules do not match its events"""
    timeout: NotRequired[str]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    time_zone: NotRequired[str]
    """the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset"""
    running_user: NotRequired[Ref]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    rule: NotRequired[Ref]
    """the rule that created it"""
    trace: NotRequired[Trace]
    """its W3C trace context. In a create, it replaces the headers `traceparent` and `tracestate`. It never changes"""
    run: NotRequired[str]
    """the id of its run, once that has begun"""
    waiting: NotRequired[Wait]
    """the step in which its run waits"""
    held: NotRequired[Held]
    """why it is blocked although it is due: see rate limits"""
    progress: NotRequired[Progress]
    """how far the code has come: see progress"""
    started_date: NotRequired[str]
    """when its run started"""
    finished_date: NotRequired[str]
    """when it ended"""
    cold_start: NotRequired[ColdStart]
    """set if the last attempt needed a new worker: see cold starts"""
    result: NotRequired[Any]
    """what the function returned"""
    error: NotRequired[Any]
    task_aliases: NotRequired[list[str]]
    """the other names of its task, after a rename with was"""
    successor: NotRequired[str]
    """the first item to which its completed task has handed its work on, as by Celery's replace"""
    first_run: NotRequired[str]
    """the run whose work it continues as a successor"""
    latest_rerun: NotRequired[Rerun]
    """set if it has failed or was canceled, and its run has a rerun. Only item.get, lists and searches have it"""
    canceled_by: NotRequired[str]
    """the id of the user who canceled it"""
    cancel_reason: NotRequired[str]
    """why it was canceled"""
    about: NotRequired[str]
    """the first strings and numbers of its data, as a label; only in lists"""
    match: NotRequired[TextMatch]
    """where `item.search` has found its text"""
    data_from: NotRequired[str]
    """`rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists"""
    batch: NotRequired[str]
    """an opaque string that the items of one `item.create_many` share; only in lists"""
    note: NotRequired[str]
    """names the required parameters that `data` is missing; only in the response to a change"""
    warning: NotRequired[str]
    """names both functions if a job of another function had the key; only in the response to a create"""
    omitted: NotRequired[list[str]]
    """the fields that a [list with `brief`](../api.md#leave-out-large-contents) has left out or shortened"""
    result_excerpt: NotRequired[str]
    """the beginning of the result's JSON, if `omitted` names `result`"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class ItemResults(TypedDict):
    """ItemResults is the response of create_many, in the order of the request."""
    results: list[ItemResult]
    """the item or an error, for each item of the request"""
    partial: NotRequired[bool]
    """true if the records are shortened, as whole ones would be too long for one response. They omit data, result and error. If that is not enough, they have only id, revision, seq and status. item.get returns the whole record"""
    existing: NotRequired[list[int]]
    """the indexes, from 0, of items that existed before with the same id or key"""

class JobFailure(TypedDict):
    """JobFailure is the failure for which a failure handler runs. It is a copy, since the failed job may be pruned while its handler waits. Reruns of the handler share it, so it never changes."""
    run: str
    """the id of the failed run"""
    function: str
    """the name of its function"""
    attempts: int
    """how many attempts it has had"""
    key: NotRequired[str]
    """its idempotency key"""
    error: RunError
    """the error of its last attempt"""
    first_scheduled_for: str
    """when its work was first due"""
    work_id: NotRequired[str]
    """its valstorm.run.work_id"""
    doubt: NotRequired[str]
    """why its work may have been done; absent after ordinary exceptions"""
    title: NotRequired[str]
    """its name for people"""

class LastRun(TypedDict):
    """LastRun is a schedule's newest run."""
    id: str
    """the id of the run"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """the state of the run"""
    scheduled_for: str
    """its due time"""

_LedgerKeywords = TypedDict("_LedgerKeywords", {"from": str})

class Ledger(_LedgerKeywords):
    """Ledger is a page of a schedule's ledger. `rows`, `manual` and `changes` have the oldest first. Each continues on the next page."""
    trigger: Ref
    """the schedule"""
    time_zone: str
    """the schedule's current time zone"""
    to: str
    """the end of the period; at the latest, the time of the first page"""
    unknown: NotRequired[LedgerPeriod]
    """the part of the period before the retained history. It has no rows"""
    totals: NotRequired[LedgerTotals]
    """the counts of the rows of all pages. Only the first page has them"""
    rows: list[LedgerRow]
    """one row for each due time"""
    manual: list[LedgerRun]
    """the runs that users started outside the schedule, each followed by its reruns. They belong to no row"""
    changes: list[LedgerChange]
    """the changes of the schedule in the period, and of its function, automation and calendar while it used them"""
    namesakes: NotRequired[list[str]]
    """the ids of the schedules with the same name that were deleted since `from`. Each has a ledger of its own"""
    names: dict[str, str]
    """the names of the users on this page, by id. Deleted users have their last name"""
    seal: str
    """the log checksum of the events from which this page follows. audit.verify checks it"""
    next: str
    """the cursor of the next page; "" on the last page"""
    hidden: NotRequired[list[str]]
    """the fields that the caller's role may not see"""

class LedgerChange(TypedDict):
    """LedgerChange is an event that has changed a schedule, or a record that it used."""
    time: str
    """when it happened"""
    seq: int
    """the commit with its event"""
    by: str
    """the id of the user, or belfry"""
    entity: str
    """trigger, function, automation or calendar"""
    id: str
    """the id of the record"""
    name: str
    """the record's name at that time"""
    verb: str
    """created, updated, deleted, paused, resumed, settled, backfill_started or backfill_ended"""
    fields: NotRequired[list[LedgerField]]
    """the fields that changed"""

class LedgerField(TypedDict):
    """LedgerField is a field of a change. Only an update has `old`."""
    field: str
    """the name of the field"""
    old: NotRequired[Any]
    """its value before the change"""
    new: NotRequired[Any]
    """its value after the change"""
    omitted: NotRequired[bool]
    """true if `old` or `new` is left out, since it is code or very long. audit.at has the whole record"""

_LedgerPeriodKeywords = TypedDict("_LedgerPeriodKeywords", {"from": str})

class LedgerPeriod(_LedgerPeriodKeywords):
    """LedgerPeriod includes both of its ends."""
    to: str
    """the end of the period"""

class LedgerRow(TypedDict):
    """LedgerRow is one time of the schedule as it was then."""
    time: str
    """the due time"""
    outcome: str
    """completed, rerun, backfilled, assigned, waived, failed, canceled, open, skipped, paused, closed or unknown"""
    state: NotRequired[str]
    """that of its work: open, done, failed, never_begun, possibly_begun or waived. It is absent on a closed day"""
    doubt: NotRequired[Doubt]
    """says why the state is possibly_begun"""
    settlement: NotRequired[Settlement]
    """set if a user has assigned a run to this time, or waived it"""
    time_zone: NotRequired[str]
    """the zone that this time had then. It is absent if that is the schedule's current zone"""
    reason: NotRequired[str]
    """why the schedule started no run: paused, closed, or the reason of a skip, such as overlap. It stays after a backfill"""
    by: NotRequired[str]
    """the user who paused the schedule, canceled the run, settled the time, or asked for the rerun or the backfill"""
    note: NotRequired[str]
    """the reason given for the pause, the cancellation or the settlement, or the run's error"""
    moved_to: NotRequired[str]
    """the time to which the calendar has moved it. A closed row with `moved_to` shares the run of another row"""
    unplanned: NotRequired[bool]
    """marks a time that only a backfill has made due, such as one before the schedule's creation"""
    missing: NotRequired[bool]
    """true if trigger.backfill with missing would run this time"""
    run: NotRequired[str]
    """decides the outcome: the first success, or else an unfinished run, or else the last one"""
    function_version: NotRequired[int]
    """the version of the code of `run`"""
    seq: NotRequired[int]
    """the commit that proves the outcome: the last event of `run`, the skip, the pause, or the calendar's last change"""
    runs: NotRequired[list[LedgerRun]]
    """the runs for this time, the oldest first. `more_runs` counts those beyond the first 20"""
    more_runs: NotRequired[int]
    """`runs` are the runs for this time, the oldest first. `more_runs` counts those beyond the first 20"""

class LedgerRun(TypedDict):
    """LedgerRun is a run in a ledger."""
    id: str
    """the id of the run"""
    kind: str
    """scheduled, rerun, backfill, manual or successor"""
    status: str
    """the status of the run"""
    function: NotRequired[Ref]
    """the function that it ran"""
    automation: NotRequired[Ref]
    """the automation that it ran"""
    function_version: NotRequired[int]
    """the version of the code"""
    by: NotRequired[str]
    """the user who asked for it; absent for a scheduled run"""
    created_date: str
    """when it was created"""
    finished_date: NotRequired[str]
    """when it ended"""
    seq: int
    """the commit with its last event"""
    started_date: NotRequired[str]
    """when its first attempt began"""
    continues: NotRequired[str]
    """the run whose finished steps it has kept"""
    successor: NotRequired[str]
    """the item to which it has handed its work on. Its own completion does not settle the time"""
    other_user: NotRequired[str]
    """set for a rerun that did not run as the schedule's user: the id of its user. It does not settle the time"""

class LedgerTotals(TypedDict):
    """LedgerTotals count rows by their outcome. The outcomes add up to `rows`."""
    rows: int
    """how many rows the period has"""
    completed: int
    """the rows whose scheduled run has completed"""
    rerun: int
    """the rows of which a rerun has completed"""
    backfilled: int
    """the rows of which a backfill's run has completed"""
    failed: int
    """the rows whose last run has failed"""
    canceled: int
    """the rows whose last run was canceled"""
    open: int
    """the rows whose run is unfinished, or yet to start"""
    skipped: int
    """the rows that were skipped"""
    paused: int
    """the rows within a pause"""
    closed: int
    """the rows on a closed day"""
    unknown: int
    """the rows for which no event accounts"""
    assigned: NotRequired[int]
    """the rows to which a user has assigned a run"""
    waived: NotRequired[int]
    """the rows that a user has waived"""
    succeeded: int
    """`completed`, `rerun`, `backfilled` and `assigned` together"""
    missing: int
    """the rows with `missing`"""
    duplicated: int
    """the rows with more than one completed run"""
    until: NotRequired[str]
    """set if the period has too many rows to count at once. The totals then end with this time. The pages continue"""

class LeftOut(TypedDict):
    """LeftOut is the middle of a long output."""
    line: int
    """the index in the response's lines of the line that stands in its place"""
    lines: int
    """how many lines are left out"""
    bytes: int
    """their size"""

class Limit(TypedDict):
    """Limit is a concurrency limit or a rate limit on the runs of some functions."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other limit has"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    functions: list[Ref]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int]
    """how many attempts may run at once"""
    rate: NotRequired[str]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int]
    """how many starts beyond `rate` may come at once after a quiet period"""
    group_by: NotRequired[str]
    """the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group"""
    group_concurrency: NotRequired[int]
    """`concurrency` for each group"""
    group_rate: NotRequired[str]
    """`rate` for each group"""
    group_burst: NotRequired[int]
    """`burst` for each group"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    paused: NotRequired[LimitPaused]
    """set while the whole limit is paused"""
    paused_groups: NotRequired[list[LimitPaused]]
    """the groups that are paused"""
    use: NotRequired[LimitUse]
    """what the runs of the limit do now; only in `limit.get` and `limit.list`"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class LimitCreateRequest(TypedDict):
    """The request of `limit.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """a name that no other limit has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    functions: Sequence[_String | RefByID | _Object]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int | None]
    """how many attempts may run at once"""
    rate: NotRequired[_String | None]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int | None]
    """how many starts beyond `rate` may come at once after a quiet period"""
    group_by: NotRequired[_String | None]
    """the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group"""
    group_concurrency: NotRequired[int | None]
    """`concurrency` for each group"""
    group_rate: NotRequired[_String | None]
    """`rate` for each group"""
    group_burst: NotRequired[int | None]
    """`burst` for each group"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""

class LimitPage(TypedDict):
    """LimitPage is one page of a list. `next` is "" on the last page."""
    records: list[Limit]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class LimitPaused(TypedDict):
    """LimitPaused is a pause that has not ended."""
    group: NotRequired[str]
    """the paused group; absent for the whole limit"""
    since: str
    """when the pause began"""
    until: NotRequired[str]
    """when the pause ends by itself"""
    reason: NotRequired[str]
    """why it was paused"""

class LimitUpdateRequest(TypedDict):
    """The request of `limit.update`."""
    id: _String
    """the id or the name of the limit"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """a name that no other limit has"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    functions: NotRequired[Sequence[_String | RefByID | _Object]]
    """the functions whose runs count together; a function is in at most one limit"""
    concurrency: NotRequired[int | None]
    """how many attempts may run at once"""
    rate: NotRequired[_String | None]
    """how many attempts may start in a period of `1s` or more, such as `100/1m`; they are evenly spaced"""
    burst: NotRequired[int | None]
    """how many starts beyond `rate` may come at once after a quiet period"""
    group_by: NotRequired[_String | None]
    """the path of the value that puts runs into groups, such as `data.shop` or `user.id`; runs without the value share one group"""
    group_concurrency: NotRequired[int | None]
    """`concurrency` for each group"""
    group_rate: NotRequired[_String | None]
    """`rate` for each group"""
    group_burst: NotRequired[int | None]
    """`burst` for each group"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

class LimitUse(TypedDict):
    """LimitUse is what the runs of a limit do now."""
    running: int
    """how many attempts are in progress"""
    waiting: int
    """how many due runs have not started"""
    groups: int
    """how many groups have running or waiting runs"""
    unsorted: NotRequired[int]
    """how many of the waiting runs the leader has yet to sort into groups"""
    snoozed_until: NotRequired[str]
    """when the snooze of the limit ends"""
    done_at: NotRequired[str]
    """estimates when the limit lets the last waiting run start. It is absent if nothing waits, if the limit blocks nothing, during a pause without an end, and under a concurrency until a run has ended"""
    longest: NotRequired[list[GroupUse]]
    """the groups with the most waiting runs"""

class Limits(TypedDict):
    """Limits are the size limits that callers may meet, in bytes or as counts."""
    request_bytes: int
    """the largest request"""
    data_bytes: int
    """the largest data of an item or a run"""
    code_bytes: int
    """the largest code of a function"""
    result_bytes: int
    """the largest result of a run"""
    output_bytes: int
    """how much is kept of the beginning of an attempt's output"""
    create_many: int
    """the most items in one item.create_many"""
    page_records: int
    """the most records in a page"""
    page_bytes: int
    """the size at which a page ends early"""
    trigger_open_runs: int
    """the most unfinished runs of one schedule"""

class LineageCounts(TypedDict):
    """LineageCounts counts runs and items by their status. It leaves out those that a later run has replaced. The polls of a chord, abort reports and the runs that stand for an unsent task count only if they fail."""
    failed: NotRequired[int]
    """how many have failed"""
    canceled: NotRequired[int]
    """how many were canceled"""
    processing: NotRequired[int]
    """how many run"""
    queued: NotRequired[int]
    """how many are queued, or wait in a step"""
    completed: NotRequired[int]
    """how many have completed"""
    to_come: NotRequired[int]
    """counts the calls of a step that have no run yet, and the unsent links in a folded part of a chain"""
    will_not_run: NotRequired[int]
    """how many such links will not run"""
    failed_below: NotRequired[int]
    """counts the failures in other work that the entries of a folded row have started"""

class LineageOrigin(TypedDict):
    """LineageOrigin is a schedule, a rule or a user."""
    trigger: NotRequired[Ref]
    """the schedule"""
    rule: NotRequired[Ref]
    """the rule"""
    subject: NotRequired[str]
    """that of the rule's message or event"""
    hook: NotRequired[Ref]
    """the webhook at which the message has arrived"""
    user: NotRequired[Ref]
    """the user who has sent the request or the message"""

class LineageRow(TypedDict):
    """LineageRow is a member of a family, or stands for several."""
    kind: str
    """run, item (it has not begun), unsent (a task that a message names), group, chord, step (its calls) or folded"""
    id: NotRequired[str]
    """that of the run or the item, or Celery's id. A step and a folded row have one that only `pages` knows. A task or a group that was not sent has one only if run.family finds it"""
    depth: int
    """from 0. A row belongs to the nearest one above it with a lower depth"""
    follows: NotRequired[bool]
    """true if it continues the rows above it with the same depth, as the links of a chain do"""
    relation: NotRequired[str]
    """says how it came about: call, enqueue, rule, handler, report (of an abort), rerun, successor, link (of a chain), body (of a chord), callback, errback, member or poll (of a group). The first row has none"""
    parent: NotRequired[str]
    """the id of the run that has led to it"""
    asked: NotRequired[bool]
    """the request names it"""
    title: NotRequired[str]
    """as that of a run; for an unsent task, its name"""
    name: NotRequired[str]
    """of the run or the item"""
    function: NotRequired[Ref]
    """the function that it runs"""
    automation: NotRequired[Ref]
    """in place of `function`"""
    rule: NotRequired[Ref]
    """the rule that has made it"""
    step: NotRequired[str]
    """the step that has called it"""
    status: NotRequired[Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]]
    """of a run or an item"""
    waiting: NotRequired[bool]
    """a queued run waits in a step"""
    discarded: NotRequired[str]
    """revoked or expired if a run has completed without starting its Celery task. It counts as canceled"""
    fate: NotRequired[str]
    """to_come or will_not_run for a task or a group that has not been sent. A rerun of the failed run can change it"""
    replaced: NotRequired[bool]
    """it has failed or was canceled, and a later run does its work or that of its caller"""
    error: NotRequired[str]
    """the first line of the error of a failed run"""
    created_date: NotRequired[str]
    """when it was created. The times of a group, a step or a folded row span all that it counts"""
    scheduled_for: NotRequired[str]
    """when a queued run or item is due"""
    started_date: NotRequired[str]
    """when its first attempt began"""
    finished_date: NotRequired[str]
    """when it ended"""
    size: NotRequired[int]
    """how many members, calls or folded entries it has; a chain is one member"""
    counts: NotRequired[LineageCounts]
    """of the members of a group with their links, of the calls of a step, or of the folded entries. They leave out other work that these have started, except in `failed_below`"""
    page: NotRequired[int]
    """the page of a folded row that follows it"""
    pages: NotRequired[int]
    """how many pages a folded row has"""

class LineageView(TypedDict):
    """LineageView is a family as a tree, in the order in which it is read."""
    origin: NotRequired[LineageOrigin]
    """the cause of the first row; absent if that is unknown"""
    rows: list[LineageRow]
    """a run without relatives has one"""
    counts: LineageCounts
    """of all its runs and items"""
    gaps: NotRequired[list[str]]
    """say why relatives may be missing: pruned, token (for other functions), encoded (the body of a message), distance or size"""
    note: NotRequired[str]
    """the gaps in words, one to a line"""
    history_since: NotRequired[str]
    """when history begins. It is set with the gap pruned"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class Link(TypedDict):
    """Link is the response to user.link."""
    url: str
    """the login link, which works once"""
    expires: str
    """when it expires"""

class Locked(TypedDict):
    """Locked is the response of function.lock. `lock` is "" for code without dependencies."""
    lock: str
    """the resolved packages, as a requirements file with hashes"""

class LogLine(TypedDict):
    """LogLine is a line that the code printed or logged."""
    time: str
    """when the code wrote it"""
    stream: str
    """where the code wrote it: `stdout`, `stderr` or `log`"""
    text: str
    """the line"""
    extra: NotRequired[Any]
    """an object with the `extra` fields that the code gave to `logging`"""

class Mask(TypedDict):
    """Mask says that a result shows `***` in place of stored secrets, and has the encrypted rest of the true result."""
    at: NotRequired[list[int]]
    """the indexes that lead to the masked result within the lists of `call_each`"""
    secrets: list[str]
    """the names of the secrets"""
    whole: NotRequired[bool]
    """true if one `***` stands for the whole result"""
    literal: NotRequired[list[str]]
    """checksums of the strings in which the code itself wrote `***`"""
    bytes: NotRequired[int]
    """what the mask adds to the size of the result, for its limits"""
    key_id: NotRequired[str]
    """the id of a key in `secrets.key`"""
    ciphertext: NotRequired[str]
    """the encrypted difference from the true result; absent if Belfry could not store that"""

class MessageSendRequest(TypedDict):
    """The request of `message.send`."""
    subject: _String
    """words with dots between them, such as crm.lead.created"""
    data: NotRequired[_Object | None]
    """an object, which rules read as event"""
    id: NotRequired[_String | float | None]
    """the sender's own id of the message. A message with the subject and the id of a stored one is a duplicate, at any age: it gets the first response again, and does nothing, unless a rule that missed the first one acts now. In JSON it may be a number"""
    rule: NotRequired[_String | None]
    """the id or the name of the only rule that sees the message. It needs the role editor. If that rule fails on the message or would drop it, the message is refused"""

class NewTokenInfo(TypedDict):
    """NewTokenInfo is the response to user.token_create. No other response has the token."""
    token: str
    """the token itself"""
    id: str
    """the id of the token"""
    kind: Literal["token", "session", "link"]
    """whether it is a token, a session or a login link"""
    name: NotRequired[str]
    """its label"""
    created_date: str
    """when it was created"""
    created_by: str
    """the id of the user who created it"""
    expires: NotRequired[str]
    """when it expires; absent for never"""
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""
    functions: NotRequired[list[str]]
    """the functions to whose work the token is limited"""
    project: NotRequired[str]
    """the project to whose work the token is limited"""
    subject_prefix: NotRequired[str]
    """begins the NATS subjects of its requests, which continue with a dot and the operation"""
    inbox_prefix: NotRequired[str]
    """the inbox prefix that its NATS client must use"""
    note: NotRequired[str]
    """warns of operations that the token cannot call, such as those that the user's role does not allow"""

class NextCut(TypedDict):
    """NextCut is what retention prunes next."""
    before: str
    """where history then begins. `bytes` is about how much is pruned, before compression"""
    bytes: int
    """`before` is where history then begins. `bytes` is about how much is pruned, before compression"""
    at: NotRequired[str]
    """when pruning is due. `keep_bytes` may bring it earlier. It is absent if pruning only waits for history to exceed `keep_bytes`"""
    soon: NotRequired[bool]
    """true if history is beyond a limit, so that Belfry prunes within ten minutes"""
    all: NotRequired[bool]
    """true if all history so far is pruned, since no earlier retention boundary satisfies the limits"""
    excess: NotRequired[int]
    """how many of the `bytes` would fit into `keep_bytes`, and are pruned because no retention boundary divides them from the rest. It is absent if that is less than a tenth of `keep_bytes`"""

class NodeFlag(TypedDict):
    """NodeFlag is a flag on the command line of a node. A repeated flag has one for each value."""
    name: str
    """the name of the flag, without dashes"""
    value: NotRequired[str]
    """absent for a flag that takes none. In an address, PASSWORD or TOKEN stands for the secret"""
    path: NotRequired[bool]
    """the value is an absolute path that must exist on the node's machine"""
    own: NotRequired[bool]
    """the flag concerns only this node, as its name does"""

class NodeStatus(TypedDict):
    """NodeStatus is one member of the cluster."""
    name: str
    """the name of the node"""
    role: str
    """leader, follower, joining (it was not ready yet and has no vote) or leaving (it is to be removed)"""
    alive: bool
    """true while it responds"""
    partitions: int
    """64 for the leader, and 0 for the others; it has no other meaning"""
    nats: str
    """its `nats` address"""
    raft: str
    """its `raft` address"""
    http: str
    """its `http` address"""
    version: str
    """the release that it runs"""
    tzdata: NotRequired[str]
    """the release of its database of time zones, such as 2025b, "built-in" or "unknown". It is absent if the node has not reported it"""
    clock_offset_ms: NotRequired[float]
    """by how many milliseconds its clock is ahead of the other nodes', if it is wrong. It is negative if the clock is behind"""
    fsync_ms: NotRequired[float]
    """how many milliseconds an fsync takes on its disk. It is absent if the node has not measured that"""
    disk_slow: NotRequired[bool]
    """true if its disk is slow: an fsync has reached 100 ms, and is not yet below 50 ms again"""

class OverdueBackfills(TypedDict):
    """OverdueBackfills are the backfills that may have continued after the backup. A resume with skip ends them."""
    count: int
    """how many there are"""
    triggers: list[Ref]
    """the schedules of at most 100 of them"""

class OverdueWaits(TypedDict):
    """OverdueWaits are the runs that would continue with their next step when recovery mode ends."""
    count: int
    """how many there are"""
    runs: list[str]
    """the ids of at most 100 of them"""

class Parameter(TypedDict):
    """Parameter is a field of the data that a function takes. A required one has no default."""
    name: str
    """the name of the parameter"""
    required: bool
    """true if it has no default"""
    type: NotRequired[str]
    """string, integer, number, boolean, array or object. It is absent unless an annotation or a default shows it"""
    default: NotRequired[str]
    """the default as the code writes it, in Python"""
    choices: NotRequired[list[str]]
    """the strings of a Literal annotation"""
    from_kwargs: NotRequired[bool]
    """marks a key that execute reads from **kwargs"""

class Previewed(TypedDict):
    """Previewed lists due times. It may have fewer times than the request asked for."""
    times: list[str]
    """the next due times"""
    words: NotRequired[str]
    """the cron expression in English, such as "at 12:00 UTC on Fridays"
    """
    note: NotRequired[str]
    """says how Belfry reads the expression, if it looks like a mistake. It also names the days of the next year on which clocks change and a due time does not exist or comes twice"""

class Progress(TypedDict):
    """Progress is the last value that the code of a run has passed to valstorm.progress."""
    done: float
    """how much of the work is done"""
    total: NotRequired[float]
    """how much work there is; absent if unknown"""
    note: NotRequired[str]
    """one line of plain text, with at most 200 bytes"""

class Projects(TypedDict):
    """Projects is the response of project.list."""
    projects: list[str]
    """the names of the projects that own a record, sorted"""

class Queue(TypedDict):
    """Queue has the unfinished runs of a pool: those of stored code, or those of tasks."""
    id: str
    """code:POOL, app:POOL or automations:. As the pool of run.list, it selects the runs of this queue"""
    pool: NotRequired[str]
    """the name of the pool; absent for automations, which need no executor"""
    tasks: NotRequired[bool]
    """true if it has the tasks of applications"""
    due: int
    """their time has come, and they wait only for a slot"""
    blocked: int
    """their time has come, and a free slot would not start them"""
    running: int
    """counts the runs that executors have. Async runs use no slot, and a prefetched run waits up to a second for one"""
    retrying: int
    """they wait for the time of their next attempt, after a failure or a snooze"""
    later: int
    """they wait for the time of their first attempt, or in a step"""
    blocked_by: NotRequired[dict[str, int]]
    """the blocked runs, by the reason in their field held"""
    oldest_due: NotRequired[str]
    """since when the oldest of the due runs has been due"""
    oldest_blocked: NotRequired[str]
    """the same for the blocked runs"""
    oldest_id: NotRequired[str]
    """the id of the older of these two; an item's id until it begins"""
    estimated: NotRequired[bool]
    """true if a sample has divided thousands of runs into due and blocked. The sum of both is still exact"""
    forecast: QueueForecast
    """the backlog's trend at the recent rates"""
    executor_count: int
    """how many live executors take its runs; while some are due, only those that can start one"""
    slots: int
    """the slots of those executors"""
    busy: int
    """how many of these slots are in use, by any pool"""
    async_runs: NotRequired[int]
    """counts the async runs of those executors, in any pool. They are not among `busy`, and can still fill a pool"""
    shared: NotRequired[bool]
    """true if one of those executors also serves other pools, whose queues count the same slots"""
    functions: NotRequired[list[QueueFunction]]
    """those with unfinished or recent runs, the longest backlog first. Only a request with a pool gets them"""
    executors: NotRequired[list[QueueExecutor]]
    """also lists the drained ones. Only a request with a pool gets them, unless its token is for some functions"""

class QueueCounts(TypedDict):
    """QueueCounts counts unfinished runs, with the items that have not begun. Each of them is in exactly one of the five counts."""
    due: int
    """their time has come, and they wait only for a slot"""
    blocked: int
    """their time has come, and a free slot would not start them"""
    running: int
    """counts the runs that executors have. Async runs use no slot, and a prefetched run waits up to a second for one"""
    retrying: int
    """they wait for the time of their next attempt, after a failure or a snooze"""
    later: int
    """they wait for the time of their first attempt, or in a step"""
    blocked_by: NotRequired[dict[str, int]]
    """the blocked runs, by the reason in their field held"""
    oldest_due: NotRequired[str]
    """since when the oldest of the due runs has been due"""
    oldest_blocked: NotRequired[str]
    """the same for the blocked runs"""
    oldest_id: NotRequired[str]
    """the id of the older of these two; an item's id until it begins"""
    estimated: NotRequired[bool]
    """true if a sample has divided thousands of runs into due and blocked. The sum of both is still exact"""
    forecast: QueueForecast
    """the backlog's trend at the recent rates"""

class QueueExecutor(TypedDict):
    """QueueExecutor is a live executor of a queue."""
    name: str
    """the name of the executor"""
    app: NotRequired[str]
    """the application whose tasks it runs"""
    slots: int
    """how many runs it executes at once"""
    busy: int
    """how many of its slots are in use, by any pool"""
    async_runs: NotRequired[int]
    """how many runs it executes without a slot"""
    shared: NotRequired[bool]
    """true if it also serves other pools"""
    drained: NotRequired[bool]
    """true if it gets no new runs, so that its queue does not count its slots"""

class QueueForecast(TypedDict):
    """QueueForecast says what becomes of a backlog at the recent rates. The backlog has the due runs, and those that wait for their turn in a limit or a key. It leaves out the runs that are stopped, as by a pause or a missing executor."""
    trend: Literal["empty", "draining", "steady", "growing", "waiting", "stalled", "unknown"]
    """empty, draining, steady, growing, waiting, stalled or unknown"""
    done_at: NotRequired[str]
    """when a draining backlog will be gone"""
    arrivals_per_minute: float
    """runs that became due, also for a further attempt"""
    completions_per_minute: float
    """attempts that ended, with any outcome"""
    window_ms: int
    """the period of both rates; 0 while they are unknown"""
    stopped: NotRequired[int]
    """how many blocked runs the forecast leaves out"""

class QueueFunction(TypedDict):
    """QueueFunction has the runs of one function or automation in a queue."""
    function: NotRequired[Ref]
    """absent for an automation"""
    automation: NotRequired[Ref]
    """absent for a function"""
    app: NotRequired[str]
    """the application of a task"""
    due: int
    """their time has come, and they wait only for a slot"""
    blocked: int
    """their time has come, and a free slot would not start them"""
    running: int
    """counts the runs that executors have. Async runs use no slot, and a prefetched run waits up to a second for one"""
    retrying: int
    """they wait for the time of their next attempt, after a failure or a snooze"""
    later: int
    """they wait for the time of their first attempt, or in a step"""
    blocked_by: NotRequired[dict[str, int]]
    """the blocked runs, by the reason in their field held"""
    oldest_due: NotRequired[str]
    """since when the oldest of the due runs has been due"""
    oldest_blocked: NotRequired[str]
    """the same for the blocked runs"""
    oldest_id: NotRequired[str]
    """the id of the older of these two; an item's id until it begins"""
    estimated: NotRequired[bool]
    """true if a sample has divided thousands of runs into due and blocked. The sum of both is still exact"""
    forecast: QueueForecast
    """the backlog's trend at the recent rates"""

class QueueHistoryView(TypedDict):
    """QueueHistoryView has the arrivals, the completions, the backlog and the delay of a queue over time."""
    since: str
    """the start of the period, rounded down to a multiple of `step_ms`"""
    until: str
    """when Belfry responded"""
    step_ms: int
    """the length of an interval, in milliseconds"""
    steps: list[QueueStep]
    """all intervals, the earliest first. The last one ends at `until`"""
    backed_up_since: NotRequired[str]
    """when the current backlog began. `since` then, each interval has ended with work that had waited for `5s` or longer. If it is before `since`, the backlog may be older still. It is absent if the queue keeps up"""
    scanned: int
    """how many index entries of all pools Belfry has read; poll less often if these are many"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

_QueueStepKeywords = TypedDict("_QueueStepKeywords", {"from": str})

class QueueStep(_QueueStepKeywords):
    """QueueStep is a queue in one interval."""
    arrived: int
    """how many runs and items became due for the first time"""
    ended: int
    """how many of those that had arrived completed, failed or were canceled"""
    backlog: int
    """how many were due and had not started when the interval ended, blocked ones too"""
    delay_ms: int
    """the longest time that work had been in the backlog when it started, or when the interval ended, in milliseconds"""
    unknown_waits: NotRequired[int]
    """counts the runs that were between their first and their last wait, of which Belfry keeps no times. If there are any, the backlog and the delay may have been higher"""

class Queues(TypedDict):
    """Queues is the response of run.queues."""
    now: str
    """the time of the counts"""
    queues: list[Queue]
    """sorted by pool; automations come last"""
    total: QueueCounts
    """the sum of the queues"""
    incomplete: NotRequired[bool]
    """true if the node is still loading due runs, as after its start. It counts those as later or retrying"""

class RecentRuns(TypedDict):
    """RecentRuns has the newest runs of some schedules."""
    recent: dict[str, list[LastRun]]
    """by the id of the schedule: its runs, newest first"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class RecordBackup(TypedDict):
    """RecordBackup is the request of cluster.record_backup, and its response."""
    seq: int
    """the sequence of the backup's last commit"""
    bytes: int
    """the size of its file"""

class Ref(TypedDict):
    """Ref refers to another record."""
    id: str
    """the id of the record"""
    name: NotRequired[str]
    """the name of the record"""

class RefByID(TypedDict):
    """RefByID is a reference as a response has it. Only `id` counts."""
    id: _String
    """the id of the record"""
    name: NotRequired[_String | None]
    """the name of the record"""

_RekeyProgressKeywords = TypedDict("_RekeyProgressKeywords", {"pass": int})

class RekeyProgress(_RekeyProgressKeywords):
    """RekeyProgress says how far secret.rekey has come. No other key is needed once `next` is "" and `unreadable_count` is 0."""
    key_id: str
    """the id of the first key in secrets.key"""
    secrets: int
    """how many secrets were encrypted with it, since the request without a cursor"""
    results: int
    """how many values in results and data were"""
    checked: int
    """how many records and steps this pass has visited"""
    unreadable: NotRequired[list[UnreadableValue]]
    """lists what this request could not decrypt. Each pass finds it again"""
    unreadable_count: int
    """how many of those this pass has found"""
    next: str
    """the cursor of the next request; "" at the end"""

class ReloadResult(TypedDict):
    """ReloadResult says whether one executor or node has reloaded."""
    name: str
    """the name of the executor or the node"""
    status: Literal["reloaded", "failed", "no_answer"]
    """the outcome"""
    error: NotRequired[str]
    """the cause and its remedy, unless the status is `reloaded`"""

class Reloaded(TypedDict):
    """Reloaded is the response of cluster.reload. `executors` reread their variables and retire their warm workers. `nodes` reread the secrets with which webhooks check signatures."""
    complete: bool
    """true if all executors and nodes have reloaded"""
    executors: list[ReloadResult]
    """the outcome for each executor"""
    nodes: list[ReloadResult]
    """the outcome for each node"""

class Removal(TypedDict):
    """Removal is the response of cluster.remove. The cluster has accepted the removal; `step` says how far it is."""
    name: str
    """the name of the node"""
    role: str
    """always `leaving`"""
    step: Literal["partitions", "streams", "members"]
    """how far the removal is"""
    partitions: int
    """64 while the node still leads, and else 0"""
    waits_for: NotRequired[str]
    """what must happen before the next step; "" in the first moment"""

class Rerun(TypedDict):
    """Rerun is the latest rerun of a run. Reruns of its reruns count too, and so does a backfill or a successor that has done its work."""
    run: str
    """its id"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """its status, or that of its successors if it has handed its work on"""

class ResolvedFailure(TypedDict):
    """ResolvedFailure is a failure that a user has resolved."""
    id: str
    """the id of the failure"""
    run: str
    """the id of the last run that failed, or of the entry that needed attention"""
    function: NotRequired[Ref]
    """the function of the runs"""
    automation: NotRequired[Ref]
    """the automation of the runs"""
    hook: NotRequired[Ref]
    """the webhook, for lost deliveries"""
    rule: NotRequired[Ref]
    """the rule, for lost messages"""
    error: str
    """the error, shortened"""
    resolved_by: NotRequired[str]
    """the id of the user who resolved it; absent after run.reopen"""
    resolved_date: NotRequired[str]
    """when it was resolved"""

class Resumed(TypedDict):
    """Resumed is the response of cluster.resume. It counts what was overdue."""
    overdue: Literal["run", "skip"]
    """whether the overdue work runs or is skipped"""
    runs: int
    """how many items and runs were overdue"""
    triggers: int
    """how many schedules had overdue due times"""
    waiting: NotRequired[int]
    """counts those of `runs` whose wait was over, or whose call was overdue"""
    backfills: NotRequired[int]
    """counts the backfills that a skip has ended"""

class RetriedMany(TypedDict):
    """RetriedMany counts the runs that were selected, rerun and left out. If some are left, send the request again with the same request id."""
    matched: int
    """how many runs the filters selected"""
    retried: int
    """how many of them were rerun"""
    repeated: int
    """how many runs are left out because another run does their work"""
    deleted: int
    """how many runs are left out because their function or user was deleted"""
    settled: NotRequired[int]
    """counts failed runs that are left out because they need no attention: a later run has completed, a user has resolved them, or they were test runs"""
    called: NotRequired[int]
    """counts further runs that are left out because a step has called them, and their caller may call them again"""
    done: NotRequired[int]
    """counts completed runs that are left out because `keep_steps` leaves them nothing to do. A dry run counts them in `matched`"""
    steps_gone: NotRequired[int]
    """counts runs that `keep_steps` leaves out, as pruning has removed their first steps or the data of their calls"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""
    repeated_batch: NotRequired[str]
    """the `batch` of the latest rerun of a run that `repeated` counts"""
    batch: NotRequired[str]
    """selects the new runs in run.list. It is absent in a dry run"""
    seq: NotRequired[int]
    """set in a dry run: the last commit that it looked at. Pass it to the real request"""
    doubtful: NotRequired[int]
    """counts the runs that are left out because their work may have been done"""
    doubts: NotRequired[list[Doubt]]
    """say why work may have been done. With Repeat, they cover the first `1000` runs"""
    note: NotRequired[str]
    """has warnings, one to a line"""

class Retry(TypedDict):
    """Retry says how often, and after which delays, a failed attempt is retried. In a request, each field is optional."""
    max_attempts: int
    """the most attempts, from 1 to 100; default: 1, which means no retry"""
    backoff: str
    """the wait before the second attempt; default: `10s`"""
    multiplier: float
    """the factor by which each further wait grows, from 1 to 100; default: 2"""
    max_backoff: str
    """the longest wait, at most `30d`; default: `10m`"""

class RetryInput(TypedDict):
    """RetryInput says how often, and after which delays, a failed attempt is retried."""
    max_attempts: NotRequired[int | None]
    """the most attempts, from 1 to 100; default: 1, which means no retry"""
    backoff: NotRequired[_String | None]
    """the wait before the second attempt; default: 10s"""
    multiplier: NotRequired[float | None]
    """the factor by which each further wait grows, from 1 to 100; default: 2"""
    max_backoff: NotRequired[_String | None]
    """the longest wait, at most 30d; default: 10m"""

class Roles(TypedDict):
    """Roles is the response to user.roles."""
    roles: dict[str, str]
    """by the id of the user: a role, or "superuser"
    """

class Rule(TypedDict):
    """Rule turns messages, and events of Belfry, into items or signals."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name that no other rule has; its items get this name, too"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    subject: str | list[str]
    """the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest"""
    when: NotRequired[str]
    """a condition over `event`, `subject` and `delivery`; without it, each message matches"""
    key: NotRequired[str]
    """the idempotency key of its items, with `{{ expressions }}`"""
    after: NotRequired[str]
    """how long after the message the item is due"""
    function: NotRequired[Ref]
    """the function to run; give this or `automation`"""
    automation: NotRequired[Ref]
    """the automation to run, in place of `function`"""
    data: NotRequired[dict[str, Any]]
    """the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message"""
    cancel_on: list[CancelOn]
    """up to 20 kinds of messages that cancel the items of a key"""
    again: Literal["replace", "keep", "add"]
    """what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it"""
    at_most_every: NotRequired[str]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool]
    """makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    active: bool
    """`false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages"""
    signal: NotRequired[str]
    """in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`"""
    cancel_on_prune: NotRequired[bool]
    """makes a deploy that prunes the rule cancel its items, such as alerts on missing messages"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    pause_reason: NotRequired[str]
    """why it is paused"""
    keep_messages: NotRequired[bool]
    """`true` during a pause that keeps messages as queued items; set by `rule.pause`"""
    note: NotRequired[str]
    """warnings, one to a line: during a pause, whether messages are kept or dropped; after a change, also the required parameters that `data` is missing"""
    matched: int
    """how many messages asked for an item or a signal"""
    created: int
    """how many items it has created"""
    canceled: int
    """how many items `cancel_on` has canceled"""
    withheld: int
    """how many items it suppressed, because their cancel or their replacement arrived first"""
    signaled: NotRequired[int]
    """how many signals it has sent"""
    failed: int
    """how many messages it could not act on"""
    open: int
    """how many of its items are unfinished"""
    last_matched_date: NotRequired[str]
    """when a message last matched"""
    last_error: NotRequired[str]
    """why it last failed on a message"""
    last_error_date: NotRequired[str]
    """when it last failed on a message"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class RuleCreateRequest(TypedDict):
    """The request of `rule.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: _String
    """a name that no other rule has; its items get this name, too"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    subject: _String | Sequence[_String]
    """the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest"""
    when: NotRequired[_String | None]
    """a condition over `event`, `subject` and `delivery`; without it, each message matches"""
    key: NotRequired[_String | None]
    """the idempotency key of its items, with `{{ expressions }}`"""
    after: NotRequired[_Duration | None]
    """how long after the message the item is due"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run; give this or `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    data: NotRequired[_Object | None]
    """the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    cancel_on: NotRequired[Sequence[CancelOnInput | _Object] | None]
    """up to 20 kinds of messages that cancel the items of a key"""
    again: NotRequired[Literal["replace", "keep", "add"] | _String | None]
    """what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it"""
    at_most_every: NotRequired[_Duration | None]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool | None]
    """makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    active: NotRequired[bool | None]
    """`false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages"""
    signal: NotRequired[_String | None]
    """in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`"""
    cancel_on_prune: NotRequired[bool | None]
    """makes a deploy that prunes the rule cancel its items, such as alerts on missing messages"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

class RuleMessage(TypedDict):
    """RuleMessage is a message or an event, with what this rule did."""
    time: str
    """when the rule acted"""
    place: str
    """the position of its event in the log"""
    subject: str
    """the subject of the message"""
    data: NotRequired[dict[str, Any]]
    """the payload; absent for an event of Belfry, and beyond 2 KiB"""
    effects: list[Effect]
    """the last ten things that the rule did with it"""
    more: NotRequired[int]
    """how many effects are left out"""

class RuleMessages(TypedDict):
    """RuleMessages lists the last 20 messages and events on which the rule has acted, the newest first."""
    messages: list[RuleMessage]
    """the messages and events, the newest first"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class RulePage(TypedDict):
    """RulePage is one page of a list. `next` is "" on the last page."""
    records: list[Rule]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class RuleTested(TypedDict):
    """RuleTested says what the rule would do now, if it were active."""
    item: NotRequired[TestedItem]
    """the item that it would make, or in which it would count the message. Without an item, `why` gives the reason"""
    why: NotRequired[str]
    """`item` is the item that it would make, or in which it would count the message. Without an item, `why` gives the reason"""
    signal: NotRequired[TestedSignal]
    """the signal that it would send"""
    note: NotRequired[str]
    """warns of required parameters that the data of the item is missing"""
    failed: NotRequired[bool]
    """true if `why` is an error, which the rule would count as a failure"""
    paused: NotRequired[bool]
    """true if the rule is paused, so that it does none of this now"""
    effects: list[Effect]
    """what the rule would do, as in message.send"""
    subject: str
    """`subject` and `event` are what the rule's expressions saw"""
    event: dict[str, Any]
    """`subject` and `event` are what the rule's expressions saw"""
    delivery: NotRequired[Any]
    """has the headers and the body fields that they saw, if the message has any"""

class RuleUpdateRequest(TypedDict):
    """The request of `rule.update`."""
    id: _String
    """the id or the name of the rule"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """a name that no other rule has; its items get this name, too"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    subject: NotRequired[_String | Sequence[_String]]
    """the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest"""
    when: NotRequired[_String | None]
    """a condition over `event`, `subject` and `delivery`; without it, each message matches"""
    key: NotRequired[_String | None]
    """the idempotency key of its items, with `{{ expressions }}`"""
    after: NotRequired[_Duration | None]
    """how long after the message the item is due"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run; give this or `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    data: NotRequired[_Object | None]
    """the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    cancel_on: NotRequired[Sequence[CancelOnInput | _Object] | None]
    """up to 20 kinds of messages that cancel the items of a key"""
    again: NotRequired[Literal["replace", "keep", "add"] | _String | None]
    """what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it"""
    at_most_every: NotRequired[_Duration | None]
    """the least time between the starts of two items with the same key"""
    one_at_a_time: NotRequired[bool | None]
    """makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    active: NotRequired[bool]
    """`false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages"""
    signal: NotRequired[_String | None]
    """in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`"""
    cancel_on_prune: NotRequired[bool | None]
    """makes a deploy that prunes the rule cancel its items, such as alerts on missing messages"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

_RunKeywords = TypedDict("_RunKeywords", {"try": NotRequired[bool]})

class Run(_RunKeywords):
    """Run is one execution, with its attempts."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name of at most 200 characters"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    title: NotRequired[str]
    """its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change"""
    source: Source
    """the item, schedule or call that started it"""
    scheduled_for: str
    """when it was due"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """the state of the run"""
    attempt: int
    """the number of the last attempt, from 1; 0 before the first"""
    priority: NotRequired[int]
    """the priority of its item, its schedule, its caller or the run that it reruns; absent if 0"""
    pool: NotRequired[str]
    """the pool that its item has chosen; absent for that of the function"""
    manual: NotRequired[bool]
    """`true` for a manual run of a schedule"""
    backfill: NotRequired[bool]
    """`true` for a run of a backfill, which is also `manual`"""
    function: NotRequired[Ref]
    """the function that it runs; absent for an automation"""
    automation: NotRequired[Ref]
    """the automation that it runs; absent for a function"""
    function_version: NotRequired[int]
    """the version of the code, once an attempt has ended"""
    data: NotRequired[dict[str, Any]]
    """the arguments; `run.list` returns them only on request"""
    running_user: Ref
    """the user as whom it runs"""
    retry_of: NotRequired[str]
    """the id of the run that this one reruns"""
    draft: NotRequired[bool]
    """`true` if it tests unsaved code, which its event `belfry.run.created` contains; it then has no `function_version`"""
    key: NotRequired[str]
    """the idempotency key of its item, or of the request that started it"""
    rule: NotRequired[Ref]
    """the rule that created its item"""
    called_by: NotRequired[CalledBy]
    """the step of another run that started it"""
    trace: NotRequired[Trace]
    """its W3C trace context"""
    about: NotRequired[str]
    """the first strings and numbers of its data, as a label; only in lists, and for a called run"""
    match: NotRequired[TextMatch]
    """where `run.search` has found its text"""
    called: NotRequired[Called]
    """counts the runs that it has called, except pruned ones; only in lists with `top_level`"""
    waiting: NotRequired[Wait]
    """the step in which it waits"""
    task_aliases: NotRequired[list[str]]
    """the other names of its task, after a rename with was"""
    held: NotRequired[Held]
    """why it is blocked although it is due: see rate limits"""
    progress: NotRequired[Progress]
    """how far the code has come: see progress"""
    signals: NotRequired[list[str]]
    """the names of the signals that it has received and not yet taken"""
    steps: NotRequired[list[RunStep]]
    """its steps in their order; absent in lists"""
    has_steps: NotRequired[bool]
    """`true` if it has steps, so that `attempt` also counts its waits"""
    executor: NotRequired[str]
    """the executor of the last attempt"""
    started_date: NotRequired[str]
    """when its run started"""
    finished_date: NotRequired[str]
    """when it ended"""
    lateness_ms: NotRequired[float]
    """how late the first attempt began, in milliseconds"""
    cold_start: NotRequired[ColdStart]
    """set if the last attempt needed a new worker: see cold starts"""
    retry_at: NotRequired[str]
    """when the next attempt begins"""
    result: NotRequired[Any]
    """what the function returned"""
    error: NotRequired[RunError]
    """why it failed"""
    canceled_by: NotRequired[str]
    """the id of the user who canceled it"""
    cancel_reason: NotRequired[str]
    """why it was canceled"""
    logs: list[LogLine]
    """the first 4 KiB of its output"""
    logs_truncated: NotRequired[bool]
    """`true` if `run.logs` has more output"""
    sandbox: NotRequired[Literal["none", "process", "restricted", "isolated", ""]]
    """the sandbox level in which the last attempt ran"""
    stopped: NotRequired[Literal["asked", "killed", "unconfirmed"]]
    """how a canceled or timed-out run ended: its code stopped when `asked`, or was `killed`. After `unconfirmed`, its executor was silent or stuck, so the code may have continued"""
    file_count: NotRequired[int]
    """how many files it has attached; `run.files` lists them"""
    note: NotRequired[str]
    """what a rerun does again, one sentence to a line; only in the response to `run.retry`"""
    warning: NotRequired[str]
    """names both functions if a job of another function had the key; only in the response to `function.run` or `automation.run`"""
    data_from: NotRequired[str]
    """`rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists"""
    choices: NotRequired[list[Any]]
    """what a replay needs beside `steps`, such as the answers of valstorm.patched. Their form may change"""
    successor: NotRequired[str]
    """the first item to which a completed task has handed its work on, as by Celery's replace"""
    outcome: NotRequired[WorkOutcome]
    """says how far the successors have come with the work. Only run.get and run.cancel have it, beside `successor`"""
    first_run: NotRequired[str]
    """the run whose work it continues as a successor"""
    rerun_warning: NotRequired[str]
    """says what a rerun cannot achieve. Only run.get has it"""
    chord: NotRequired[Literal["waits", "lost"]]
    """set if it stands for a failed chord, so that its own rerun does not help. Only run.get has it"""
    latest_rerun: NotRequired[Rerun]
    """set if it has failed or was canceled, and has a rerun. Only run.get, lists and searches have it"""
    resolved_by: NotRequired[str]
    """the id of the user who has resolved its failure. Only run.get has it"""
    resolved_date: NotRequired[str]
    """when that user has resolved it"""
    handled_by: NotRequired[str]
    """the id of the run of its failure handler, or of the item until that begins. Only run.get has it"""
    handles: NotRequired[JobFailure]
    """the failure for which a failure handler runs. Only run.get has it"""
    omitted: NotRequired[list[str]]
    """the fields that a [list with `brief`](../api.md#leave-out-large-contents) has left out or shortened"""
    result_excerpt: NotRequired[str]
    """the beginning of the result's JSON, if `omitted` names `result`"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""
    history_since: NotRequired[str]
    """when history begins; set if pruning has removed the first `steps` of an ended run, or may have removed its `logs`"""

class RunError(TypedDict):
    """RunError says why an attempt failed."""
    type: str
    """the class of the exception, or one of [Belfry's own types](run-errors.md)"""
    message: str
    """the message of the error"""
    traceback: NotRequired[str]
    """the Python traceback"""
    class_path: NotRequired[str]
    """the module and the qualified name of the class, joined by a dot. It is absent for Python's built-in exceptions, for Belfry's own types, and in the error of a step."""
    place: NotRequired[str]
    """the last frame of the application's own code, such as `shop/tasks.py, line 7, in charge`; only for tasks"""

class RunFile(TypedDict):
    """RunFile is a file that a run has attached. It also works as a reference for valstorm.open."""
    belfry_file: str
    """the id of the file"""
    name: str
    """the name that the code has given it"""
    size: int
    """its size in bytes"""
    sha256: str
    """the hash of its bytes, in hexadecimal"""
    run: str
    """the id of the run that has attached it"""
    attempt: int
    """the attempt that has attached it"""
    attached_date: str
    """when it was stored"""
    expires_date: str
    """when Belfry removes it, unless its run is unfinished"""
    gone: NotRequired[bool]
    """its bytes have expired or were erased"""

class RunFiles(TypedDict):
    """RunFiles is the response of run.files."""
    files: list[RunFile]
    """those of the run, oldest first. The files of other runs follow, if its result or its steps refer to them"""
    truncated: NotRequired[bool]
    """true if the list has no room for all files of other runs"""

class RunLogs(TypedDict):
    """RunLogs is the response of run.logs."""
    lines: list[LogLine]
    """the lines of output"""
    truncated: bool
    """true if output is missing: it is left out, was lost, or is no longer kept. In a response to a request without the fields after and wait, it is also true with `more`"""
    missing: NotRequired[str]
    """names the lines that were lost or are no longer kept, such as "lines 3 to 7"
    """
    history_since: NotRequired[str]
    """when history begins. It is set if the run is older, and lines or earlier attempts are missing"""
    left_out: NotRequired[LeftOut]
    """says which part of a long output is not kept: neither its beginning nor its end"""
    live: NotRequired[list[LogLine]]
    """the lines that may still change, such as a progress bar. They follow `lines`. Each response about a running attempt has all of them"""
    more: bool
    """true if the response has no room for lines that are there already: request them with `next`"""
    attempt: int
    """the attempt that printed the lines. Without lines it is the last attempt that has begun, or 0"""
    error: NotRequired[RunError]
    """why that attempt failed. It comes with the last lines"""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """the status of the run"""
    has_steps: NotRequired[bool]
    """true if each attempt continues where the last one ended. So a response has the lines of all attempts"""
    waiting: NotRequired[Wait]
    """the step in which the run waits"""
    progress: NotRequired[Progress]
    """that of the run. A change of it ends a wait"""
    next: str
    """the field after of the next request, which gets the lines that follow"""
    ended: bool
    """true if no more lines follow: the run has ended, or the attempt that was asked for"""

class RunPage(TypedDict):
    """RunPage is one page of a list. `next` is "" on the last page."""
    records: list[Run]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class RunStep(TypedDict):
    """RunStep is a step of a run: one that has ended, or the one in which the run waits."""
    status: Literal["Completed", "Failed", "Skipped", "Waiting", "Canceled"]
    """the state of the step; a wait is "Canceled" if its run was canceled"""
    attempt: int
    """the attempt of the run that did the step, or ended in it. It is 0 for a step that run.retry has kept"""
    name: str
    """the name of the step, unique within the run"""
    kind: Literal["step", "sleep", "wait_for", "call", "call_each"]
    """which function of `valstorm` made the step"""
    thread: NotRequired[bool]
    """true if the step ran outside the main thread"""
    tries: NotRequired[int]
    """how many attempts a step of the kind `step` took"""
    started_date: NotRequired[str]
    """when the step began"""
    finished_date: NotRequired[str]
    """when it ended"""
    result: NotRequired[Any]
    """what it returned"""
    error: NotRequired[RunError]
    """why it failed"""
    failures: NotRequired[list[CallFailure]]
    """the calls of a `call_each` that have failed; `result` has `null` at their positions"""
    signal: NotRequired[str]
    """the name of the signal that a `wait_for` has taken"""
    skipped: NotRequired[bool]
    """true if a user has ended the wait early, or the condition of an automation's step was false"""
    condition: NotRequired[str]
    """the false condition of a skipped step, with its values"""
    logs: NotRequired[list[LogLine]]
    """the beginning of its output"""
    choices: NotRequired[bool]
    """true if this is no step of the code, and `result` has the outcomes of its races; only events have it"""
    fingerprint: NotRequired[int]
    """a checksum of the step's arguments"""
    approval: NotRequired[bool]
    """true for a wait with `by`, which a rerun keeps only with the same data"""
    checksums: NotRequired[dict[str, int]]
    """a checksum of each argument, by its name; only events have them"""
    in_place_of: NotRequired[list[str]]
    """has the approvers that the code named, if a stand-in has answered for them after a hand-over"""
    masks: NotRequired[list[Mask]]
    """set if `result` shows `***` in place of stored secrets; only events have it"""
    fan_out: NotRequired[FanOut]
    """set in place of `result` and `failures` if a `call_each` is large; `run.list` with `called_by` finds its runs"""
    from_rule: NotRequired[Ref]
    """the rule that has sent the signal, if a message has ended the wait. Events have only its id"""

class Seal(TypedDict):
    """Seal has the log checksum: a running hash of all stored commits."""
    seal: str
    """the log checksum, as SEQ:HASH"""

class Seam(TypedDict):
    """Seam shows where the old due times of a changed schedule end, and where the new ones begin."""
    last: NotRequired[str]
    """the last due time that got a run before the change"""
    next: NotRequired[str]
    """the first due time after the change; during a pause without an end, as if it ended now"""
    warning: NotRequired[str]
    """set if a schedule that is due at most daily now has a day without a run"""

class Secret(TypedDict):
    """Secret describes a stored secret. It never has the value."""
    name: str
    """the name of the secret"""
    created_date: str
    """when it was first set"""
    created_by: str
    """the id of the user who first set it"""
    modified_date: str
    """when it was last set"""
    modified_by: str
    """the id of the user who last set it"""
    key_id: NotRequired[str]
    """the id of the key in secrets.key that decrypts it"""
    unreadable: NotRequired[bool]
    """true if the node's secrets.key is missing, or is not the key of this value. Set the secret again"""
    functions: NotRequired[list[Ref]]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest"""
    hooks: NotRequired[list[Ref]]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest"""
    more_users: NotRequired[int]
    """`functions` and `hooks` name the secret. A long list is shortened, and `more_users` counts the rest"""

class Secrets(TypedDict):
    """Secrets is the response of secret.list, whose request is `secret.list`. The secrets are sorted by name."""
    secrets: list[Secret]
    """all stored secrets"""
    key_id: NotRequired[str]
    """the id of the first key in the node's secrets.key, which encrypts new values"""

class Sent(TypedDict):
    """Sent says what the rules have done with a message."""
    id: NotRequired[str]
    """names the message in the log. It is "" if no rule has matched: then nothing is stored"""
    repeated: NotRequired[bool]
    """true for a duplicate, which has changed nothing"""
    created: list[Effect]
    """the items that rules have created"""
    canceled: list[Effect]
    """the items that rules have canceled, through cancel_on or for a new item"""
    other: NotRequired[list[Effect]]
    """has the effects that neither created nor canceled an item"""
    dropped: NotRequired[list[str]]
    """has the ids of the paused rules that have dropped a stored message"""
    original: NotRequired[str]
    """the id of the first message, if this one has reached only rules that had missed it"""
    error: NotRequired[Error]
    """set in the results of send_many, for a message that was refused"""
    names: NotRequired[dict[str, str]]
    """the names of the rules in the effects, by id. In message.send_many, they stand beside the results"""
    hidden: NotRequired[list[str]]
    """the fields that the role of the caller may not see"""

class SentMany(TypedDict):
    """SentMany is the response of send_many, in the order of the request."""
    results: list[Sent]
    """the outcome of each message"""
    partial: NotRequired[bool]
    """true if the results have only the fields id, repeated and error, as whole ones would be too long for one response"""
    names: NotRequired[dict[str, str]]
    """the names of the rules in the effects, by id"""

class SetRole(TypedDict):
    """SetRole is the request of user.set_role, and its response."""
    id: str
    """the id of the user"""
    role: Literal["none", "viewer", "sender", "editor", "auditor", "operator", "maintainer"]
    """the new role"""
    note: NotRequired[str]
    """a warning in the response"""

class Settlement(TypedDict):
    """Settlement is a person's statement that a due time needs no further run."""
    run: NotRequired[str]
    """the run that has done the work; absent if the due time is waived"""
    reason: NotRequired[str]
    """the reason that the user gave"""
    by: str
    """the id of the user"""
    date: str
    """when the user settled it"""

class Source(TypedDict):
    """Source says what caused a run: an item, a schedule or a call."""
    kind: str
    """item, trigger or call"""
    id: str
    """the id of the item or the schedule; for a call, of the function or the automation"""

_StatsStepKeywords = TypedDict("_StatsStepKeywords", {"from": str})

class StatsStep(_StatsStepKeywords):
    """StatsStep sums up the runs that ended in an interval."""
    completed: int
    """how many runs completed"""
    failed: int
    """how many runs failed"""
    typical_ms: int
    """the median: half of the runs took longer. It is 0 if no code ran"""
    slowest_ms: int
    """the duration of the slowest run, in milliseconds"""

class StatsView(TypedDict):
    """StatsView has the statistics of runs. It divides the time since the first run into at most `31` intervals."""
    since: str
    """the start of the period"""
    until: str
    """when Belfry responded"""
    completed: int
    """how many runs completed"""
    failed: int
    """how many runs failed"""
    typical_ms: int
    """the median: half of the runs took longer. It is 0 if no code ran"""
    slowest_ms: int
    """the duration of the slowest run, in milliseconds"""
    slowest_run: NotRequired[str]
    """the id of the slowest run"""
    step_ms: int
    """the length of an interval, in milliseconds"""
    steps: list[StatsStep]
    """the intervals that have runs, the earliest first"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class Step(TypedDict):
    """Step is one step of an automation. It has one of `function`, `automation` and `wait`."""
    name: str
    """the name of the step, unique in the automation"""
    function: NotRequired[Ref]
    """the function to run"""
    data: dict[str, Any]
    """the arguments; strings may have `{{ expressions }}`"""
    when: NotRequired[str]
    """a condition; the step is skipped if it is false"""
    continue_on_error: bool
    """true if the run continues after this step fails"""
    automation: NotRequired[Ref]
    """the automation to run"""
    each: NotRequired[str]
    """an expression that gives a list: one run for each element"""
    retry: NotRequired[Retry]
    """how failed attempts are retried; default: as in the automation's run, or else as the function says"""
    timeout: NotRequired[str]
    """how long each attempt may take; default: as the function says"""
    wait: NotRequired[StepWait]
    """what the step waits for"""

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
    """a duration with `{{ expressions }}`"""
    until: NotRequired[str]
    """a time, such as "a day before {{ data.due }} at 9:00 in Europe/Berlin"
    """
    signal: NotRequired[list[str]]
    """the names of the signals that end the wait"""
    timeout: NotRequired[str]
    """ends a wait for a signal after this duration"""
    by: NotRequired[list[str]]
    """the ids of the users whose signals end the wait; each may have `{{ expressions }}`"""

class StoredVariable(TypedDict):
    """StoredVariable is a plain setting for functions. Belfry neither encrypts nor masks it."""
    name: str
    """the name of the variable"""
    value: str
    """its value"""
    created_date: str
    """when it was first set"""
    created_by: str
    """the id of the user who first set it"""
    modified_date: str
    """when it was last changed"""
    modified_by: str
    """the id of the user who last changed it"""
    overridden: NotRequired[bool]
    """true if a secret has the same name, so functions get the secret's value"""
    functions: NotRequired[list[Ref]]
    """have the name in their env, or a pattern that matches it. A long list is shortened, and `more_users` counts the rest"""
    more_users: NotRequired[int]
    """`functions` have the name in their env, or a pattern that matches it. A long list is shortened, and `more_users` counts the rest"""
    note: NotRequired[str]
    """warns, in the response of variable.set, of a value that looks like an API key"""

class StoredVariables(TypedDict):
    """StoredVariables is the response of variable.list, whose request is `secret.list`."""
    variables: list[StoredVariable]
    """all stored variables, sorted by name"""

class StreamStatus(TypedDict):
    """StreamStatus is the status of the event stream."""
    messages: int
    """how many commits it has"""
    bytes: int
    """the size of the messages, before compression. They take less room on the disk"""
    last_seq: int
    """the sequence of the last commit"""
    replicas: int
    """how many copies it should have"""
    leader: str
    """the NATS server that leads the stream"""
    current_replicas: NotRequired[int]
    """how many replicas respond and have caught up. It is 0 while that is unknown"""
    meta_leader: NotRequired[str]
    """the node whose NATS server leads JetStream's meta group, which places streams. It is "" with an external NATS, on a single node, and while it is unknown"""

_TaskKeywords = TypedDict("_TaskKeywords", {"async": NotRequired[bool]})

class Task(_TaskKeywords):
    """Task is a function that an installed application defines. Only executors that were started with --app run it."""
    name: str
    """its name in the application; executors find it by this alone"""
    app: NotRequired[str]
    """the application, such as shop.celery"""
    module: NotRequired[str]
    """the module that defines it"""
    signature: NotRequired[str]
    """its parameters as Python writes them, such as "order_id, notify=False"
    """
    hash: NotRequired[str]
    """changes with the task's source and its signature. It misses a change to a helper that the task calls"""
    types_hash: NotRequired[str]
    """changes with the types of a typed task's parameters, such as the fields of a dataclass"""
    model_fields: NotRequired[str]
    """lists the fields of the pydantic models in its parameters, such as "order.id order.total"
    """
    schema: NotRequired[str]
    """a JSON `schema` of a typed task's data, as text. An import converts the cells of a sheet with it"""
    on_abort: NotRequired[str]
    """names the function that tells the application of a cancel, or of a failure that it has not recorded"""
    code_pool: NotRequired[str]
    """the queue in the code of a Django or Celery task. A new item that names it runs in the function's pool"""

_TaskInputKeywords = TypedDict("_TaskInputKeywords", {"async": NotRequired[bool | None]})

class TaskInput(_TaskInputKeywords):
    """TaskInput is a function that an installed application defines. Only executors that were started with --app run it."""
    name: _String
    """its name in the application; executors find it by this alone"""
    app: NotRequired[_String | None]
    """the application, such as shop.celery"""
    module: NotRequired[_String | None]
    """the module that defines it"""
    signature: NotRequired[_String | None]
    """its parameters as Python writes them, such as "order_id, notify=False"
    """
    hash: NotRequired[_String | None]
    """changes with the task's source and its signature. It misses a change to a helper that the task calls"""
    types_hash: NotRequired[_String | None]
    """changes with the types of a typed task's parameters, such as the fields of a dataclass"""
    model_fields: NotRequired[_String | None]
    """lists the fields of the pydantic models in its parameters, such as "order.id order.total"
    """
    schema: NotRequired[_String | None]
    """a JSON `schema` of a typed task's data, as text. An import converts the cells of a sheet with it"""
    on_abort: NotRequired[_String | None]
    """names the function that tells the application of a cancel, or of a failure that it has not recorded"""
    code_pool: NotRequired[_String | None]
    """the queue in the code of a Django or Celery task. A new item that names it runs in the function's pool"""

class TestedItem(TypedDict):
    """TestedItem is an item that is not stored."""
    name: str
    """the name that the item would have"""
    description: str
    """a description for people, at most 10,000 characters"""
    run_date_time: str
    """the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now"""
    function: NotRequired[Ref]
    """the function to run; give this or `automation`"""
    data: dict[str, Any]
    """the arguments of the function, at most 256 KiB"""
    running_user: str
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    priority: int
    """among the items that are due, those with the highest number run first"""
    retry: Retry | None
    """how failed attempts are retried; default: as the function says"""
    automation: NotRequired[Ref]
    """the automation to run, in place of `function`"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    key: NotRequired[str]
    """the idempotency key, at most 500 characters: no other unfinished item or run has it. It never changes"""
    pool: NotRequired[str]
    """the pool that runs it; absent for that of the function. Only for the task of an application"""
    scheduled_by: NotRequired[str]
    """the id of the run whose code created it"""
    rule: NotRequired[str]
    """the rule that created it"""
    count: NotRequired[int]
    """how many messages of the rule it stands for"""
    led_by: NotRequired[list[str]]
    """the ids of the rules that led to it; these rules do not match its events"""

class TestedSignal(TypedDict):
    """TestedSignal is a signal that is not sent."""
    name: str
    """the name of the signal"""
    run: str
    """the id of the run that would get it"""
    key: str
    """the key of that run"""
    data: dict[str, Any]
    """the payload of the signal"""

class TextMatch(TypedDict):
    """TextMatch says where a search has found its text. If the text occurs several times, it names one place."""
    field: str
    """name, function, title, key, description, data, result, error, cancel_reason, file_name or output"""
    path: NotRequired[str]
    """the place within data or a result, such as customer.email"""
    step: NotRequired[str]
    """the name of the step, if the field belongs to one"""
    attempt: NotRequired[int]
    """the attempt, if the text is in output or an error that the run's record does not contain"""
    excerpt: str
    """the text with its surroundings, in one line"""

class TimelineRow(TypedDict):
    """TimelineRow is a schedule, or a function or an automation with its items and calls."""
    trigger: NotRequired[Ref]
    """the schedule of the row"""
    trigger_key: NotRequired[str]
    """the key of that schedule"""
    function: NotRequired[Ref]
    """the function of the row"""
    automation: NotRequired[Ref]
    """the automation of the row"""
    past: list[TimelineRuns]
    """the runs that have ended, by interval"""
    running: list[TimelineRunning]
    """the runs in progress: at most `20`, the newest first"""
    waiting: NotRequired[int]
    """how many runs wait in a step; they are not among `future`"""
    future: list[TimelineStarts]
    """the starts to come, by interval"""
    next: NotRequired[str]
    """the next start, which may be after the period"""
    built_in: NotRequired[bool]
    """the row is that of a built-in task, or of its schedule"""
    late: NotRequired[int]
    """how many runs and items are due or blocked; they are also among `future` or `waiting`"""
    late_since: NotRequired[str]
    """since when the oldest of these has been due"""

class TimelineRunning(TypedDict):
    """TimelineRunning is a run that is in progress."""
    run: str
    """the id of the run"""
    name: str
    """the name of the run"""
    title: NotRequired[str]
    """its name for people"""
    started_date: str
    """when it started"""

_TimelineRunsKeywords = TypedDict("_TimelineRunsKeywords", {"from": str})

class TimelineRuns(_TimelineRunsKeywords):
    """TimelineRuns are the runs that failed in an interval, and the other ended runs that were created in it."""
    count: int
    """how many runs there are"""
    failed: int
    """how many of them failed"""
    canceled: int
    """how many of them were canceled"""
    run: NotRequired[str]
    """the id of the last run that failed, or of the only run"""

_TimelineStartsKeywords = TypedDict("_TimelineStartsKeywords", {"from": str})

class TimelineStarts(_TimelineStartsKeywords):
    """TimelineStarts are the starts that are due in an interval."""
    count: int
    """how many starts are due"""
    late: NotRequired[int]
    """how many of them were due before now"""

class TimelineView(TypedDict):
    """TimelineView has the runs of a period. Time is divided into intervals that begin at multiples of `step_ms`, and each interval is one entry."""
    now: str
    """when Belfry responded"""
    since: str
    """the start of the period"""
    until: str
    """the end of the period"""
    step_ms: int
    """the length of an interval, in milliseconds"""
    rows: list[TimelineRow]
    """the rows: first those with a run that is in progress or has failed, then those that start next. Other schedules with a key come last"""
    more: int
    """how many rows are left out"""
    runs: int
    """how many runs were created in the period, as run.count counts them"""
    due_items: int
    """how many queued items are due before `until`"""
    ended: int
    """how many runs have ended"""
    failed: int
    """how many runs have failed"""
    older: NotRequired[int]
    """how many of the failed runs were created before `since`"""
    running: int
    """how many runs are in progress"""
    due: int
    """how many starts are to come in the period"""
    busiest: NotRequired[TimelineStarts]
    """the interval with the most starts"""
    late: NotRequired[int]
    """how many runs and items are due or blocked, as run.queues counts them"""
    due_late: NotRequired[int]
    """how many of the starts in `due` are late; the others are upcoming"""
    upcoming_items: NotRequired[int]
    """how many queued items are first due after `now` and before `until`"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class TokenInfo(TypedDict):
    """TokenInfo describes a token, a session or a link."""
    id: str
    """the id of the token"""
    kind: Literal["token", "session", "link"]
    """whether it is a token, a session or a login link"""
    name: NotRequired[str]
    """its label"""
    created_date: str
    """when it was created"""
    created_by: str
    """the id of the user who created it"""
    expires: NotRequired[str]
    """when it expires; absent for never"""
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""
    functions: NotRequired[list[str]]
    """the functions to whose work the token is limited"""
    project: NotRequired[str]
    """the project to whose work the token is limited"""

class Tokenless(TypedDict):
    """Tokenless is a client that has connected to a node without a token."""
    node: str
    """the node to which it connected"""
    door: str
    """the listener: nats or http"""
    host: str
    """the address from which it connected"""
    name: NotRequired[str]
    """the name of the NATS connection, or the User-Agent"""
    last: str
    """when it last connected"""
    connected: NotRequired[bool]
    """its last NATS connection is still open"""

class Tokens(TypedDict):
    """Tokens is the response to user.token_list. The newest comes first."""
    tokens: list[TokenInfo]
    """the tokens, the newest first"""

class Trace(TypedDict):
    """Trace is a W3C trace context. Jobs share it, so it never changes."""
    traceparent: str
    """the header of W3C trace context, such as `00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01`"""
    tracestate: NotRequired[str]
    """the entries of vendors, at most 512 characters"""

class TraceInput(TypedDict):
    """TraceInput is a W3C trace context. Jobs share it, so it never changes."""
    traceparent: _String
    """the header of W3C trace context, such as `00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01`"""
    tracestate: NotRequired[_String | None]
    """the entries of vendors, at most 512 characters"""

class Transferred(TypedDict):
    """Transferred is the response of cluster.transfer."""
    leader: str
    """the name of the new leader"""

class Trigger(TypedDict):
    """Trigger is a schedule: it starts runs of a function or an automation at the times of a cron expression."""
    id: str
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: str
    """a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function"""
    created_date: str
    """when the record was created"""
    modified_date: str
    """when the record was last changed"""
    created_by: str
    """the id of the user who created it"""
    modified_by: str
    """the id of the user who last changed it"""
    revision: int
    """1 after the create, then one more with each event of the record"""
    seq: int
    """the sequence of the commit with the record's last event"""
    description: str
    """a description for people, at most 10,000 characters"""
    key: NotRequired[str]
    """your own identifier, at most 500 characters: no other schedule has it. It never changes"""
    cron_schedule: str
    """the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[str]
    """the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`"""
    function: NotRequired[Ref]
    """the function to run; give this or `automation`"""
    automation: NotRequired[Ref]
    """the automation to run, in place of `function`"""
    data: dict[str, Any]
    """the arguments of the function, at most 256 KiB"""
    active: bool
    """`false` while it is paused"""
    overlap: Literal["skip", "allow", "queue"]
    """whether a due time is skipped, waits or runs while another run is unfinished"""
    catch_up: Literal["latest", "none", "all"]
    """which missed due times run after an outage"""
    catch_up_window: str
    """how old a missed due time may be and still run, from `1m` to `366d`"""
    jitter: NotRequired[str]
    """delays each run by a random time up to this; at most `1d`"""
    starts_at: NotRequired[str]
    """no due time comes before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[str]
    """no due time comes after this time; without an offset, it is local in `time_zone`"""
    retry: Retry | None
    """how failed attempts are retried; default: as the function says"""
    priority: NotRequired[int]
    """the priority of its runs: among the runs that are due, those with the highest number run first"""
    start_within: NotRequired[str]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    pool: NotRequired[str]
    """the pool of its runs; absent for that of the function. Only for the task of an application"""
    timeout: NotRequired[str]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    calendar: NotRequired[Ref]
    """a calendar of closed days, which are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", "previous", ""]]
    """whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`"""
    anchor: str
    """the time from which `@every` counts"""
    served_until: NotRequired[str]
    """the end of a day that had had its run when the times changed; due times up to then are skipped as `repeated`"""
    next_run: NotRequired[str]
    """the next due time; absent while it is paused"""
    applied: NotRequired[Applied]
    """the project and the file that own the record; `null` detaches it from the project"""
    changed_by_hand: NotRequired[list[str]]
    """the fields that were changed outside the project, so that they differ from what the last `belfry apply` stored"""
    running_user: Ref
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    words: NotRequired[str]
    """the cron expression in English"""
    note: NotRequired[str]
    """possible surprises: how Belfry reads an unusual expression, and which due times of the next year do not exist or come twice; after a change, also the required parameters that `data` is missing"""
    last_run: NotRequired[LastRun]
    """the newest run, apart from those of backfills"""
    pause_reason: NotRequired[str]
    """why it is paused"""
    paused_until: NotRequired[str]
    """when Belfry resumes it"""
    backfill: NotRequired[Backfill]
    """the progress of its last backfill"""
    decided_up_to: NotRequired[str]
    """all due times up to this time have run or were skipped"""
    seam: NotRequired[Seam]
    """the last due time before a change of its times, and the first one after it; only in the response to that update"""
    masked: NotRequired[list[str]]
    """the fields that have *** in place of an encrypted value"""
    hidden: NotRequired[list[str]]
    """the fields that your role may not see; absent if the record is complete"""

class TriggerCreateRequest(TypedDict):
    """The request of `trigger.create`."""
    id: NotRequired[_String | None]
    """the id, which Belfry generates. A create may give its own: the prefix of the kind, such as `sci_` for items, and 16 to 36 letters and digits"""
    name: NotRequired[_String | None]
    """a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    cron_schedule: _String
    """the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[_String | None]
    """the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run; give this or `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    data: NotRequired[_Object | None]
    """the arguments of the function, at most 256 KiB"""
    active: NotRequired[bool | None]
    """`false` while it is paused"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    overlap: NotRequired[Literal["skip", "allow", "queue"] | _String | None]
    """whether a due time is skipped, waits or runs while another run is unfinished"""
    catch_up: NotRequired[Literal["latest", "none", "all"] | _String | None]
    """which missed due times run after an outage"""
    catch_up_window: NotRequired[_Duration | None]
    """how old a missed due time may be and still run, from `1m` to `366d`"""
    jitter: NotRequired[_Duration | None]
    """delays each run by a random time up to this; at most `1d`"""
    starts_at: NotRequired[_Time | None]
    """no due time comes before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[_Time | None]
    """no due time comes after this time; without an offset, it is local in `time_zone`"""
    retry: NotRequired[RetryInput | _Object | None]
    """how failed attempts are retried; default: as the function says"""
    priority: NotRequired[int | None]
    """the priority of its runs: among the runs that are due, those with the highest number run first"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    pool: NotRequired[_String | None]
    """the pool of its runs; absent for that of the function. Only for the task of an application"""
    timeout: NotRequired[_Duration | None]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    calendar: NotRequired[_String | RefByID | _Object | None]
    """a calendar of closed days, which are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", "previous", ""] | _String | None]
    """whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`"""
    key: NotRequired[_String | None]
    """your own identifier, at most 500 characters: no other schedule has it. It never changes"""
    again: NotRequired[_String | None]
    """what a create does if a schedule has its `key`: refuse it, keep the old one, or replace its fields"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    project: NotRequired[_String]
    """limits the request to this project"""

class TriggerPage(TypedDict):
    """TriggerPage is one page of a list. `next` is "" on the last page."""
    records: list[Trigger]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class TriggerUpdateRequest(TypedDict):
    """The request of `trigger.update`."""
    id: NotRequired[_String]
    """the id or the name of the schedule"""
    if_revision: NotRequired[int | None]
    """the request is a `conflict` if the record has changed since this revision"""
    name: NotRequired[_String]
    """a name of at most 200 characters; it need not be unique. Default with a `key`: the name of the function"""
    description: NotRequired[_String | None]
    """a description for people, at most 10,000 characters"""
    cron_schedule: NotRequired[_String]
    """the cron expression: five or six fields, a macro such as `@daily`, or `@every 90m`"""
    time_zone: NotRequired[_String | None]
    """the time zone of `cron_schedule`, such as `Europe/Berlin`; default: `UTC`"""
    function: NotRequired[_String | RefByID | _Object | None]
    """the function to run; give this or `automation`"""
    automation: NotRequired[_String | RefByID | _Object | None]
    """the automation to run, in place of `function`"""
    data: NotRequired[_Object | None]
    """the arguments of the function, at most 256 KiB"""
    active: NotRequired[bool]
    """`false` while it is paused"""
    running_user: NotRequired[_String | RefByID | _Object | None]
    """the user as whom it runs; default: its creator. Only maintainers and superusers may choose another user"""
    overlap: NotRequired[Literal["skip", "allow", "queue"] | _String | None]
    """whether a due time is skipped, waits or runs while another run is unfinished"""
    catch_up: NotRequired[Literal["latest", "none", "all"] | _String | None]
    """which missed due times run after an outage"""
    catch_up_window: NotRequired[_Duration | None]
    """how old a missed due time may be and still run, from `1m` to `366d`"""
    jitter: NotRequired[_Duration | None]
    """delays each run by a random time up to this; at most `1d`"""
    starts_at: NotRequired[_Time | None]
    """no due time comes before this time; without an offset, it is local in `time_zone`"""
    ends_at: NotRequired[_Time | None]
    """no due time comes after this time; without an offset, it is local in `time_zone`"""
    retry: NotRequired[RetryInput | _Object | None]
    """how failed attempts are retried; default: as the function says"""
    priority: NotRequired[int | None]
    """the priority of its runs: among the runs that are due, those with the highest number run first"""
    start_within: NotRequired[_Duration | None]
    """a run that has not begun this long after its due time is canceled as `expired`; `0s` for no limit"""
    pool: NotRequired[_String | None]
    """the pool of its runs; absent for that of the function. Only for the task of an application"""
    timeout: NotRequired[_Duration | None]
    """how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application"""
    calendar: NotRequired[_String | RefByID | _Object | None]
    """a calendar of closed days, which are local in `time_zone`"""
    on_closed: NotRequired[Literal["skip", "next", "previous", ""] | _String | None]
    """whether a due time on a closed day is skipped, or moves to the next or the previous open day; default with a calendar: `skip`"""
    key: NotRequired[_String]
    """your own identifier, at most 500 characters: no other schedule has it. It never changes"""
    dry_run: NotRequired[bool | None]
    """checks the request and stores nothing. The response is the record as it would be"""
    assume: NotRequired[Sequence[_String] | None]
    """lists ids of functions, automations and calendars that a dry run treats as existing"""
    applied: NotRequired[AppliedInput | _Object | None]
    """the project and the file that own the record; `null` detaches it from the project"""
    anchor: NotRequired[_Time | None]
    """read-only: only its current value is accepted"""
    served_until: NotRequired[_Time | None]
    """read-only: only its current value is accepted"""
    next_run: NotRequired[_Time | None]
    """read-only: only its current value is accepted"""
    project: NotRequired[_String]
    """limits the request to this project"""

class Unmatched(TypedDict):
    """Unmatched lists the subjects of messages on which no rule has acted, the latest first. Each node counts only while it leads, and forgets at a restart."""
    subjects: list[UnmatchedSubject]
    """the subjects, the latest first"""

class UnmatchedSubject(TypedDict):
    """UnmatchedSubject counts the unmatched messages with one subject."""
    subject: str
    """the subject of the messages"""
    count: int
    """how many messages had it"""
    last: str
    """when the last one arrived"""
    rule: NotRequired[Ref]
    """a rule that has the subject now. So its condition was false, or it was paused, or it is newer"""

class UnreadableValue(TypedDict):
    """UnreadableValue is a secret, or a value in a result or in data, that the leader cannot decrypt."""
    secret: NotRequired[str]
    """the name of the secret"""
    run: NotRequired[str]
    """the id of the run"""
    step: NotRequired[int]
    """the number of its step; absent for the run itself and its calls"""
    record: NotRequired[str]
    """in place of `run`: the id of a schedule, a rule, an automation or a message"""
    key_id: str
    """the id of the key that it needs"""
    damaged: NotRequired[bool]
    """true if secrets.key has that key, and the ciphertext does not fit it"""

class UpdatedMany(TypedDict):
    """UpdatedMany is the response of update_many. If some items are left, send the request again with the same request id."""
    matched: int
    """how many items the filters selected"""
    updated: int
    """how many of them were moved"""

class Uploaded(TypedDict):
    """Uploaded is the response of item.upload."""
    belfry_file: NotRequired[str]
    """the id of the file, once all its bytes are on disk"""
    next: int
    """until then, the offset of the part that Belfry needs; 0 again after a failover"""
    scoped: NotRequired[bool]
    """true if the token is only for some functions. It cannot send a Celery message that inflates to more than 4 MiB"""
    confidential: NotRequired[dict[str, list[str]]]
    """lists the confidential arguments by the names of their tasks, in the response to an empty value"""

class UserDeleted(TypedDict):
    """UserDeleted is the response of user.delete."""
    id: str
    """the id of the user"""
    deleted: bool
    """false in a dry run, and if the time was over before the end of a hand-over. Send the request again to continue"""
    work: NotRequired[UserWork]
    """what the user had when this request began. Only a hand-over and a dry run return it"""

class UserPage(TypedDict):
    """UserPage is one page of a list. `next` is "" on the last page."""
    records: list[dict[str, Any]]
    """the records of this page"""
    next: str
    """the cursor of the next page; "" on the last page"""
    incomplete: NotRequired[str]
    """says why records may be missing or may come twice, and what to do. It is rare"""
    searched: NotRequired[int]
    """how many records a search, or a list with the filter "where", has looked at for this page"""
    history_since: NotRequired[str]
    """when history begins. It is set only if pruning may have shortened this response"""

class UserRecord(TypedDict):
    """UserRecord is a webhook, a rule or a schedule of a user."""
    entity: str
    """the kind of the record"""
    id: str
    """the id of the record"""
    name: str
    """the name of the record"""
    file: NotRequired[str]
    """the file of the project that owns it"""

class UserToken(TypedDict):
    """UserToken is a token with the user that it logs in as."""
    user: str
    """the id of the user that it logs in as"""
    id: str
    """the id of the token"""
    kind: Literal["token", "session", "link"]
    """whether it is a token, a session or a login link"""
    name: NotRequired[str]
    """its label"""
    created_date: str
    """when it was created"""
    created_by: str
    """the id of the user who created it"""
    expires: NotRequired[str]
    """when it expires; absent for never"""
    only: NotRequired[list[str]]
    """the operations of a narrowed token"""
    functions: NotRequired[list[str]]
    """the functions to whose work the token is limited"""
    project: NotRequired[str]
    """the project to whose work the token is limited"""

class UserWork(TypedDict):
    """UserWork is what depends on a user. Each list has at most 200 entries."""
    triggers: int
    """how many schedules run as the user, active or paused"""
    rules: int
    """how many rules run as the user"""
    hooks: int
    """how many webhooks send as the user"""
    items: int
    """how many items run as the user and have not begun"""
    runs: int
    """how many runs of the user are queued, running or waiting"""
    approvals: int
    """waits that go to the successor"""
    shared_approvals: int
    """waits that stay with their other approvers"""
    stranded_approvals: int
    """waits that are left without an approver, and then need attention"""
    records: list[UserRecord]
    """the webhooks, rules and schedules"""
    tokens: list[TokenInfo]
    """the user's own tokens, which stop working"""
    tokens_for_others: list[UserToken]
    """tokens and links that the user made for other users; they stay valid"""
    warnings: list[str]
    """what a person must check, one line each"""

class Variable(TypedDict):
    """Variable says where a name that functions or webhooks use gets its value."""
    name: str
    """the name of the variable, or a pattern that matches nothing"""
    stored: NotRequired[bool]
    """a stored secret has this name, and Belfry can decrypt it"""
    plain: NotRequired[bool]
    """true if a stored variable has this name. A stored secret wins over it"""
    in_file: NotRequired[bool]
    """true if a file of an executor has the name, or for a webhook a file of the leader. That value wins"""
    problem: NotRequired[str]
    """says why runs or deliveries fail, or that a pattern matches nothing. `affects` names the first function or webhook of which that is true"""
    affects: NotRequired[Ref]
    """`problem` says why runs or deliveries fail, or that a pattern matches nothing. `affects` names the first function or webhook of which that is true"""

class Variables(TypedDict):
    """Variables is the response of secret.check. Those with a problem come first, and then they are sorted by name."""
    variables: list[Variable]
    """the names that were checked"""
    more: NotRequired[int]
    """how many names a long list leaves out"""

class Violation(TypedDict):
    """Violation is a part of the log that breaks a guarantee."""
    property: str
    """the code of the property that is violated"""
    seq: int
    """the commit that violates it; 0 if it is not a single one"""
    subject: NotRequired[str]
    """the id of the record, if it concerns a single one"""
    text: str
    """what is wrong, for people"""

class Wait(TypedDict):
    """Wait says what a Queued run waits for."""
    step: str
    """the name of the step"""
    kind: Literal["step", "sleep", "wait_for", "call", "call_each"]
    """which function of `valstorm` made the step"""
    until: NotRequired[str]
    """when the wait ends by itself; absent if it has no timeout"""
    signals: NotRequired[list[str]]
    """the names of the signals that end the wait"""
    by: NotRequired[list[str]]
    """the ids of the users whose signals end the wait; absent if any user's signals do"""
    in_place_of: NotRequired[list[str]]
    """has the approvers that the code named, if a hand-over has replaced them"""
    since: str
    """when the wait began"""
    calls: NotRequired[int]
    """how many runs the step has, and `calls_left` how many of them have not ended"""
    calls_left: NotRequired[int]
    """`calls` is how many runs the step has, and `calls_left` how many of them have not ended"""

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

class WorkOutcome(TypedDict):
    """WorkOutcome is the state of the work that a run has handed on."""
    status: Literal["Queued", "Processing", "Completed", "Failed", "Canceled"]
    """Processing until the last successor has ended, and then its status"""
    run: NotRequired[str]
    """the id of that successor's run, once it has ended"""
