package api

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
)

// Rule turns messages, and events of Belfry, into items or signals.
type Rule struct {
	Meta
	eventlog.RuleSpec
	Edits
	RunningUser eventlog.Ref `json:"running_user"`
	PauseReason string       `json:"pause_reason,omitzero"`
	// KeepMessages says that the rule is paused, and still makes items.
	KeepMessages bool `json:"keep_messages,omitzero"`
	// Note says what a pause does with messages, one sentence to a line. After a change, it also warns of missing data.
	Note string `json:"note,omitzero"`

	// The counts are those of now, also in audit.at.
	Matched         int           `json:"matched"`
	Created         int           `json:"created"`
	Canceled        int           `json:"canceled"`
	Withheld        int           `json:"withheld"`
	Signaled        int           `json:"signaled,omitzero"`
	Failed          int           `json:"failed"`
	Open            int           `json:"open"`
	LastMatchedDate eventlog.Time `json:"last_matched_date,omitzero"`
	LastError       string        `json:"last_error,omitzero"`
	LastErrorDate   eventlog.Time `json:"last_error_date,omitzero"`

	Masked []string `json:"masked,omitzero"` // the fields that have *** in place of an encrypted value
	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// RuleInput creates or updates a rule. CancelOn is given as a whole.
type RuleInput struct {
	ID            string              `json:"id,omitzero"`
	IfRevision    *uint64             `json:"if_revision,omitzero"`
	Name          *string             `json:"name,omitzero"`
	Description   *string             `json:"description,omitzero"`
	Subject       eventlog.Subjects   `json:"subject,omitzero"`
	When          *string             `json:"when,omitzero"`
	Key           *string             `json:"key,omitzero"`
	After         *string             `json:"after,omitzero"`
	Function      *RefInput           `json:"function,omitzero"`
	Automation    *RefInput           `json:"automation,omitzero"`
	Data          jsontext.Value      `json:"data,omitzero"`
	RunningUser   *RefInput           `json:"running_user,omitzero"`
	CancelOn      []eventlog.CancelOn `json:"cancel_on,omitzero"`
	Again         *string             `json:"again,omitzero"`
	AtMostEvery   *string             `json:"at_most_every,omitzero"`
	OneAtATime    *bool               `json:"one_at_a_time,omitzero"`
	StartWithin   *string             `json:"start_within,omitzero"`
	Active        *bool               `json:"active,omitzero"`
	Signal        *string             `json:"signal,omitzero"`
	CancelOnPrune *bool               `json:"cancel_on_prune,omitzero"`
	Options
}

// RuleDelete is the request of rule.delete.
type RuleDelete struct {
	Delete
	// CancelItems cancels the rule's items that have not begun. Without it, a rule with such items is in use.
	CancelItems bool     `json:"cancel_items,omitzero"`
	DryRun      bool     `json:"dry_run,omitzero"` // checks the request, and stores nothing
	Assume      []string `json:"assume,omitzero"`  // ids of functions, automations and calendars that a dry run treats as existing
}

// RuleTest tests a rule without storing anything. It names a stored rule by ID, or has the fields of one. It brings a
// message in Event, or names a past event by Place or Run.
type RuleTest struct {
	// With ID, Subject is that of the message, and no other field may be set.
	RuleInput
	Event jsontext.Value `json:"event,omitzero"` // the data of the message
	// Delivery is what a webhook would add to Event: an object with headers and body, such as {"headers": {"x-shop": "a"}}.
	Delivery jsontext.Value `json:"delivery,omitzero"`
	// EventSubject is the subject of the message. Defaults to the rule's first subject.
	EventSubject string `json:"event_subject,omitzero"`
	Place        string `json:"place,omitzero"` // tests with the past event at this position of audit.events, in place of Event
	Run          string `json:"run,omitzero"`   // tests with the last event of the run or the item with this id
}

// RuleTested says what the rule would do now, if it were active.
type RuleTested struct {
	// Item is the item that it would make, or in which it would count the message. Without an item, Why gives the reason.
	Item *TestedItem `json:"item,omitzero"`
	Why  string      `json:"why,omitzero"`
	// Signal is the signal that it would send.
	Signal *TestedSignal `json:"signal,omitzero"`
	// Note warns of required parameters that the data of the item is missing.
	Note string `json:"note,omitzero"`
	// Failed says that Why is an error, which the rule would count as a failure.
	Failed  bool              `json:"failed,omitzero"`
	Paused  bool              `json:"paused,omitzero"` // true if the rule is paused, so that it does none of this now
	Effects []eventlog.Effect `json:"effects"`         // what the rule would do, as in message.send
	// Subject and Event are what the rule's expressions saw.
	Subject string         `json:"subject"`
	Event   jsontext.Value `json:"event"`
	// Delivery has the headers and the body fields that they saw, if the message has any.
	Delivery jsontext.Value `json:"delivery,omitzero"`
}

// TestedItem is an item that is not stored.
type TestedItem struct {
	Name string `json:"name"` // the name that the item would have
	eventlog.ItemSpec
}

// TestedSignal is a signal that is not sent.
type TestedSignal struct {
	Name string         `json:"name"` // the name of the signal
	Run  string         `json:"run"`  // the id of the run that would get it
	Key  string         `json:"key"`  // the key of that run
	Data jsontext.Value `json:"data"` // the payload of the signal
}

// RuleMessagesInput is the request of rule.messages.
type RuleMessagesInput struct {
	ID     string `json:"id"`
	Strong bool   `json:"strong,omitzero"`
}

// RuleMessages lists the last 20 messages and events on which the rule has acted, the newest first.
type RuleMessages struct {
	Messages []RuleMessage `json:"messages"` // the messages and events, the newest first
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// RuleMessage is a message or an event, with what this rule did.
type RuleMessage struct {
	Time    eventlog.Time     `json:"time"`          // when the rule acted
	Place   string            `json:"place"`         // the position of its event in the log
	Subject string            `json:"subject"`       // the subject of the message
	Data    jsontext.Value    `json:"data,omitzero"` // the payload; absent for an event of Belfry, and beyond 2 KiB
	Effects []eventlog.Effect `json:"effects"`       // the last ten things that the rule did with it
	More    int               `json:"more,omitzero"` // how many effects are left out
}

func ruleKind() Kind {
	return Kind{
		Entity: eventlog.EntityRule, About: "when this happens, run that: turn messages and events into items",
		Record: Rule{}, Input: RuleInput{},
		Create: `{"name":"x","subject":"x","function":"x"}`, CreateHelp: "run a function when something happens",
		Columns: []Column{
			{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"SUBJECT", []string{"subject"}}, {"AFTER", []string{"after"}}, {"RUNS", []string{"function", "automation"}},
			{"ACTIVE", []string{"active"}}, {"MATCHED", []string{"matched"}}, {"OPEN", []string{"open"}}, {"FAILED", []string{"failed"}}, {"ERROR", []string{"last_error"}},
		},
		Fields: ruleFields(),
		Examples: []string{
			`belfry rule create --name "follow up" --subject crm.lead.created --key 'lead/{{ event.id }}' --after 1d --function hello --cancel-on crm.lead.closed`,
			`belfry rule create --name failures --subject 'belfry.feed.run.*.failed' --key failures --again keep --at-most-every 1h --function slack`,
			`belfry rule create --name "A then B" --subject 'belfry.feed.*.*.completed' --when 'event.function.name == "A"' --function B`,
			`belfry rule create --name replies --subject mail.replied --key 'drip/{{ event.customer }}' --signal replied`,
			`belfry rule get "follow up"`,
			"belfry rule list",
			"belfry rule count --name follow",
			`belfry rule update "follow up" --when 'event.country == "DE"'`,
			`belfry rule delete "follow up" --cancel-items`,
			`belfry rule pause "follow up" --reason "the text is wrong"`,
			`belfry rule resume "follow up"`,
			`belfry rule messages "follow up"`,
			`belfry rule replay "follow up" --since 2d --dry-run`,
			`belfry rule test "follow up" --event '{"id": 42}'`,
			"belfry rule test failures --run run_01KAQ3V9M2Z8Y4T6R1W5X7C0DE",
		},
	}
}

func ruleFields() []Field {
	job := jobFields()
	return []Field{
		{Name: "name", Means: "a name that no other rule has; its items get this name, too", Help: "its `NAME`, which no other rule has"},
		descriptionField(),
		{
			Name: "subject", Means: "the subject of the messages, or a list of up to 20; `*` stands for one word and `>` for the rest",
			Help: "the `SUBJECT` of messages, such as crm.lead.created or 'belfry.feed.run.*.failed'; repeat it for several",
		},
		{Name: "when", Means: "a [condition](../expressions.md) over `event`, `subject` and `delivery`; without it, each message matches", Help: "only if this `CONDITION` is true, such as 'event.amount > 100'"},
		{Name: "key", Means: "the idempotency key of its items, with `{{ expressions }}`", Help: "the `KEY` of its items, such as 'lead/{{ event.id }}'"},
		{Name: "after", Means: "how long after the message the item is due", Help: "run this `DURATION` after the message (default: at once)"},
		job[0], job[1],
		{
			Name: "signal", Means: "in place of `function` or `automation`: the signal that the rule sends, with `data`, to the unfinished run with `key`",
			Help: "run nothing, and send the signal `NAME` to the unfinished run with the key",
		},
		{
			Name: "data", Means: "the arguments of the function, whose strings may have `{{ expressions }}`; without it, the function gets the message",
			Help: "the function's arguments, a `JSON` object with {{ expressions }}; @FILE reads a file (default: the message)",
		},
		runningUserField(),
		{
			Name: "cancel_on", Means: "up to 20 kinds of messages that cancel the items of a key",
			Help:    "a `SUBJECT` whose messages cancel the items of the key, or JSON with \"subject\", \"when\", \"key\" and \"holds\"; repeat it for several; '' for none",
			Example: `[{"subject": "crm.lead.closed"}]`,
		},
		{
			Name: "again", Means: "what a message does while an item with its key waits: replace that item, keep it, or add another. A rule with `key`, and with neither `after` nor `at_most_every`, must name it",
			Help: "`WHAT` to do while an item with the key waits: replace, keep or add; --key needs it, unless the rule has a delay (default: replace)",
		},
		{Name: "at_most_every", Means: "the least time between the starts of two items with the same key", Help: "start items with the same key at least this `DURATION` apart"},
		{Name: "one_at_a_time", Means: "makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended", Help: "start an item only when the earlier ones of its key have ended"},
		startWithinField("an item"),
		{Name: "cancel_on_prune", Means: "makes a deploy that prunes the rule cancel its items, such as alerts on missing messages", Help: "cancel the rule's items when apply --prune removes it"},
		{Name: "active", Means: "`false` while it is paused. Setting it to `false` turns the rule off, so that it drops messages", Help: "activate the rule; --active=false turns it off, so that it drops messages"},
		{Name: "pause_reason", Means: "why it is paused"},
		{Name: "keep_messages", Means: "`true` during a pause that keeps messages as queued items; set by `rule.pause`"},
		{Name: "note", Means: "warnings, one to a line: during a pause, whether messages are kept or dropped; after a change, also the required parameters that `data` is missing"},
		{Name: "matched", Means: "how many messages asked for an item or a signal"},
		{Name: "created", Means: "how many items it has created"},
		{Name: "canceled", Means: "how many items `cancel_on` has canceled"},
		{Name: "withheld", Means: "how many items it suppressed, because their cancel or their replacement arrived first"},
		{Name: "signaled", Means: "how many signals it has sent"},
		{Name: "failed", Means: "how many messages it could not act on"},
		{Name: "open", Means: "how many of its items are unfinished"},
		{Name: "last_matched_date", Means: "when a message last matched"},
		{Name: "last_error", Means: "why it last failed on a message"},
		{Name: "last_error_date", Means: "when it last failed on a message"},
	}
}
