package api

import (
	"encoding/json/jsontext"
	"reflect"

	"github.com/belfryhq/belfry/eventlog"
)

// Item is a scheduled item: it asks for one run at one time.
type Item struct {
	Meta
	Title  string `json:"title,omitzero"` // its name for people
	Status Status `json:"status"`
	eventlog.ItemSpec
	Timeout     eventlog.Duration `json:"timeout,omitzero"`
	TimeZone    string            `json:"time_zone,omitzero"`
	RunningUser eventlog.Ref      `json:"running_user"`
	Rule        eventlog.Ref      `json:"rule,omitzero"` // that made it
	Trace       *eventlog.Trace   `json:"trace,omitzero"`

	Run       string             `json:"run,omitzero"`
	Waiting   *Wait              `json:"waiting,omitzero"`
	Held      *Held              `json:"held,omitzero"`
	Progress  *eventlog.Progress `json:"progress,omitzero"`
	Started   eventlog.Time      `json:"started_date,omitzero"`
	Finished  eventlog.Time      `json:"finished_date,omitzero"`
	ColdStart *ColdStart         `json:"cold_start,omitzero"`
	Result    jsontext.Value     `json:"result,omitzero"`
	Error     *eventlog.Error    `json:"error,omitzero"`

	// TaskAliases are the other names of its task, after a rename with was.
	TaskAliases []string `json:"task_aliases,omitzero"`

	// Successor is the first item to which its completed task has handed its work on, as by Celery's replace.
	Successor string `json:"successor,omitzero"`
	// FirstRun is the run whose work it continues as a successor.
	FirstRun string `json:"first_run,omitzero"`

	// LatestRerun is set if it has failed or was canceled, and its run has a rerun. Only item.get, lists and searches have it.
	LatestRerun *Rerun `json:"latest_rerun,omitzero"`

	CanceledBy   string `json:"canceled_by,omitzero"`
	CancelReason string `json:"cancel_reason,omitzero"`

	About string     `json:"about,omitzero"` // only in lists: the beginning of its data
	Match *TextMatch `json:"match,omitzero"` // only in searches

	DataFrom string `json:"data_from,omitzero"` // only in lists: see eventlog.ItemCreated
	Batch    string `json:"batch,omitzero"`     // only in lists: the same for the items of one create_many

	// Note names the required parameters that the data is missing. Only the response to a change has it.
	Note string `json:"note,omitzero"`
	// Warning says that a job of another function had the key. Only the response to a create has it.
	Warning string `json:"warning,omitzero"`

	// Omitted names the fields that a list with Brief has left out or shortened.
	Omitted []string `json:"omitted,omitzero"`
	// ResultExcerpt is the beginning of the JSON of an omitted Result.
	ResultExcerpt string `json:"result_excerpt,omitzero"`

	Masked []string `json:"masked,omitzero"` // the fields that have *** in place of an encrypted value
	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// ItemInput creates or updates an item. RunDateTime is RFC 3339; without an
// offset it is in TimeZone. A create needs only Function: the item then has that name, and is due now.
type ItemInput struct {
	ID          string  `json:"id,omitzero"`
	IfRevision  *uint64 `json:"if_revision,omitzero"`
	Name        *string `json:"name,omitzero"`
	Description *string `json:"description,omitzero"`
	RunDateTime *string `json:"run_date_time,omitzero"`
	TimeZone    *string `json:"time_zone,omitzero"` // the zone of a RunDateTime without an offset; default: the item's, or UTC
	After       *string `json:"after,omitzero"`     // a duration from now, in place of RunDateTime
	// Key names the item in an update, in place of ID. Again is for a create.
	Key         *string        `json:"key,omitzero"`
	Again       *string        `json:"again,omitzero"` // what a create does while an unfinished item or run has its Key: refuse it, keep the old one, replace it, or follow it if it has begun
	Status      *Status        `json:"status,omitzero"`
	Function    *RefInput      `json:"function,omitzero"`
	Automation  *RefInput      `json:"automation,omitzero"`
	Data        jsontext.Value `json:"data,omitzero"`
	RunningUser *RefInput      `json:"running_user,omitzero"`
	Priority    *int           `json:"priority,omitzero"`
	Retry       *RetryInput    `json:"retry,omitzero"`
	StartWithin *string        `json:"start_within,omitzero"`
	Pool        *string        `json:"pool,omitzero"`
	Timeout     *string        `json:"timeout,omitzero"`
	// Trace replaces the headers traceparent and tracestate for this item. An update ignores it.
	Trace *eventlog.Trace `json:"trace,omitzero"`
	// Wait is how long the response to a create may wait for the end of the item, such as 30s.
	Wait string `json:"wait,omitzero"`
}

// ItemsInput is the request of create_many. Each item is read on its own, so an invalid one
// does not stop the others, unless StopAtError is set.
type ItemsInput struct {
	Items []jsontext.Value `json:"items"`
	// StopAtError stores no item after the first refused one, whose error is then the last of the results.
	StopAtError bool `json:"stop_at_error,omitzero"`
}

// ItemsReplace is the request of replace_many.
type ItemsReplace struct {
	Items []jsontext.Value `json:"items"` // as for create_many
	// Replaces has the id of a queued item for each of Items, or "" for one that replaces none.
	Replaces []string `json:"replaces"`
}

// ItemResult is one of create_many's results: a record or an error.
type ItemResult struct {
	*Item
	Error *Error
}

// ItemResults is the response of create_many, in the order of the request.
type ItemResults struct {
	Results []ItemResult `json:"results"` // the item or an error, for each item of the request
	// Partial says that the records are shortened, as whole ones would be too long for one response.
	// They omit data, result and error. If that is not enough, they have only id, revision, seq and
	// status. item.get returns the whole record.
	Partial bool `json:"partial,omitzero"`
	// Existing are the indexes, from 0, of items that existed before with the same id or key.
	Existing []int `json:"existing,omitzero"`
}

// ItemFilter selects items: those that fit every field that is set.
type ItemFilter struct {
	// IDs selects these items, at most ManyMax. nil selects all items that fit the other fields, and []string{} selects
	// none. So a list that append fills must begin as []string{}: else CancelItems cancels too much if it stays empty.
	IDs      []string  `json:"ids,omitzero"`      // at most ManyMax ids; an empty list selects no item
	Status   Status    `json:"status,omitzero"`   // selects the items with this status
	Function *RefInput `json:"function,omitzero"` // selects the items of this function or automation
	// RunningUser selects items that run as this user.
	RunningUser *RefInput `json:"running_user,omitzero"`
	Name        string    `json:"name,omitzero"`       // a part of the name, in upper or lower case
	Key         string    `json:"key,omitzero"`        // selects by key; with * at its end, by the beginning of the key
	Rule        *RefInput `json:"rule,omitzero"`       // selects the items that this rule has made
	ListName    string    `json:"list,omitzero"`       // selects the items that imports of the list with this name have made
	DueAfter    string    `json:"due_after,omitzero"`  // selects the items that are due at or after this time
	DueBefore   string    `json:"due_before,omitzero"` // selects the items that are due before this time
	// WithoutBuiltIn leaves out the items of built-in tasks, such as celery.chord_unlock, unless they have failed.
	WithoutBuiltIn bool `json:"without_built_in,omitzero"`
}

// IsZero reports whether no field is set, so that the filter selects every item.
func (f ItemFilter) IsZero() bool { return reflect.ValueOf(f).IsZero() }

// ItemList filters items.
type ItemList struct {
	List
	ItemFilter
	// Order sorts by due time if it is OrderDue. Defaults to the newest first.
	Order string `json:"order,omitzero"`
	Where *Where `json:"where,omitzero"` // selects by values in the data, such as {"customer.id": 5}
	// Partial lets a list with the filter "name" respond at once, as a search does: a page may be short or empty and still have a next.
	Partial bool `json:"partial,omitzero"`
	// ExpiredSince selects the items that Belfry has canceled since this time for missing their start_within, unless they were rerun.
	ExpiredSince string `json:"expired_since,omitzero"`
	// Brief leaves out contents above 1 KiB, so that a page has room for more records. Each record names them in omitted.
	Brief bool `json:"brief,omitzero"`
}

// OrderDue lists unfinished items first, the soonest at the top, and then those that have ended, the latest
// at the top.
const OrderDue = "due"

// CancelMany cancels the queued items that a filter selects. With DryRun they are
// only counted.
type CancelMany struct {
	ItemFilter
	Reason string `json:"reason,omitzero"`
	DryRun bool   `json:"dry_run,omitzero"`
}

// CanceledMany counts the items or runs that were selected and canceled. If some are left, send the request again.
type CanceledMany struct {
	Matched  int `json:"matched"`  // how many the filters selected
	Canceled int `json:"canceled"` // how many of them were canceled
	// Left is how many unfinished runs match the filter of item.cancel_many and continue, as they are Processing or have no item.
	Left int `json:"left,omitzero"`
}

// UpdateMany moves the queued items that a filter selects to another time. With DryRun they are only
// counted.
type UpdateMany struct {
	ItemFilter
	Set    ItemMove `json:"set,omitzero"` // the new time
	DryRun bool     `json:"dry_run,omitzero"`
}

// ItemMove is the new time of items. Set one of the fields.
type ItemMove struct {
	RunDateTime string `json:"run_date_time,omitzero"` // the new time of all selected items
	TimeZone    string `json:"time_zone,omitzero"`     // the zone of a RunDateTime without an offset, which the items then keep; default: each item's
	By          string `json:"by,omitzero"`            // moves each item by a duration, such as 1h or -30m
}

// UpdatedMany is the response of update_many. If some items are left, send the request again with the same request id.
type UpdatedMany struct {
	Matched int `json:"matched"` // how many items the filters selected
	Updated int `json:"updated"` // how many of them were moved
}

func itemKind() Kind {
	fields := []Field{
		{Name: "name", Means: "a name of at most 200 characters; it need not be unique. In `item.create`, it defaults to the name of the function", Help: "its `NAME`"},
		descriptionField(),
		{Name: "note", Means: "names the required parameters that `data` is missing; only in the response to a change"},
		keyWarningField("a create"),
		{Name: "status", Means: "the state of the item. In an update, `Canceled` cancels it"},
		{Name: "run_date_time", Means: "the due time; an item whose time has passed is due at once. Give this or `after`. Without both, `item.create` makes the item due now", Flag: "at", Help: "when to run: a `TIME` such as 2099-12-24T18:00:00Z, in UTC unless it has an offset"},
		{Name: "time_zone", Means: "the zone that its run sees as `run.time_zone`; absent for UTC. In a request, also the zone of a `run_date_time` without an offset"},
	}
	fields = append(fields, jobFields()...)
	fields = append(fields,
		runningUserField(),
		Field{Name: "priority", Means: "among the items that are due, those with the highest number run first", Help: "higher `NUMBER`s first among those that are due", Default: "0"},
		retryField(),
		startWithinField("an item"),
		Field{Name: "pool", Means: "the pool that runs it; absent for that of the function. Only for the task of an application", Help: "the `POOL` that runs it, if the function is an application's task (default: the function's)"},
		Field{Name: "timeout", Means: "how long each attempt may take, at most `7d`; absent or `0s` for the timeout of the function. Only for the task of an application", Help: "how long it may take, if the function is an application's task: a `DURATION` such as 90s (default: the function's)"},
		Field{
			Name: "key", Means: "the [idempotency key](../idempotency.md), at most 500 characters: no other unfinished item or run has it. It never changes",
			Help: "its idempotency `KEY`, such as lead/42/follow-up: no other unfinished item or run has it",
		},
		Field{Name: "trace", Means: "its [W3C trace context](../tracing.md). In a create, it replaces the headers `traceparent` and `tracestate`. It never changes"},
		Field{Name: "scheduled_by", Means: "the id of the run whose code created it"},
		Field{Name: "rule", Means: "the rule that created it"},
		Field{Name: "count", Means: "how many messages of the rule it stands for"},
		Field{Name: "led_by", Means: "the ids of the rules that led to it; these rules do not match its events"},
		Field{Name: "run", Means: "the id of its run, once that has begun"},
		Field{Name: "waiting", Means: "the step in which its run waits"},
		heldField(),
		Field{Name: "title", Means: "its name for people: the `name` that a person, a schedule or a rule has given, or else its function and first arguments, such as `shop.charge(order_id=4711)`. Its form may change"},
		Field{Name: "about", Means: "the first strings and numbers of its data, as a label; only in lists"},
		dataFromField(),
		Field{Name: "batch", Means: "an opaque string that the items of one `item.create_many` share; only in lists"},
		Field{Name: "match", Means: "where `item.search` has found its text"},
	)
	return Kind{
		Entity: eventlog.EntityItem, About: "scheduled items: one run of a function at one time",
		Record: Item{}, Input: ItemInput{},
		Create: `{"function":"x"}`, CreateHelp: "enqueue one run, now or for a later time",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"STATUS", []string{"status"}}, {"DUE", []string{"run_date_time"}},
			{"FUNCTION", []string{"function", "automation"}}, {"PRIORITY", []string{"priority"}}, {"FINISHED", []string{"finished_date"}}, {"ERROR", []string{"error"}},
		},
		Fields: append(fields, endFields()...),
		Examples: []string{
			"belfry item create --function hello",
			`belfry item create --name greet --in 3d --function hello --data '{"to": "Ann"}'`,
			"belfry item create --name greet --at 2099-12-24T18:00:00Z --function hello",
			`belfry item create --name greet --at "2099-03-01 09:00" --time-zone Europe/Berlin --function hello`,
			"belfry item create --function hello --wait --follow",
			"belfry item create --name greet --key lead/42/greet --again replace --in 1d --function hello",
			"belfry item create --key doc/7/index --again follow --in 5s --function hello",
			"belfry item get greet",
			"belfry item get --key lead/42/greet",
			"belfry item list --key 'lead/42/*'",
			"belfry item list --status Queued --due-before 2099-12-24T00:00:00Z",
			"belfry item search ann@example.com",
			"belfry item count --status Queued --due-before +1d",
			"belfry item update greet --at 2099-12-24T18:00:00Z",
			`belfry item cancel greet --reason "sent manually"`,
			"belfry item cancel --key lead/42/greet",
		},
	}
}

