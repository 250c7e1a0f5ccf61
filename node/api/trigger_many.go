package api

// HasFilter reports whether a filter is set. A bulk change needs one.
func (l TriggerList) HasFilter() bool { return l != TriggerList{List: l.List} }

// PauseTriggers pauses the schedules that the filters select. With DryRun they are only counted.
type PauseTriggers struct {
	TriggerList
	Reason string `json:"reason,omitzero"`
	// Until is when Belfry resumes them. Without an offset it is local to each schedule.
	Until  string `json:"until,omitzero"`
	DryRun bool   `json:"dry_run,omitzero"`
}

// ResumeTriggers resumes the paused schedules that the filters select. With DryRun they are only counted.
type ResumeTriggers struct {
	TriggerList
	Reason string `json:"reason,omitzero"`
	DryRun bool   `json:"dry_run,omitzero"`
}

// DeleteTriggers deletes the schedules that the filters select. With DryRun they are only counted.
type DeleteTriggers struct {
	TriggerList
	DryRun bool `json:"dry_run,omitzero"`
}

// ChangedTriggers is the response of a bulk change of schedules. If some are left and there is no refusal, send the request
// again with the same request id.
type ChangedTriggers struct {
	Matched int `json:"matched"` // how many schedules the filters selected
	Changed int `json:"changed"` // how many of them were paused, resumed or deleted
	// Refusal says why Belfry has refused the first schedule that it could not change.
	Refusal *Error `json:"refusal,omitzero"`
}
