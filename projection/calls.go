package projection

import (
	"cmp"
	"encoding/json/jsontext"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Calls are the runs that a waiting run has asked for. Their events change it: it gathers
// their results, and becomes due with the last one.
type Calls struct {
	// Asked loses its List when all calls are started.
	Asked    eventlog.Calls         `json:"asked" cbor:"1,keyasint"`
	Next     int                    `json:"next" cbor:"2,keyasint,omitempty"`     // the index of the first one that is left to start
	Open     int                    `json:"open" cbor:"3,keyasint,omitempty"`     // how many are started, and have not ended
	Results  []jsontext.Value       `json:"results" cbor:"4,keyasint"`            // one for each call; null until it has completed
	Failures []eventlog.CallFailure `json:"failures" cbor:"5,keyasint,omitempty"` // in the order of their ends
	// Bytes counts results and failures, also those beyond CallBytesMax, which are not kept.
	Bytes int `json:"bytes" cbor:"6,keyasint,omitempty"`

	// Marks and Runs have an entry for each call, for a rerun: see Kept. Rows that an earlier release has restated have none.
	Marks []string `json:"marks" cbor:"55,keyasint,omitempty"`
	Runs  []string `json:"runs" cbor:"56,keyasint,omitempty"`

	// Masks are those of Results as a list. An event replaces them.
	Masks eventlog.Masks `json:"masks,omitzero" cbor:"70,keyasint,omitempty"`

	// FanOut is set if the calls are rows, so that the end of one does not write them all. Of the fields above, only Asked
	// and Open apply then, and Failures has only the one with the lowest index.
	FanOut    eventlog.FanOut `json:"fan_out,omitzero" cbor:"110,keyasint,omitzero"`
	Unstarted []int           `json:"unstarted,omitzero" cbor:"111,keyasint,omitempty"` // the indexes of those left to start
	Failed    int             `json:"failed,omitzero" cbor:"112,keyasint,omitempty"`

	// Ranks counts, for each call, the earlier ones with the same data. It is nil once all calls are started, and in a row that an
	// earlier release has restated. An event replaces it.
	Ranks []int `json:"ranks,omitzero" cbor:"113,keyasint,omitempty"`

	// HandedOn has the open calls that have sent a successor, in the order of their indexes.
	HandedOn []HandedCall `json:"handed_on,omitzero" cbor:"114,keyasint,omitempty"`
}

const (
	// CallBytesMax bounds the memory of Calls. More results spill into rows, or fail their step.
	CallBytesMax = 256 << 10
	// callErrorMax bounds the type and the message of a failed call, in bytes, so that a thousand fit.
	callErrorMax = 150
)

func newCalls(asked *eventlog.Calls) *Calls {
	c := &Calls{Asked: *asked, Results: make([]jsontext.Value, len(asked.List))}
	for n, call := range asked.List {
		c.Marks = append(c.Marks, call.Mark())
		c.Runs = append(c.Runs, call.Run)
		c.Masks = append(c.Masks, call.Masks.InList(n)...)
		c.Bytes += call.Masks.Size()

		if c.Results[n], c.Bytes = call.Result, c.Bytes+len(call.Result); call.Result == nil {
			c.Results[n] = jsontext.Value("null")
		}
	}
	c.Ranks = ranksOf(c.Marks)
	c.advance(0)
	return c
}

func ranksOf(marks []string) (ranks []int) {
	seen := make(map[string]int, len(marks))
	for _, mark := range marks {
		ranks = append(ranks, seen[mark])
		seen[mark]++
	}
	return ranks
}

// advance finds the next call that is left to start.
func (c *Calls) advance(from int) {
	for c.Next = from; c.Next < len(c.Asked.List) && c.Asked.List[c.Next].Result != nil; {
		c.Next++
	}
	if c.Next >= len(c.Asked.List) {
		c.Asked.List = nil
	}
}

// Count is the number of all calls.
func (c *Calls) Count() int { return len(c.Results) + c.FanOut.Calls }

func (c *Calls) hasUnstarted() bool { return c.Asked.List != nil || len(c.Unstarted) > 0 }

func (c *Calls) isLeftToStart(index int) bool {
	return index >= c.Next && index < len(c.Asked.List) && c.Asked.List[index].Result == nil
}

func (c *Calls) hasRoom() bool { return c.Bytes <= CallBytesMax || c.Asked.Spills }

// ended takes the end of a call.
func (c *Calls) ended(index int, e *eventlog.Event) {
	c.Open--

	if d, completed := e.Data.(*eventlog.Completed); completed {
		c.Bytes += len(d.Result) + d.Masks.Size()
		if c.hasRoom() {
			c.Results[index] = d.Result
			c.Masks = append(slices.Clip(c.Masks), d.Masks.InList(index)...)
			c.setRun(index, "")
		}
		return
	}

	failure := c.failureOf(index, e)
	c.Bytes += failure.Size()
	if c.hasRoom() {
		c.Failures = append(c.Failures, failure)
	}
}

func (c *Calls) failureOf(index int, e *eventlog.Event) eventlog.CallFailure {
	failure := eventlog.CallFailure{Index: index}
	switch d := e.Data.(type) {
	case *eventlog.Failed:
		failure.Type = d.Error.Type
		failure.Message = d.Error.Message
	case *eventlog.Canceled:
		failure.Type = "Canceled"
		failure.Message = cmp.Or(d.Reason, "the run was canceled")
	}

	if c.Count() > 1 {
		failure.Type = shorten(failure.Type)
		failure.Message = shorten(failure.Message)
	}
	return failure
}

func shorten(text string) string {
	if len(text) <= callErrorMax {
		return text
	}
	return strings.ToValidUTF8(text[:callErrorMax], "") + "…"
}

// HasCallsToStart says that a job is due for its calls to be created or copied, and not for an attempt.
func (job *Job) HasCallsToStart() bool {
	have := job.Progress()
	return have.Calls != nil && have.Calls.hasUnstarted() || have.Copy != nil && !have.Copy.Pruned
}

// tellCaller changes the run that waits for a job, after an event of the job.
func (s *State) tellCaller(job *Job, e *eventlog.Event) {
	by := job.awaitedBy()
	if by == nil || !e.Creates() && !job.Status.Final() {
		return
	}
	caller := s.Run(by.Run)
	if hasEnded(caller) {
		if e.Creates() {
			s.open.orphans[job.ID] = struct{}{}
		}
		return
	}
	if caller.Progress().Calls == nil || by.Index < 0 || by.Index >= caller.Live.Progress.Calls.Count() {
		return
	}
	caller = s.jobs.edit(caller.ID)
	news := caller.Live.Progress.Calls.follow(by.Index, job, e)

	switch calls := caller.Live.Progress.Calls; {
	case news == nil:
	case calls.FanOut.Calls > 0:
		s.updateCallRow(caller, by.Index, news)
	case news.Creates():
		calls.Open++
		calls.setRun(by.Index, job.ID)
		calls.advance(by.Index + 1)
	default:
		calls.ended(by.Index, news)
		s.spillCalls(caller)
	}

	calls := caller.Live.Progress.Calls
	if !calls.hasUnstarted() {
		calls.Ranks = nil
	}

	caller.Live.Due = Never
	if calls.Open == 0 || calls.hasUnstarted() {
		caller.Live.Due = e.Time
	}
	s.due.keep(caller)
}