func keyWarningField(request string) Field {
	return Field{Name: "warning", Means: "names both functions if a job of [another function had the key](../idempotency.md#keys-of-different-functions); only in the response to " + request}
}

func dataFromField() Field {
	return Field{Name: "data_from", Means: "`rule`, `message` or `code`, if one of these has given it its data, as in `run.data_from`; only in lists"}
}

// endFields describe how an item or a run has ended.
func endFields() []Field {
	return []Field{
		{Name: "started_date", Means: "when its run started"}, {Name: "finished_date", Means: "when it ended"}, {Name: "result", Means: "what the function returned"},
		{Name: "error", Means: "why it failed"}, {Name: "canceled_by", Means: "the id of the user who canceled it"}, {Name: "cancel_reason", Means: "why it was canceled"},
		{Name: "cold_start", Means: "set if the last attempt needed a new worker: see [cold starts](../workers.md)"},
		{Name: "progress", Means: "how far the code has come: see [progress](../progress.md)"},
		{Name: "omitted", Means: "the fields that a [list with `brief`](../api.md#leave-out-large-contents) has left out or shortened"},
		{Name: "result_excerpt", Means: "the beginning of the result's JSON, if `omitted` names `result`"},
	}
}

// ItemStart makes an item due now. An item that is already due keeps its time, and so its position in the queue.
type ItemStart struct {
	ID  string `json:"id,omitzero"`  // the id or the name of the item
	Key string `json:"key,omitzero"` // in place of ID
}
