// Package check is the judge: it reads the event log and reports what must not be there.
//
// It imports nothing of the product, so it does not share the product's mistakes. It has
// its own fold of the events and its own evaluator of schedules, in crontab. It uses no
// clock, no network and no files but the database of time zones: the same input gives the same
// violations.
//
//	the log ──────────▶ Commit … Finish ─┐ one pass, in order
//	each node's log ──▶ Replica          │
//	clients' ops ─────▶ History          ├─▶ Violations, First, Outcome
//	functions' lines ─▶ Lines, Journal   │
//	faults ───────────▶ Faults           │   (before the three above)
//	states, signs ────▶ Hashes, Readiness┘
//
// Some properties hold only when no request and no run is under way. These functions judge
// them: AllEnded, AllDecided, AllDecidedFor, AllResolved, Owned, Restored. Enough fails a test
// in which too little happened.
//
// # Properties
//
// Of the log, judged by Commit unless another function is named:
//
//	L1  History: an acknowledged change is at the revision and sequence of its answer.
//	    A create or deletion without a record is found by its cause.
//	    Lines: an item or a step that a run was told is stored exists.
//	L2  No event id is there twice. The events of one request within ten minutes are in one
//	    commit, each once. A request for many records concerns each one once. In a partition, no other request of the same caller has its id.
//	    An item that a run schedules: the run is under way, both run as the same user,
//	    and without a request the item's id follows from the run, the step and the name. A run that repeats another:
//	    that one has ended, and both have the same function.
//	    History: each request id in the log was sent, and not refused each time. A refused
//	    create is not there.
//	L3  Sequences are 1, 2, 3 …, and each commit is readable and has events. Finish: the log
//	    begins later only up to the mark of a cleared cut.
//	    Replica: the same on each node.
//	L4  Replica: each sequence has the same subject and bytes (by a hash of 64 bits), and the
//	    replica is not longer than the log.
//	L5  History: a change that was requested after an acknowledgement is later in the log.
//	    Without a request id, only creates are judged.
//	L6  revision counts up by one, and prev is the previous commit of the entity.
//	L7  The process that was elected last has written it, and the partition is that of the
//	    entity. A process that another one of its node has replaced writes nothing more.
//	    In logs of earlier releases, up to the first election, the owner of the partition has
//	    written it.
//
// Of schedules, judged by Commit and Finish unless another function is named:
//
//	C1  One claim is open at a time. No attempt is claimed twice, and no run fires twice.
//	C2  While a trigger is active, each occurrence of its schedule has exactly one outcome.
//	    It has another one only if the trigger was resumed after the clock was ahead.
//	    Finish judges up to the last outcome, AllDecided up to a moment.
//	C3  Nothing is decided or claimed before its time. Lines: nothing starts before it. With
//	    Lateness, nothing starts too late, apart from faults.
//	C4  All outcomes and each next_run are occurrences by crontab, in the trigger's time zone
//	    and under its calendar.
//	C5  A paused trigger has no claim of a first attempt, and no waiting run. A pause with
//	    an end lasts until then.
//	    History: the same after an acknowledged pause that the log does not have.
//	C6  A run has the target, data, user, retry, name and time zone of the trigger's current revision.
//	    A claim has the item's current time. The code is the newest before the claim, up to the
//	    first step or wait. Only the run of a draft has the version -1, and it has no other.
//	C7  Nothing follows the deletion of an entity: no event, no claim of its runs, and no
//	    completed run of a function that was deleted before the claim. No item waits after the
//	    deletion of its rule. A run with steps or a wait goes on without its trigger or rule.
//	    AllResolved: no active trigger refers to a deleted record.
//	    History: no claim after an acknowledged cancel or deletion that the log does not have.
//	C8  The numbers of skipped and repeated occurrences are right, "latest" starts one run,
//	    and none starts after its window. "all" skips none as missed. A backfill runs each of its
//	    occurrences in order, or ends with a reason. A backfill of missing or needed times runs none that
//	    has a success, an open run or a settlement. A user settles only such a missing time, and
//	    assigns only a completed run. A run that hands its work on is no success, and has created its successor.
//	C9  With overlap "skip" or "queue" one run is open, including runs by hand. Occurrences that
//	    must wait are not skipped. A backfill has one open run, and lets live occurrences go first.
//	    A run is open until the last item has ended that is part of it. Such an item names the work of its sender.
//
// Of runs, judged by Commit unless another function is named:
//
//	R1  Only allowed changes of the status. The first event is the creation.
//	R2  The end of an attempt has the run, attempt, executor and incarnation of the claim.
//	    Lines: the same for the journal, and a completed attempt ended there before its
//	    result was stored. An election names the stream of the first commit, or of the last restore.
//	R3  Attempts are 1, 2, 3 … A claim that is handed back as unstarted has stored no step and no
//	    item, and later claims count it. For C5, C7, M2, M5, M6, Q3, Q6 and R6, it was never made.
//	    A run that a version of its task declines keeps its attempts.
//	R4  Nothing follows the end.
//	R5  No run is interrupted more than a hundred times within a minute, unless the leader recalls it.
//	    Each shared worker that a run loses has several runs, and at most a tenth of those of the last, rounded up.
//	R6  Lines: each line has a claim and begins after it, each attempt has one line, and each
//	    completed run of a function has one. Journal: the same by counts alone.
//	R8  AllEnded: each item and run has exactly one end.
//	R9  A cancel or an unrecorded failure of a task has one item of its on_abort in the same commit. Such
//	    an item has none itself, nor has a moved job, or a queued job of a schedule or a rule. Likewise, each
//	    failure has one item of on_failure, except that of a test run. Such an item and its reruns have neither.
//
// Of keys, messages and rules, judged by Commit:
//
//	K1  No two open items or runs have the same key, and a key never changes. The same holds among triggers.
//	M1  The events after a message are those that its effects name, with their key, time and
//	    count. No other event is the work of a rule. Only the commit of a hand-back may also merge two
//	    items of a key, with the sum of their counts. A stopped run may pass its count on as it is canceled.
//	M2  The current revision of the rule allows each effect: by its subjects, its status, again
//	    and a cancel that came early. That holds as long as the rule says, and never after an item
//	    that has run. A new item has the rule's name, target, user and delay.
//	    A signal has the rule's name for it, comes from no user, and is dropped only if its key has no run.
//	M3  An active rule without a condition acts on each stored message and each event that it
//	    matches, in the same commit, or counts a failure. It reads the triggers that it matches.
//	    The failure of another rule counts as an event, if the subject names the kind.
//	    The end of a run that hands its work on may come with that of a successor.
//	    No rule acts twice on an event, or on a subject with the same id of the sender.
//	    A message that names a rule is seen by that rule alone.
//	M4  No rule acts on what it has led to, also through other rules, scheduled items and
//	    repeated runs. led_by names exactly these rules.
//	M5  With "keep" and "replace", the items of a key start at_most_every apart, unless a
//	    caller has moved the later one.
//	M6  No item has its first claim while its rule is paused. For M2 and M3, a pause with keep_messages counts as active.
//	M7  A resend or a replay reaches only rules that dropped its original or failed on it, and each once.
//	    It makes no item for a key that cancel_on has named after the original, and cancels or signals no item of a newer message.
//
// Of steps, judged by Commit unless another function is named:
//
//	S1  Steps are 1, 2, 3 …, and their names are unique. A run keeps only steps of the run
//	    that it repeats.
//	S2  Only the attempt that holds the claim stores a step of the kind "step". One that has
//	    failed for good may also follow the end of its attempt, in the same commit.
//	S3  A wait ends once, and not before its time, unless by a signal or a caller's skip. No
//	    claim comes while it is open.
//	S4  A wait takes the oldest kept signal of its names, in the commit in which both are
//	    there. Each signal is taken once. A run that ends may pass its kept signals to the
//	    successor that it has scheduled under its key, each once. A rerun, or an item that
//	    replaces a queued one, may get them with its creation.
//	S5  The version of the code stays from the first step or wait on. Choices are no step.
//	S6  The calls of a step are created once each, with its target, data and user. The step
//	    ends after all of them, and fails if one has. Belfry cancels a call only after its
//	    caller has ended. AllResolved: no such call is still queued. A call continues only a
//	    failed or canceled run of its target. The items that are part of a call count as that call.
//	S7  Lines: no step runs again after its end was stored, or twice in an attempt. A step
//	    with a result ran in the attempt that has stored it.
//	S8  A wait that names users takes only a signal that one of them has sent. S4 holds among
//	    their signals, and those of other users stay kept.
//	S9  A run attaches each file once. Its id follows from the run, its name and its hash.
//
// Of limits, judged by Commit:
//
//	Q1  A function is in at most one limit. A claim names that limit, and the group of its data.
//	Q2  No claim exceeds the concurrency of its limit or of its group.
//	Q3  No period has more claims than the rate and the burst of the limit, or of a group. A
//	    changed rate counts from its change.
//	Q4  Nothing is claimed during the pause or the snooze of its limit, its group or its function.
//	Q5  A run begins within its start_within. Belfry cancels it as expired only after that.
//	Q6  With one_at_a_time, no item begins while another one of its key is under way.
//	Q7  An item with again "follow" replaces the jobs of its key that have not begun. Neither it nor a rerun that
//	    follows begins while another job of the key is under way.
//
// Of users, judged by Commit:
//
//	U1  An identity is linked to at most one user. A session or an unlink names only an identity of its user.
//	U2  A token is narrowed, also to functions, in the commit that creates it, and then gives no session.
//	U3  A hand-over takes a job or an approval only from the user who has it. From its start, that user
//	    gets no token, and their deletion leaves no open job. For L2, the successor counts as the same user.
//	    A run keeps a departed user only from itself, its caller or its original.
//
// Of secrets, judged by Commit:
//
//	E1  Each value has the form of a ciphertext, and names its key. The id follows from the name.
//	    The same holds for the mask of a result, which names its secrets and may be without a ciphertext.
//	    It holds for each reference in data. Other properties compare data without these ciphertexts, which a rekey changes.
//	    It also holds for each value of a rekey, which names the ciphertext that it replaces.
//
// Of history, judged by Commit:
//
//	H1  Each seal and each mark has the running hash of the commits before it.
//	H2  A restated record has the revision, sequence and version of its events. A job also has
//	    their status, target, key, time, attempt and number of steps. Each names its former statement.
//	H3  After a mark, a record is restated before its first event, and code before its first claim.
//	    A cut names a mark. All records, deletions, open jobs and their steps are stated since then.
//
// Of nodes:
//
//	P1  Hashes: a partition at a sequence is the same on all nodes.
//	P2  Hashes: SnapshotAndTail is the same as FullFold.
//	P3  History: a read returns at least the revision of earlier answers, except for
//	    StaleFor after a split. The log has that revision, with that status.
//	N1  Owned: the leader is alive. AllDecidedFor: work that was due was handled. In logs of
//	    earlier releases, each partition has one owner.
//	N4  Readiness: a ready node answers, except during faults.
//	B1  Restored, then Lines: what had ended before a backup is not claimed, fired or run
//	    again after it was restored.
//	B2  From a restore to its resume nothing is claimed or completed, no occurrence fires, and only a caller's change
//	    skips one. After "skip", no item or run without steps is claimed that was overdue then, unless it arrived during the hold.
//	    If the resume counts waits that are over, no run continues whose wait had run out by then, or whose call is skipped.
//	B3  A drained executor gets no claim. A drain of the cluster covers all executors. A restore ends all drains.
//
// # Parts
//
// Verdict gives each event to the parts that judge it. Each part has its own data:
//
//	stream     a hash of each message
//	writers    the leader, and the processes of each node
//	hold       the last restore and its resume
//	drains     the executors that must get no runs
//	requests   what each request did
//	chains     the events of each entity
//	functions  the newest version of each function and automation
//	jobs       items and runs, with their claims
//	steps      the steps, waits, signals and calls of jobs
//	schedules  triggers, with their occurrences by the calendar
//	keys       the open items and runs with a key
//	limits     the current revision of each limit, with its open attempts and last claims
//	expiries   the start_within of the jobs that have not begun
//	aborts     each on_abort and on_failure, and the reports that the current commit needs
//	rules      the current revision of each rule
//	messages   what rules can act on in the current commit
//	effects    the events that have to follow the current message
//	identities the user of each linked identity
//	tokens     the operations of each narrowed token
//	seal       the running hash
//	statements the marks, and what is restated since
//	past       what stands for the events that a log has lost
//
// History and Lines then compare the parts with what clients and functions saw. Findings has the
// violations of all.
//
// # A log without its beginning
//
// The judge begins at the first mark, and takes its seal and its leader on trust. It adopts older records from their
// restatements. Newer records get all properties but those of rules, M1 to M7, Q6 and R9: the log restates a rule only long
// after the rule has acted. These get fewer, besides L3, L6, L7, R1 and H1 to H3:
//
//	an older job, and one that it has scheduled, called or given its steps   C1, R2, R3, R4, R8, K1
//	an older trigger                                                         L2, C1 to C5, C7, R3
//	a trigger that is older and has a calendar, or has an older calendar     no others
//
// History, Lines and the functions that judge a quiet log need the whole log.
//
// # Time zones
//
// Governments change the clocks, and nodes may have had another database of time zones than the
// judge. With OtherZones, it leaves out an occurrence that another database explains, and counts
// it. That is an occurrence which is the next one if the clocks have another offset that the zone
// had or will have within five years. So everything is judged in UTC and in zones that keep their
// clocks. In others, an occurrence that is missing, decided twice, or wrong by another time is
// still found. Tests have one database, and do without OtherZones.
//
// An older database may be missing a zone's new offset. So a trigger.rescheduled that follows no
// change of the calendar may bring one, except in UTC: up to two hours away, in quarters of an hour.
// From then on it counts as an offset of the zone, for that trigger only.
//
// # What it cannot find
//
// The judge evaluates no expression: it does not know whether a condition holds, or which key and
// data an item should get. A message that no rule acts on is not stored, so only its sender can miss it.
// It compares neither the results of calls with that of their step, nor the steps of a run with its automation's list.
//
// It checks the group of a claim only if that is a short text in data which was stored under the
// limit. It judges no turns, and no lateness of a function that has had a limit or a snooze.
//
// Events have no limits of slots. Times of
// nodes are compared with times of functions (R6, C3) within Skew, or, if that is 0, until a
// fault changes the clock of the node.
//
// # Memory
//
// An event of an item that runs once needs about 500 bytes. Reports keep the last 4,096
// events, and at most a thousand violations.
//
// # Concurrency
//
// A Verdict is for one goroutine.
package check
