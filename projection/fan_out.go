package projection

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Staged describes the rows of an attempt's eventlog.CallsStaged events.
type Staged struct {
	Attempt int             `json:"attempt" cbor:"1,keyasint"`
	FanOut  eventlog.FanOut `json:"fan_out" cbor:"2,keyasint"`
	Bytes   int             `json:"bytes" cbor:"3,keyasint,omitempty"` // of their data
	// KeptBytes is the size of the results that they keep, and Unstarted has the indexes of the other calls.
	KeptBytes int   `json:"kept_bytes" cbor:"4,keyasint,omitempty"`
	Unstarted []int `json:"unstarted" cbor:"5,keyasint,omitempty"`
	// Marks has an entry for each call. Releases up to 0.6.0 restate them only for a run with kept calls.
	Marks []string `json:"marks" cbor:"6,keyasint,omitempty"`
}

// Staged returns the calls that the job's last attempt has staged; zero if there are none.
func (job *Job) Staged() Staged {
	if staged := job.Progress().Staged; staged != nil && job.Live.Run != nil && staged.Attempt == job.Live.Run.Attempt {
		return *staged
	}
	return Staged{}
}

// Before returns calls after stand-ins for the staged ones. Those have only their marks, for TakeCalls.
func (s Staged) Before(calls eventlog.Calls) *eventlog.Calls {
	null := []byte("null")
	list := make([]eventlog.Call, 0, len(s.Marks)+len(calls.List))
	for _, mark := range s.Marks {
		list = append(list, eventlog.Call{Kept: mark, Result: null})
	}

	calls.List = append(list, calls.List...)
	return &calls
}

// KeepsCalls says that a step of the job may take calls of the run that the job repeats.
func (job *Job) KeepsCalls() bool {
	have := job.Live.Progress
	return have != nil && (len(have.KeptCalls) > 0 || have.Partial != nil)
}

func (job *Job) callsStaged(d *eventlog.CallsStaged) {
	l := job.progress()
	staged := job.Staged()
	if d.Offset == 0 {
		staged = Staged{Attempt: d.Attempt, FanOut: eventlog.FanOut{First: l.CallRows + 1}}
	}

	// Copies of the job share these lists.
	staged.Unstarted = slices.Clip(staged.Unstarted)
	staged.Marks = slices.Clip(staged.Marks)

	for n, call := range d.List {
		staged.Bytes += len(call.Data)
		staged.KeptBytes += len(call.Result) + call.Masks.Size()
		if call.Result == nil {
			staged.Unstarted = append(staged.Unstarted, d.Offset+n)
		}
		staged.Marks = append(staged.Marks, call.Mark())
	}

	staged.FanOut.Calls += len(d.List)
	l.CallRows += len(d.List)
	l.Staged = &staged
}

// awaitCalls begins the wait of a step for its calls.
func (job *Job) awaitCalls(step string, asked *eventlog.Calls) {
	l := job.progress()
	l.CallRerun = ""

	if asked.Staged == 0 {
		l.Calls = newCalls(asked)
		l.dropTakenCalls(step, asked)
		return
	}

	staged := job.Staged()
	l.Large = true
	l.Calls = &Calls{Asked: *asked, FanOut: staged.FanOut, Unstarted: staged.Unstarted, Ranks: ranksOf(staged.Marks)}
	l.Calls.Asked.List = nil
	l.dropTakenCalls(step, staged.Before(*asked))
}

// keepCallRows makes the rows that an event of a job brings.
func (s *State) keepCallRows(job *Job, e *eventlog.Event) {
	switch d := e.Data.(type) {
	case *eventlog.CallsStaged:
		first := job.Progress().CallRows - len(d.List) + 1
		for n, call := range d.List {
			call.Kept = call.Mark()
			s.addCallRow(job, eventlog.CallRow{Number: first + n, Call: call})
		}
	case *eventlog.WorkCopied:
		for _, row := range d.Rows {
			s.addCallRow(job, row)
		}
	case *eventlog.Suspended:
		s.spillCalls(job)
	}
}

func (s *State) addCallRow(job *Job, row eventlog.CallRow) {
	key := numberedKey(job.ID, row.Number)
	s.callRows.delete(key) // a pruned job with the same id may have left a row, which its cut is about to forget
	s.callRows.put(key, row)
}

