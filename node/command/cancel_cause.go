package command

import "strings"

// Reasons of cancels that reach a claimed run only when it is handed back.
const (
	reasonTriggerPaused  = "the trigger was paused"
	reasonTriggerDeleted = "the trigger was deleted"
	reasonRuleDeleted    = "the rule was deleted"
)

// These reasons are part of the event format: the logs and rows of all releases have no other code for their causes.
// Never reword them.
const (
	reasonBackfillCanceled = "the backfill was canceled"
	reasonReplacedBy       = "replaced by " // an id follows
)

// cancelCause is why Belfry has stopped a run or ended a backfill, as far as later decisions depend on it.
type cancelCause int

const (
	causeOther cancelCause = iota
	causeBackfillCanceled
	causeReplaced
)

// cancelCauseOf decodes the reason of a CancelRequested or a BackfillEnded. Users cannot set either.
func cancelCauseOf(reason string) cancelCause {
	switch {
	case reason == reasonBackfillCanceled:
		return causeBackfillCanceled
	case strings.HasPrefix(reason, reasonReplacedBy):
		return causeReplaced
	}
	return causeOther
}
