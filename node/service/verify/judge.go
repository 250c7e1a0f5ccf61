package verify

import (
	"cmp"
	"context"
	"encoding/gob"
	"encoding/json/v2"
	"fmt"
	"io"
	"log/slog"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/check"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/scheduler"
	"github.com/belfryhq/belfry/node/storage/store"
	"github.com/belfryhq/belfry/projection"
)

const (
	// reportEvery is the interval of the counts.
	reportEvery = 100 * time.Millisecond
	// aroundMax bounds the events that a verdict shows before and after the first violation.
	aroundMax = 8
	// lineLengthMax bounds the lines of these events, and the texts of violations.
	lineLengthMax = 1000
	// saveRows and saveBytes bound the rows of the fold that are kept as values. The store has the others, compressed.
	saveRows  = 10_000
	saveBytes = 8 << 20
)

// pass judges the events of a log, and compares the state that follows from them with the node's.
type pass struct {
	begin
	out      io.Writer
	reported time.Time
	pace     pace

	checked, folded uint64 // sequences
	judge           *check.Verdict
	fold            *projection.State // nil after an event that cannot be folded
	store           *store.Store      // of fold
	compared        int
	seal            eventlog.Seal // of begin
	sealed          bool          // the log had that seal
}

// Serve judges the log that it reads from in, and writes the verdict to out. It fails if in ends before the log, as it
// does when the node has ended.
func Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	return serve(ctx, in, out, processorTime)
}

func serve(ctx context.Context, in io.Reader, out io.Writer, worked workClock) error {
	p := &pass{out: out, reported: time.Now(), judge: check.New()}
	var err error
	if p.store, err = store.InMemory().Open(slog.Default(), func() {}); err != nil {
		return err
	}
	defer p.store.Close()
	if p.fold, err = projection.Open(p.store.Rows()); err != nil {
		return err
	}
	p.judge.OtherZones = true         // that of the node which decided, or of that time
	limit := debug.SetMemoryLimit(-1) // of GOMEMLIMIT
	for frames := gob.NewDecoder(in); ; {
		var f frame
		if err := frames.Decode(&f); err != nil {
			return fmt.Errorf("the event log does not arrive: %w", err)
		}
		before := worked()
		p.take(&f)
		if f.End {
			return p.send(report{Verdict: p.answer(), Ended: true})
		}
		if full(limit) {
			return p.send(report{Verdict: p.progress(), Full: true})
		}
		if time.Since(p.reported) >= reportEvery {
			p.reported = time.Now()
			if err := p.send(report{Verdict: p.progress()}); err != nil {
				return err
			}
		}
		if err := p.pace.rest(ctx, worked()-before); err != nil {
			return err
		}
	}
}

func (p *pass) send(r report) error { return json.MarshalWrite(p.out, r) }

// full reports whether the live heap takes most of the limit. Beyond that, the garbage collector hardly finds memory.
func full(limit int64) bool {
	if limit == math.MaxInt64 {
		return false
	}
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)
	return live[0].Value.Uint64() > uint64(limit/4*3)
}

func (p *pass) take(f *frame) {
	switch {
	case f.Begin != nil:
		p.begin = *f.Begin
		_ = p.seal.UnmarshalText([]byte(p.Seal)) // it may be empty
	case f.Message != nil:
		p.message(*f.Message)
	case f.Sample != nil:
		p.compare(*f.Sample)
	case f.Damage != "":
		p.violation("L3", p.checked+1, "%s", f.Damage)
	case f.End:
		p.judge.Finish()
		p.judgeSeal()
		if p.fold != nil && p.fold.Doubt() != 0 {
			p.violation("H2", p.fold.Doubt(), "commit %d copies or prunes records for retention, and differs from the events before it", p.fold.Doubt())
		}
	}
}

// judgeSeal judges the seal that the caller has kept.
func (p *pass) judgeSeal() {
	switch {
	case p.Seal == "" || p.sealed:
	case p.seal.Seq > p.checked:
		p.violation("H1", p.checked, "the log checksum is of sequence %d, and the log ends at %d: it was shortened, or the checksum is of another log", p.seal.Seq, p.checked)
	default:
		p.violation("H1", p.seal.Seq, "the log up to sequence %d differs from the log checksum: it was changed, or the checksum is of another log", p.seal.Seq)
	}
}

