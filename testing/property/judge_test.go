package property

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fxamacker/cbor/v2"
	"pgregory.net/rapid"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/projection"
)

// judge lets eventlog/check judge the log.
func judge(log []eventlog.Message) *check.Verdict {
	commits := make([]check.Commit, len(log))
	for n, m := range log {
		commits[n] = check.Commit{Seq: m.Seq, Subject: eventlog.DefaultPrefix.Subject(m.Node), Body: m.Body}
	}
	return check.Log(commits)
}

// violation returns an error if the judge has found a violation.
func violation(v *check.Verdict) error {
	if report := v.Report("see the seed of rapid"); report != "" {
		return errors.New(report)
	}
	return nil
}

// read folds messages into a state. The auditor must accept them.
func read(s *projection.State, log []eventlog.Message, r rules) error {
	for _, m := range log {
		_, objection, err := s.Fold(m)
		if err = cmp.Or(err, r.rejected(objection)); err != nil {
			return fmt.Errorf("commit %d of %s: %w", m.Seq, m.Node, err)
		}
	}
	return nil
}

// fold returns the state that follows from the log.
func fold(log []eventlog.Message, r rules) (*projection.State, error) {
	s := projection.NewState()
	return s, read(s, log, r)
}

// sameStore saves a state. Its store must have the hash and the jobs of a state that lives in memory alone.
func sameStore(t *rapid.T, s *stored, memory *projection.State, n *names, log []eventlog.Message) error {
	want, err := hashInMemory(memory)
	if err = cmp.Or(err, s.saveAll()); err != nil {
		return err
	}
	v := projection.NewSnapshot(s.rows)
	if v.Hash() != want {
		return fmt.Errorf("the hash of the state is %x, want %x", v.Hash(), want)
	}
	return checkSnapshot(t, v, n.records(memory), log)
}

// sameCounts compares the counters and the open claims of a state with those of the judge.
func sameCounts(s *projection.State, all []*projection.Job, v *check.Verdict) error {
	counts := v.Counts()
	for status, name := range []string{"Queued", "Processing", "Completed", "Failed", "Canceled"} {
		if got := s.CountItems(projection.Status(status)); got != counts[name] {
			return fmt.Errorf("%d items are counted as %s, want %d", got, name, counts[name])
		}
	}
	claims := map[string]bool{}
	s.OpenClaims(func(i *projection.Job) { claims[i.ID] = true })
	open := map[string]bool{}
	for id, i := range v.Items {
		if i.Status == "Processing" {
			open[id] = true
		}
	}
	for id, r := range v.Runs {
		if r.Status == "Processing" {
			open[id] = true
		}
	}
	if !maps.Equal(claims, open) {
		return fmt.Errorf("the open claims are %v, want %v", claims, open)
	}
	if len(all) != len(v.Items)+len(v.Runs) {
		return fmt.Errorf("%d records are listed, want %d items and %d runs", len(all), len(v.Items), len(v.Runs))
	}
	refs := map[string]map[string]int{}
	for _, i := range all {
		if !i.Status.Final() {
			if refs[i.Target] == nil {
				refs[i.Target] = map[string]int{}
			}
			refs[i.Target][i.Live.Runner()]++
		}
	}
	for _, target := range append(slices.Collect(maps.Keys(refs)), "fun_0000000000000001", "fun_0000000000000002") {
		if !maps.Equal(s.OpenJobs(target), refs[target]) {
			return fmt.Errorf("the open jobs of %s are %v, want %v", target, s.OpenJobs(target), refs[target])
		}
	}
	return nil
}

// endOfTime is later than all times of events.
const endOfTime eventlog.Time = 1 << 60

