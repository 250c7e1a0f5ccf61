package api

import (
	"github.com/belfryhq/belfry/eventlog"
)

// Meta is what every record has.
type Meta = eventlog.Meta

// Status is the state of an item or a run. The last three are final.
type Status string

// The statuses. The last three are final.
const (
	Queued     Status = "Queued"
	Processing Status = "Processing"
	Completed  Status = "Completed"
	Failed     Status = "Failed"
	Canceled   Status = "Canceled"
)

// Final says that a status never changes again.
func (s Status) Final() bool { return s == Completed || s == Failed || s == Canceled }

// Deleted is the response of every delete.
type Deleted struct {
	ID      string `json:"id"`            // the id of the record
	Deleted bool   `json:"deleted"`       // true if it was deleted
	Note    string `json:"note,omitzero"` // warnings, one in each line, such as of code that calls a deleted function
}

// Page is one page of a list. Next is "" on the last page.
type Page[R any] struct {
	Records []R    `json:"records"` // the records of this page
	Next    string `json:"next"`    // the cursor of the next page; "" on the last page
	// Incomplete says why records may be missing or may come twice, and what to do. It is rare.
	Incomplete string `json:"incomplete,omitzero"`
	// Searched is how many records a search, or a list with the filter "where", has looked at for this page.
	Searched int `json:"searched,omitzero"`
	// HistorySince is when history begins. It is set only if pruning may have shortened this response.
	HistorySince eventlog.Time `json:"history_since,omitzero"`
}