func (p *pass) message(m eventlog.Message) {
	if m.Seq <= p.Target {
		p.judge.Commit(check.Commit{Seq: m.Seq, Subject: eventlog.DefaultPrefix.Subject(m.Node), Body: m.Body})
		p.checked = m.Seq
		p.sealed = p.sealed || m.Seq == p.seal.Seq && p.judge.Seal() == p.Seal
	}
	if p.fold != nil {
		_, _, err := p.fold.Fold(m)
		if load := p.fold.Unsaved(); err == nil && (load.Rows > saveRows || load.Bytes > saveBytes) {
			_, err = p.store.SaveAll(p.fold)
		}
		if err != nil {
			p.fold = nil
			p.violation("P1", m.Seq, "commit %d cannot be replayed: %v", m.Seq, err)
		}
	}
	p.folded = m.Seq
}

// compare compares a sample with the fold. It skips an empty one: the node had none in time.
func (p *pass) compare(s scheduler.Sample) {
	if p.fold == nil || !p.fold.Complete() || s.Seq != p.folded {
		return
	}
	if hash, err := p.store.SaveAll(p.fold); err != nil || hash != s.Hash {
		p.violation("P1", s.Seq, "this node's state differs from the log at sequence %d", s.Seq)
	}
	p.compared++
}

// violation notes a violation that package check cannot find.
func (p *pass) violation(property string, seq uint64, format string, args ...any) {
	p.judge.Note(check.Violation{Property: property, Seq: seq, Partition: eventlog.NoPartition, Text: fmt.Sprintf(format, args...)})
}

// progress returns the counts so far.
func (p *pass) progress() api.AuditVerdict {
	return api.AuditVerdict{
		Checked: p.checked, FirstSeq: p.First, LastSeq: p.Target, Commits: p.judge.Commits, Events: p.judge.Events,
		Compared: p.compared, Sections: 1, ViolationCount: p.violations(), Seal: p.Seal,
	}
}

func (p *pass) violations() int { return len(p.judge.Violations) + p.judge.Dropped }

// answer returns the verdict.
func (p *pass) answer() api.AuditVerdict {
	a := p.progress()
	a.Items, a.Runs, a.Triggers = map[string]int{}, map[string]int{}, map[string]int{}
	for _, i := range p.judge.Items {
		a.Items[i.Status]++
	}
	for _, r := range p.judge.Runs {
		a.Runs[r.Status]++
	}
	for _, t := range p.judge.Triggers {
		a.Triggers[t.Status]++
	}
	a.Properties = append(p.judge.Judged(), "P1")
	a.Status, a.Violations = api.VerifyClean, []api.Violation{}
	all := slices.Clone(p.judge.Violations)
	slices.SortStableFunc(all, func(a, b check.Violation) int { return cmp.Compare(a.Seq-1, b.Seq-1) }) // 0 last
	for _, v := range all {
		if a.Status = api.VerifyBroken; len(a.Violations) < api.ViolationsMax {
			a.Violations = append(a.Violations, api.Violation{Property: v.Property, Seq: v.Seq, Subject: v.Subject, Text: api.Cut(v.Text, lineLengthMax)})
		}
	}
	if first := p.judge.First(aroundMax); first != nil {
		a.Around = &api.Around{Before: shortLines(first.Before), At: shortLines(first.At), After: shortLines(first.After)}
	}
	if mark, since, older := p.judge.Beginning(); mark != 0 {
		a.Notes = append(a.Notes, fmt.Sprintf("history was pruned, so the check begins at sequence %d, at %s; the work of rules, if any, was not verified, and %d older records were verified only in part",
			mark, since.UTC().Format(time.RFC3339), older))
	}
	if occurrences, triggers := p.judge.LeftOut(); occurrences > 0 {
		a.Notes = append(a.Notes, leftOut(occurrences, triggers))
	}
	return a
}

// leftOut says how many occurrences were not judged.
func leftOut(occurrences, triggers int) string {
	text := fmt.Sprintf("%d due times of ", occurrences)
	follow, were := "follow", "were"
	if occurrences == 1 {
		text, follow, were = "1 due time of ", "follows", "was"
	}
	if triggers == 1 {
		text += "1 schedule"
	} else {
		text += fmt.Sprintf("%d schedules", triggers)
	}
	return fmt.Sprintf("%s %s another time zone database than this one, and %s not verified", text, follow, were)
}

func shortLines(lines []string) []string {
	short := make([]string, len(lines))
	for n, line := range lines {
		short[n] = api.Cut(line, lineLengthMax)
	}
	return short
}