// checkDueIndex takes everything from the due index. It must return all waiting records in the order of time and id. Those in
// taken were taken before.
func checkDueIndex(s *projection.State, jobs []*projection.Job, taken map[string]bool) error {
	type entry struct {
		at eventlog.Time
		id string
	}
	var want, got []entry
	add := func(at eventlog.Time, id string) {
		if !taken[id] {
			want = append(want, entry{at, id})
		}
	}
	for _, i := range jobs {
		if i.Status == projection.Queued {
			add(i.Live.Due, i.ID)
		}
	}
	order := func(a, b entry) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.id, b.id)) }
	arrival := map[string]uint64{}
	for _, job := range jobs {
		arrival[job.ID] = job.Arrival
	}
	slices.SortFunc(want, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(arrival[a.id], arrival[b.id]), order(a, b))
	})
	runs := len(want)
	s.Triggers(func(t *projection.Trigger) bool {
		switch {
		case t.RescheduleAfter != 0 || s.BackfillGoesOn(t):
			add(1, t.ID)
		case t.PausedUntil != 0:
			add(t.PausedUntil, t.ID)
		case t.NextRun != 0 && !s.Waits(t):
			add(t.NextRun, t.ID)
		case t.NextRun != 0: // when it expires
			add(t.NextRun+eventlog.Time(time.Duration(t.CatchUpWindow).Milliseconds())+1, t.ID)
		}
		return true
	})
	slices.SortFunc(want[runs:], order)
	loadDue(s, endOfTime)
	first, due := s.NextDue()
	for i := s.TakeDue(endOfTime); i != nil; i = s.TakeDue(endOfTime) {
		got = append(got, entry{i.At, i.ID})
	}
	for t := s.TakeOccurrence(endOfTime); t != nil; t = s.TakeOccurrence(endOfTime) {
		got = append(got, entry{t.Wakes(), t.ID})
	}
	expiring := len(want)
	for _, i := range jobs {
		if i.Status == projection.Queued && i.Expires() != 0 { // also if it was taken
			want = append(want, entry{i.Expires() + 1, i.ID})
		}
	}
	slices.SortFunc(want[expiring:], order)
	for at, any := s.NextDue(); any; at, any = s.NextDue() {
		if got = append(got, entry{at, s.TakeExpired(at)}); got[len(got)-1].id == "" {
			break
		}
	}
	if !slices.Equal(want, got) {
		return fmt.Errorf("the due index returned %v, want %v", got, want)
	}
	if due != (len(want) > 0) || due && first != slices.MinFunc(want, order).at {
		return fmt.Errorf("the next due time is %v, want that of %v", first, want)
	}
	return nil
}

// storedLog is an eventlog.Log with the given messages. It has only Get.
type storedLog struct {
	eventlog.Log
	log []eventlog.Message
}

func (s storedLog) Get(_ context.Context, seq uint64) (eventlog.Message, error) {
	if seq < 1 || seq > uint64(len(s.log)) {
		return eventlog.Message{}, eventlog.ErrNotFound
	}
	return s.log[seq-1], nil
}

// readBack reads the events of each item and run from the log, and compares the record that follows from them with the one in
// the state.
func readBack(jobs []*projection.Job, log []eventlog.Message) error {
	for _, i := range jobs {
		id := i.ID
		var events []eventlog.Event
		var seqs []uint64
		var err error
		if i.Revision > 0 {
			if events, seqs, err = eventlog.History(context.Background(), storedLog{log: log}, id, i.Seq); err != nil {
				return err
			}
		}
		if i.Kind == projection.KindTrigger {
			commit, err := eventlog.Decode(log[i.Fired-1].Body)
			if err != nil {
				return err
			}
			fired := slices.IndexFunc(commit, func(e eventlog.Event) bool {
				d, ok := e.Data.(*eventlog.TriggerFired)
				return ok && d.Run == id
			})
			events, seqs = append(commit[fired:fired+1:fired+1], events...), append([]uint64{i.Fired}, seqs...)
		}
		was := projection.JobFromLog(events, seqs)
		was.Arrival = i.Arrival // these follow from the other events of its commit
		was.Live.MessagePosition = i.Live.MessagePosition
		was.Request = i.Request
		was.Repeated = i.Repeated                             // the event of another run sets it
		if r := was.Live.Run; r != nil && i.Live.Run != nil { // these come from the events of its function
			r.Version, r.Timeout = i.Live.Run.Version, i.Live.Run.Timeout
			r.Undo = i.Live.Run.Undo // and this from those of its limit and its key
		}
		x, errX := cbor.Marshal(was)
		y, errY := cbor.Marshal(i)
		if errX != nil || errY != nil || !bytes.Equal(x, y) {
			return fmt.Errorf("the log has %+v %+v, the state has %+v %+v", was, was.Live, i, i.Live)
		}
	}
	return nil
}
