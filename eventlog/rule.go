package eventlog

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"slices"
	"time"
)

// Again says what happens when something is created under a key that an open item or run has.
type Again string

// The values of again. Requests take the first three, rules the last three.
const (
	AgainRefuse  Again = "refuse"
	AgainKeep    Again = "keep"
	AgainReplace Again = "replace"
	AgainFollow  Again = "follow"
	AgainAdd     Again = "add"
)

// Replaces reports whether the new job replaces one that has not begun. With AgainFollow, a job that has begun stays, and
// the new one waits for its end.
func (a Again) Replaces() bool { return a == AgainReplace || a == AgainFollow }

// RuleID is an item's reference to a rule.
type RuleID string

// RuleSpec holds the fields of a rule, which callers set.
type RuleSpec struct {
	Description string   `json:"description"`
	Subject     Subjects `json:"subject"`
	When        string   `json:"when,omitzero"` // an expression; "" is true
	Key         string   `json:"key,omitzero"`  // a text with {{ expressions }}
	After       Duration `json:"after,omitzero"`
	Function    Ref      `json:"function,omitzero"` // one of Function, Automation and Signal is set
	Automation  Ref      `json:"automation,omitzero"`
	// Data is an object whose texts may have {{ expressions }}. It is nil if items get the message itself.
	Data        *jsontext.Value `json:"data,omitzero"`
	RunningUser UserID          `json:"running_user"` // "": the rule's creator
	CancelOn    []CancelOn      `json:"cancel_on"`
	Again       Again           `json:"again"`
	AtMostEvery Duration        `json:"at_most_every,omitzero"`
	// OneAtATime makes each key a FIFO queue: an item starts when the earlier ones and their calls have ended.
	OneAtATime  bool     `json:"one_at_a_time,omitzero"`
	StartWithin Duration `json:"start_within,omitzero"` // of its items
	Active      Flag     `json:"active"`
	// Signal makes the rule create no items. It sends this signal, with Data, to the unfinished run of Key.
	Signal string `json:"signal,omitzero" cbor:"signal,omitempty"`
	// CancelOnPrune makes a deploy that prunes the rule cancel its items, such as alerts on missing messages.
	CancelOnPrune bool `json:"cancel_on_prune,omitzero" cbor:"cancel_on_prune,omitempty"`

	Applied *Applied `json:"applied,omitzero" cbor:"applied,omitempty"` // nil unless a project owns it
}

// Target is the id of the function or automation that the rule's items run. It is "" for a rule that signals.
func (r *RuleSpec) Target() string { return r.Function.ID + r.Automation.ID }

// CancelOn describes messages that cancel the items of a key.
type CancelOn struct {
	Subject Subjects `json:"subject"`       // the subjects of the messages that cancel
	When    string   `json:"when,omitzero"` // a condition over event and subject; default: each message cancels
	Key     string   `json:"key,omitzero"`  // the key to cancel, with {{ expressions }}; default: the rule's key
	// Holds is how long a cancel that finds no item waits for its message. It is nil for DefaultHolds.
	Holds *Duration `json:"holds,omitzero"`
}

// FieldFormerKeys is the field of a rule's Updated that replaces its list of FormerKey. It comes with a new key.
const FieldFormerKeys = "former_keys"

// FormerKey lets cancel_on find the items that a rule made before its key changed.
type FormerKey struct {
	Key      string     `json:"key"`
	CancelOn []CancelOn `json:"cancel_on,omitzero"` // of that time, whose entries may have keys of their own
	Until    Time       `json:"until"`              // when the key changed
}

// setsFormerKeys says whether an event has FieldFormerKeys. An older leader would not cancel the items of these keys.
func (e *Event) setsFormerKeys() bool {
	d, ok := e.Data.(*Updated)
	return ok && e.Entity == EntityRule && d.Has(FieldFormerKeys)
}

// DefaultHolds is longer than messages usually overtake each other.
const DefaultHolds = Duration(time.Minute)

// Subjects are patterns of subjects, with the wildcards of NATS. In JSON, a single one is a string.
type Subjects []string

// MarshalJSONTo writes a string or a list.
func (s Subjects) MarshalJSONTo(e *jsontext.Encoder) error {
	if len(s) == 1 {
		return e.WriteToken(jsontext.String(s[0]))
	}
	return json.MarshalEncode(e, []string(s))
}

// UnmarshalJSONFrom reads a string or a list.
func (s *Subjects) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	if d.PeekKind() == jsontext.KindString {
		*s = make(Subjects, 1)
		return json.UnmarshalDecode(d, &(*s)[0])
	}
	return json.UnmarshalDecode(d, (*[]string)(s))
}

// MarshalJSON writes the same as MarshalJSONTo, for encoding/json.
func (s Subjects) MarshalJSON() ([]byte, error) { return json.Marshal(s) }

// UnmarshalJSON reads the same as UnmarshalJSONFrom, for encoding/json.
func (s *Subjects) UnmarshalJSON(b []byte) error { return json.Unmarshal(b, s) }

// Match says whether one of the patterns matches a subject.
func (s Subjects) Match(subject string) bool {
	return slices.ContainsFunc(s, func(pattern string) bool { return MatchSubject(pattern, subject) })
}

// RuleCreated holds the whole rule.
type RuleCreated = Created[RuleSpec]

// RulePaused stops a rule: its items do not start. During a pause, another one changes KeepMessages.
type RulePaused struct {
	Reason string `json:"reason,omitzero"`
	// KeepMessages lets the rule continue to make items. Without it, the rule drops its messages.
	KeepMessages bool `json:"keep_messages,omitzero"`
}

// RuleResumed ends the pause.
type RuleResumed struct {
	Reason string `json:"reason,omitzero"`
}

// RuleRead says that a new, changed or resumed rule reads triggers as if they had just been created. What it makes of them
// follows in the same commit.
type RuleRead struct {
	Triggers []string `json:"triggers"` // ids, the newest first
	// Before is when the last of them was created, if older ones are left for another RuleRead. Else it is 0.
	Before Time `json:"before,omitzero"`
}

func (*RulePaused) verb() string  { return "paused" }
func (*RuleResumed) verb() string { return "resumed" }
func (*RuleRead) verb() string    { return "read" }
