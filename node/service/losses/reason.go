package losses

import "net/http"

// Reason says why a delivery or a message was lost. It is part of the API, and a label of metrics.
type Reason string

// The reasons of hooks.
const (
	Invalid     Reason = "invalid"
	Signature   Reason = "signature"
	Forbidden   Reason = "forbidden"
	WrongURL    Reason = "wrong_url"
	TooLarge    Reason = "too_large"
	Unavailable Reason = "unavailable"
)

// Unsplit is a batch that a hook has accepted as one message, so that rules may have missed its elements.
const Unsplit Reason = "unsplit"

// Identical is a delivery without ids that a hook has taken for a retry, because an earlier one had the same body.
const Identical Reason = "identical"

// Unmatched is a message of a hook whose subject used to have a rule, and has none now.
const Unmatched Reason = "unmatched"

// The reasons of rules.
const (
	Paused Reason = "paused"
	Failed Reason = "failed" // on a message of a hook, or during a pause that keeps messages
)

// OfHooks lists the reasons of hooks.
func OfHooks() []Reason {
	return []Reason{Invalid, Signature, Forbidden, WrongURL, TooLarge, Unavailable}
}

// OfRules lists the reasons of rules.
func OfRules() []Reason { return []Reason{Paused, Failed} }

// OfStatus returns the reason for the HTTP status of a refusal.
func OfStatus(status int) Reason {
	switch status {
	case http.StatusBadRequest, http.StatusMethodNotAllowed:
		return Invalid
	case http.StatusUnauthorized:
		return Signature
	case http.StatusForbidden:
		return Forbidden
	case http.StatusNotFound:
		return WrongURL
	case http.StatusRequestEntityTooLarge:
		return TooLarge
	}
	return Unavailable
}
