package eventlog

import (
	"encoding/json/jsontext"
	"strings"
)

// MessageSent is a message on which rules have acted. It is the only event of its message. The events of the items follow it
// in the same commit.
type MessageSent struct {
	Subject string `json:"subject"`
	// ID is the sender's own id of the message.
	ID string `json:"id,omitzero"`
	// Hook is the id of the hook at which the message arrived.
	Hook string `json:"hook,omitzero"`
	// HookSubject is the subject that the hook had, with which Subject begins. Releases up to 0.5.0 did not store it.
	HookSubject string `json:"hook_subject,omitzero"`
	// Delivery has the headers and the body fields that the hook names, or only omitted_bytes if they are too large.
	Delivery jsontext.Value `json:"delivery,omitzero"`
	// Rule is the id of the only rule that has seen the message, as in a replay.
	Rule string `json:"rule,omitzero"`
	// Data is absent for an event of Belfry: that stands earlier in the same commit, and Event is its id.
	Data    jsontext.Value `json:"data,omitzero"`
	Event   string         `json:"event,omitzero"`
	Effects []Effect       `json:"effects"`
	// Dropped has the ids of the paused rules that would have taken the message.
	Dropped []string `json:"dropped,omitzero"`
	// Original is the id of the stored message that this one resends or replays, to rules that had missed it.
	Original string `json:"original,omitzero"`
}

func (*MessageSent) verb() string { return "sent" }

// Effect is one thing that a rule did with a message.
type Effect struct {
	Rule  string `json:"rule"`
	Did   Did    `json:"did"`
	Key   string `json:"key,omitzero"`
	Item  string `json:"item,omitzero"`
	Due   Time   `json:"run_date_time,omitzero"` // of the item
	Error string `json:"error,omitzero"`
	// Until is the end of a remembered cancel. Without it, that is DefaultHolds after the message.
	Until Time `json:"until,omitzero"`
	// Times is set if the failure stands for several events, whose items had no room in the commit.
	Times int `json:"times,omitzero"`
	// Warning names both functions if the rule has kept or replaced a job of another one. In release 0.7.0, it names the fields
	// that a rule has passed on with *** in place of a secret.
	Warning string `json:"warning,omitzero"`
}

// Did is a kind of effect.
type Did string

// The kinds of effects.
const (
	DidCreate    Did = "created"
	DidKeep      Did = "kept"       // the message counts in an item that waits
	DidReplace   Did = "replaced"   // an item was canceled for a new one
	DidCancel    Did = "canceled"   // by cancel_on
	DidStop      Did = "stopping"   // in place of these two, if an attempt is under way: see CancelRequested
	DidRemember  Did = "remembered" // cancel_on found no item: it holds for a while
	DidNothing   Did = "nothing"    // the same, and it does not hold: Item has run, holds is 0, or a resend finds only newer items
	DidWithhold  Did = "withheld"   // no item was made, as its cancel or its replacement came first
	DidFail      Did = "failed"
	DidSignal    Did = "signaled" // Item, which may be a run, has got the rule's signal
	DidFindNoRun Did = "no_run"   // no unfinished run has the key, so the signal is dropped
)

// OwnPrefix begins the subjects of Belfry's own events. Rules use it under every prefix of NATS subjects, as the types of
// events do.
const OwnPrefix = "belfry."

// FeedSubject is the subject under which rules see an event.
func FeedSubject(entity Entity, id, verb string) string {
	return OwnPrefix + "feed." + string(entity) + "." + id + "." + verb
}

// HasFeed says whether rules see the events of an entity.
func HasFeed(entity Entity) bool {
	switch entity {
	case EntityMessage, EntityNode, EntityPartitions, EntityCluster:
		return false
	default:
		return true
	}
}

// kindIn returns the third word of a subject of Belfry's own events, or of a pattern.
func kindIn(subject string) string {
	kind, _, _ := strings.Cut(strings.TrimPrefix(subject, OwnPrefix+"feed."), ".")
	return kind
}

// wildcardCovers lists the kinds that a wildcard stands for. It never grows, or stored rules would match more after an upgrade.
func wildcardCovers(kind string) bool {
	switch Entity(kind) {
	case EntityFunction, EntityUser, EntityAutomation, EntityTrigger, EntityItem, EntityRun, "*":
		return true
	default:
		return false
	}
}

// MatchSubject matches as NATS does: * stands for one word, and > for all that follow. Only a pattern that begins with
// OwnPrefix matches events of Belfry, so that ">" means all messages of callers. It matches events of rules only if it names
// that kind.
func MatchSubject(pattern, subject string) bool {
	own := strings.HasPrefix(subject, OwnPrefix)
	if own != strings.HasPrefix(pattern, OwnPrefix) || own && !wildcardCovers(kindIn(subject)) && kindIn(pattern) != kindIn(subject) {
		return false
	}
	for {
		want, patternRest, patternGoesOn := strings.Cut(pattern, ".")
		word, subjectRest, subjectGoesOn := strings.Cut(subject, ".")
		switch {
		case want == ">":
			return true
		case want != "*" && want != word, patternGoesOn != subjectGoesOn:
			return false
		case !patternGoesOn:
			return true
		}
		pattern, subject = patternRest, subjectRest
	}
}
