package eventlog

import "slices"

// HandOverStarted begins the deletion of a user whose work goes to a successor. It ends all tokens, links and sessions of the user.
type HandOverStarted struct {
	To string `json:"to"` // the id of the successor
}

// HandedOver lets an open item or run continue as another user.
type HandedOver struct {
	From string `json:"from"`
	To   string `json:"to"`
	// Approval says that the present wait gets another approver instead. The run keeps its user.
	Approval bool `json:"approval,omitzero"`
	// CurrentUser is set for a run that has begun. Its code keeps this user, since a replay must take the same steps.
	CurrentUser *FormerUser `json:"current_user,omitzero"`
	// InheritedUser is as in RunCreated. Unlike CurrentUser, it also applies to a run that has not begun.
	InheritedUser *FormerUser `json:"inherited_user,omitzero"`
}

// FormerUser is the record of a user at their hand-over, as far as code sees it.
type FormerUser struct {
	Meta
	Fields UserFields `json:"fields"`
}

func (*HandOverStarted) verb() string { return "hand_over_started" }
func (*HandedOver) verb() string      { return "handed_over" }

// WithApprover returns a copy of the wait that names one user in place of another.
func (w *Wait) WithApprover(from, to string) Wait {
	next := *w
	if len(w.InPlaceOf) == 0 {
		next.InPlaceOf = w.By
	}

	others := slices.DeleteFunc(slices.Clone(w.By), func(user string) bool { return user == from })
	next.By = append(others, to)
	return next
}
