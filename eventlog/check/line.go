package check

import (
	"maps"
	"slices"
	"time"
)

// Line is what one attempt wrote to the functions' journal, outside Belfry.
type Line struct {
	ID                    string // of the item, or of the run of a trigger or a call
	Run                   string // the id of the run; "" if the function did not write it
	Attempt               int
	Executor, Incarnation string // as the executor names itself; "" if it did not
	Start, End            time.Time
	Ended                 bool
	Scheduled             []string   // items that the function scheduled, and that Belfry acknowledged
	Steps                 []StepLine // whose functions it began
}

// StepLine is a step whose function an attempt began.
type StepLine struct {
	Name   string
	Stored bool // Belfry acknowledged its end
}

// journal compares the functions' journal with the log.
type journal struct {
	findings *Findings
	settings *Settings
	stream   *stream
	jobs     *jobs
	faults   *faults
	backup   *restored // nil without a restore
	last     time.Time // the time of the last event
	lines    []Line    // by their start
	began    map[stepOfAttempt]int
}

// Lines judges the functions' journal. Each line has a claim and begins after it, each attempt
// has one line, and each completed run has one (R6). The executor and its incarnation are
// those of the claim (R2). No run begins early (C3), and none that had ended before a backup
// begins again (B1). If Lateness is set, no run of a trigger begins late (C3). No step runs
// again after its end was stored (S7).
func (v *Verdict) Lines(lines []Line) {
	lines = slices.Clone(lines)
	slices.SortStableFunc(lines, func(a, b Line) int { return a.Start.Compare(b.Start) })
	j := &journal{
		findings: v.Findings, settings: v.Settings, stream: v.stream, jobs: v.jobs,
		faults: v.faults, backup: v.backup, last: v.Last, lines: lines, began: map[stepOfAttempt]int{},
	}
	for n := range lines {
		j.judgeLine(&lines[n])
	}
	for _, l := range v.jobs.all {
		j.judgeWork(l)
		if l.Status != completed {
			continue
		}
		if n := len(l.Claims) - 1; n >= 0 && l.Claims[n].Seq <= l.ends && !l.ranAutomation() {
			j.judgeCompletion(l, &l.Claims[n])
		}
	}
	if v.Lateness > 0 {
		j.judgeStartTimes()
	}
}

func (j *journal) judgeLine(x *Line) {
	l := j.jobs.get(x.ID)
	if l == nil {
		j.findings.fail("R6", noPlace(x.ID), "%s ran at %s on %s and was never created", x.ID, timeText(x.Start), x.Executor)
		return
	}
	if b := j.backup; b != nil && l.ends != 0 && l.ends <= b.seq && x.Start.After(b.at) {
		j.findings.fail("B1", l.place(l.ends), "%s %s had ended at %d, the backup ends at %d, and it ran at %s", l.Kind, l.ID, l.ends, b.seq, timeText(x.Start))
		return
	}
	c := l.claimOf(x)
	if c == nil {
		j.findings.fail("R6", l.place(l.lastSeq()), "attempt %d of %s %s (%s) ran at %s on %s and was never claimed", x.Attempt, l.Kind, l.ID, x.Run, timeText(x.Start), x.Executor)
		return
	}
	at := l.place(c.Seq)
	j.judgeSteps(l, c, x)
	for _, id := range x.Scheduled {
		if !j.jobs.hasScheduled(l, id) {
			j.findings.fail("L1", at, "attempt %d of %s %s was told that its item %s is stored, and the log does not have it", x.Attempt, l.Kind, l.ID, id)
		}
	}
	switch {
	case x.Executor != "" && x.Executor != c.Executor:
		j.findings.fail("R2", at, "attempt %d of %s %s ran on %s, claimed for %s at %d", x.Attempt, l.Kind, l.ID, x.Executor, c.Executor, c.Seq)
		return
	case x.Incarnation != "" && c.Incarnation != "" && x.Incarnation != c.Incarnation:
		j.findings.fail("R2", at, "attempt %d of %s %s ran in incarnation %s of %s, claimed for %s at %d", x.Attempt, l.Kind, l.ID, x.Incarnation, c.Executor, c.Incarnation, c.Seq)
		return
	}
	c.ended = c.ended || x.Ended
	c.end = later(c.end, x.End)
	if c.written++; c.written > 1 {
		j.findings.fail("R6", at, "attempt %d of %s %s ran %d times, the last at %s", x.Attempt, l.Kind, l.ID, c.written, timeText(x.Start))
	}
	if j.faults.hasWrongClock(c.node, x.Start) {
		return // the clock of the node was wrong, so times cannot be compared
	}
	switch {
	case x.Start.Add(j.settings.Skew).Before(c.At):
		j.findings.fail("R6", at, "attempt %d of %s %s ran at %s, before its claim at %d of %s", x.Attempt, l.Kind, l.ID, timeText(x.Start), c.Seq, timeText(c.At))
	case x.Start.Add(j.settings.Skew).Before(c.due):
		j.findings.fail("C3", at, "attempt %d of %s %s ran at %s, it is due at %s", x.Attempt, l.Kind, l.ID, timeText(x.Start), timeText(c.due))
	}
}

// judgeCompletion judges that a completed attempt has a line (R6), which ended on the right
// executor before the result was stored (R2).
func (j *journal) judgeCompletion(l *Job, c *Claim) {
	at := l.place(l.ends)
	switch {
	case c.written == 0:
		j.findings.fail("R6", at, "%s %s completed with attempt %d, of which no function wrote", l.Kind, l.ID, c.Attempt)
	case !c.ended:
		j.findings.fail("R2", at, "%s %s completed with attempt %d on %s, where it did not come to its end", l.Kind, l.ID, c.Attempt, c.Executor)
	case c.end.After(c.closed.Add(j.settings.Skew+time.Millisecond)) && !j.faults.hasWrongClock(c.closer, c.end):
		j.findings.fail("R2", at, "%s %s completed at %s with attempt %d on %s, where it came to its end at %s", l.Kind, l.ID, timeText(c.closed), c.Attempt, c.Executor, timeText(c.end))
	}
}

// ranAutomation says that the last attempt was of an automation, which writes no line.
func (l *Job) ranAutomation() bool { return len(l.Claims) > 0 && l.Claims[len(l.Claims)-1].automation }

// claimOf returns the claim of a line; nil if there is none. An executor of an earlier release tells code the number of the
// claim in place of that of the attempt.
func (l *Job) claimOf(x *Line) (byClaim *Claim) {
	for n := range l.Claims {
		switch c := &l.Claims[n]; {
		case c.unstarted || x.Run != "" && x.Run != c.Run:
		case c.number == x.Attempt:
			return c
		case c.Attempt == x.Attempt:
			byClaim = c
		}
	}
	return byClaim
}

// Journal judges R6 by counts alone. It takes the number of lines by item, or by run of a
// trigger or call. A completed one has a line, and none has more lines than claims.
func (v *Verdict) Journal(wrote map[string]int) {
	for id, l := range v.jobs.all {
		n := wrote[id]
		if n > len(l.Claims) {
			v.fail("R6", l.place(l.lastSeq()), "%s %s ran %d times and was claimed %d times", l.Kind, id, n, len(l.Claims))
		}
		if l.Status == completed && n == 0 && !l.ranAutomation() {
			v.fail("R6", l.place(l.ends), "%s %s completed and never ran", l.Kind, id)
		}
	}
	for _, id := range slices.Sorted(maps.Keys(wrote)) {
		if v.Items[id] == nil && v.Runs[id] == nil {
			v.fail("R6", noPlace(id), "%s ran and was never created", id)
		}
	}
}
