package api

import "github.com/belfryhq/belfry/eventlog"

// HealthInput is the request of function.health.
type HealthInput struct {
	Since  string `json:"since,omitzero"`  // the start of the period, which ends now; default: 24 hours ago
	Cursor string `json:"cursor,omitzero"` // the next of the previous response
	Strong bool   `json:"strong,omitzero"`
}

// HealthView compares the runs of each function in a period with those in the period of the same length before it.
type HealthView struct {
	Since eventlog.Time `json:"since"` // the start of the period
	Until eventlog.Time `json:"until"` // when Belfry responded
	// PreviousSince is the start of the period before. It is absent if pruning has removed a part of that period.
	PreviousSince eventlog.Time `json:"previous_since,omitzero"`
	// Functions are those with runs in either period, by id: at most PageMax.
	Functions []HealthRow `json:"functions"`
	Next      string      `json:"next,omitzero"` // the cursor for more functions
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}

// HealthRow sums up the runs of one function.
type HealthRow struct {
	Function eventlog.Ref `json:"function"`          // the function
	Current  HealthSum    `json:"current"`           // the runs that ended in the period
	Previous *HealthSum   `json:"previous,omitzero"` // those of the period before; absent without previous_since
}

// HealthSum sums up the runs that run.stats counts.
type HealthSum struct {
	Runs     int   `json:"runs"`      // how many runs completed or failed
	Failed   int   `json:"failed"`    // how many of them failed
	MedianMS int64 `json:"median_ms"` // the median duration, in milliseconds; 0 if no code ran
	P95MS    int64 `json:"p95_ms"`    // fewer than 5 % of the runs took longer; 0 if no code ran
}