// spillCalls moves the calls for which a job waits into rows, once their results outgrow the room beside its steps.
func (s *State) spillCalls(job *Job) {
	l := job.Live.Progress
	c := l.Calls
	if c == nil || !c.Asked.Spills || len(c.Results) == 0 || l.Bytes-l.ChoiceBytes+c.Bytes <= CallBytesMax {
		return
	}

	spilled := &Calls{Asked: c.Asked, Open: c.Open, Ranks: c.Ranks, FanOut: eventlog.FanOut{First: l.CallRows + 1, Calls: len(c.Results)}}
	spilled.Asked.List = nil
	spilled.HandedOn = c.HandedOn

	failures := map[int]*eventlog.CallFailure{}
	for _, failure := range c.Failures {
		failures[failure.Index] = &failure
		spilled.countFailure(failure)
	}

	for n, call := range c.Kept("").List {
		if c.isLeftToStart(n) {
			call.Data = c.Asked.List[n].Data
			spilled.Unstarted = append(spilled.Unstarted, n)
		}
		s.addCallRow(job, eventlog.CallRow{Number: spilled.FanOut.First + n, Call: call, Failure: failures[n]})
	}

	l.Calls = spilled
	l.CallRows += spilled.FanOut.Calls
	l.Large = true
}

// countFailure keeps only the failure with the lowest index.
func (c *Calls) countFailure(failure eventlog.CallFailure) {
	c.Failed++
	if len(c.Failures) == 0 || failure.Index < c.Failures[0].Index {
		c.Failures = []eventlog.CallFailure{failure}
	}
}

// updateCallRow takes the creation or the end of a called run. It changes the row only in passing: see Restatements.
func (s *State) updateCallRow(caller *Job, index int, e *eventlog.Event) {
	c := caller.Live.Progress.Calls
	key := numberedKey(caller.ID, c.FanOut.First+index)
	row := s.callRows.get(key)

	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		c.Open++
		c.Unstarted = c.Unstarted[min(1, len(c.Unstarted)):]
		row.Call = eventlog.Call{Kept: row.Kept, Run: e.Subject}
	case *eventlog.Completed:
		c.Open--
		row.Call = eventlog.Call{Kept: row.Kept, Result: d.Result, Masks: d.Masks}
	default:
		c.Open--
		row.Failure = new(c.failureOf(index, e))
		c.countFailure(*row.Failure)
	}

	if row.Number != 0 {
		s.callRows.put(key, row)
	}
}

// readsOfCall names the caller of a run, if the event may make or change rows of its calls.
func (s *State) readsOfCall(e *eventlog.Event, need func(statedTable, string)) {
	var by *eventlog.CalledBy
	switch d := e.Data.(type) {
	case *eventlog.RunCreated:
		by = d.CalledBy
	case *eventlog.Completed, *eventlog.Failed, *eventlog.Canceled:
		if job := s.Job(e.Subject); job != nil {
			by = job.awaitedBy()
		}
	}
	if by == nil {
		return
	}

	caller := s.Run(by.Run)
	if !hasEnded(caller) && caller.Progress().Calls != nil && caller.Progress().Calls.Asked.Spills {
		need(s.jobs, caller.ID)
	}
}

// mayRestateCallRow is mayRestateStep for the row of a call.
func (s *State) mayRestateCallRow(key string, _ eventlog.CallRow, _ eventlog.Time) bool {
	id, _, _ := strings.Cut(key, "/")
	job := s.Job(id)
	return job != nil && !s.history.LastMark().Ended(job)
}

// CallRow returns a row of a job's calls. It is zero if it was pruned, which can happen once the job has ended.
func (s *State) CallRow(job *Job, number int) eventlog.CallRow {
	return s.callRows.peek(numberedKey(job.ID, number))
}

// CallRow is State.CallRow.
func (v *Snapshot) CallRow(job *Job, number int) (row eventlog.CallRow) {
	stored, err := v.rows.Get([]byte(prefixCallRow + numberedKey(job.ID, number)))
	check(err)

	if stored != nil {
		_, encoded := splitStated(stored)
		check(decoding.Unmarshal(encoded, &row))
	}
	return row
}
