package check

import (
	"crypto/sha256"
	"math/big"
	"strconv"
	"strings"
	"time"
)

// Item is a scheduled item.
type Item struct {
	Job
}

func (j *jobs) item(e *Event) {
	i, known := j.items[e.Subject]
	if e.verb == "created" {
		if known {
			j.findings.fail("R1", e.place(), "item %s is created again at %d", e.Subject, e.Seq)
		}
		i := &Item{Job{
			Kind: "item", ID: e.Subject, Due: e.Data.RunDateTime, Status: queued,
			partition: e.Partition, born: e.Seq, target: e.Data.target(), runner: runner(e), priority: e.Data.priorityOr(0),
			firstRun: e.Data.FirstRun,
		}}
		j.judgeScheduled(i, e)
		j.joinWork(&i.Job, e)
		if failed := j.get(e.Data.AbortOf); failed != nil {
			j.judgeKeptUser(&i.Job, failed, e)
		}
		if first := j.runs[e.Data.FirstRun]; first != nil && !e.Data.OtherUser {
			first.successors = append(first.successors, &i.Job)
		}
		j.items[e.Subject] = i
		return
	}
	if !known {
		j.findings.fail("R1", e.place(), "%s at %d is of item %s, which was never created", e.Type, e.Seq, e.Subject)
		return
	}
	if e.verb == "merged" {
		j.judgeMerged(i, e)
		return
	}
	if e.verb != "updated" {
		j.judgeAttempt(&i.Job, e)
		return
	}
	if i.ended() {
		j.findings.fail("R4", e.place(), "%s of item %s at %d, after it was %s", e.Type, i.ID, e.Seq, i.Status)
	} else {
		j.judgeStatus(&i.Job, e, queued)
	}
	i.priority = e.Data.priorityOr(i.priority)
	if e.Data.RunningUser != nil {
		i.runner = *e.Data.RunningUser
	}
	if due := e.Data.RunDateTime; !due.IsZero() {
		i.Due = due
	}
	if target := e.Data.target(); target != "" {
		i.target = target
	}
}

// judgeMerged judges K1 of an id that a key has merged: only an open item with a key stands for another one.
func (j *jobs) judgeMerged(i *Item, e *Event) {
	if i.ended() || i.Key() == "" {
		j.findings.fail("K1", e.place(), "%s is merged at %d into item %s, which has ended or has no key", e.Data.ID, e.Seq, i.ID)
	}
}

// judgeScheduled judges L2 of an item that a run has scheduled. The run is under way, and both run
// as the same user. Without a request, the item's id follows from the run, the step and the name.
func (j *jobs) judgeScheduled(i *Item, e *Event) {
	by := e.Data.ScheduledBy
	if by == "" {
		return
	}
	i.scheduledBy = by
	run, name := j.get(by), e.Data.name()
	run.noteWork()
	if step := e.Data.ScheduledIn; step != "" {
		name = step + "\x00" + name
	}
	switch {
	case run == nil || !run.open || run.run != by:
		j.findings.fail("L2", e.place(), "item %s at %d is scheduled by run %s, which is not under way", e.Subject, e.Seq, by)
	case !e.hasRequest() && run.partition != e.Partition:
		j.findings.fail("L2", e.place(), "item %s at %d is scheduled by run %s, which lives in partition %d", e.Subject, e.Seq, by, run.partition)
	case e.Actor != run.runner || i.runner != run.runner:
		j.findings.fail("L2", e.place(), "item %s at %d is created by %s to run as %s; run %s, which scheduled it, runs as %s", e.Subject, e.Seq, e.Actor, i.runner, by, run.runner)
	case !e.hasRequest() && !strings.Contains(e.Data.name(), "***"): // the id follows from the name before it was masked
		if id := scheduledID(by, run.began(), name); e.Subject != id {
			j.findings.fail("L2", e.place(), "item %s at %d is scheduled by run %s as %q, which makes it %s", e.Subject, e.Seq, by, name, id)
		}
	}
}

// scheduledID returns the id of an item that a run schedules: 48 bits with the milliseconds of
// the run's first claim, and 80 bits of a hash. The first hash counts that puts the item into
// the run's partition.
func scheduledID(run string, claimed time.Time, name string) string {
	const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	home := Partition(run)
	for try := 0; ; try++ {
		sum := sha256.Sum256([]byte(run + "\x00" + name + "\x00" + strconv.Itoa(try)))
		value := new(big.Int).SetBytes(append(big.NewInt(max(0, claimed.UnixMilli())).Bytes(), sum[:10]...))
		id := make([]byte, 26)
		for n := range id {
			id[25-n] = alphabet[new(big.Int).And(value, big.NewInt(31)).Int64()]
			value.Rsh(value, 5)
		}
		if item := "sci_" + string(id); Partition(item) == home {
			return item
		}
	}
}

// Counts returns how many items have which status.
func (v *Verdict) Counts() map[string]int {
	counts := map[string]int{}
	for _, i := range v.Items {
		counts[i.Status]++
	}
	return counts
}
