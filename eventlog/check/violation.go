package check

import "fmt"

// violationsMax bounds the violations that are kept. Later ones mostly follow from the first
// thousand.
const violationsMax = 1000

// Violation is a broken property.
type Violation struct {
	// Property is its code, such as "L7".
	Property string
	Text     string
	// Seq is the sequence of the commit that shows it, or 0.
	Seq uint64
	// Subject is the entity, or "". Partition is its partition, or -1.
	Subject   string
	Partition int
}

// String returns the property and the text.
func (x Violation) String() string { return x.Property + ": " + x.Text }

// place is where a violation shows.
type place struct {
	seq       uint64
	subject   string
	partition int
}

// noPlace is the place of a violation that no commit shows.
func noPlace(subject string) place { return place{subject: subject, partition: -1} }

// Findings has the violations that were found, and the events around the first one.
type Findings struct {
	// Violations are in the order in which they were found. Dropped counts those beyond
	// violationsMax.
	Violations []Violation
	Dropped    int
	// Reproduce is the command that repeats the test, for reports.
	Reproduce string

	recent ring
	first  *Report
	// excuses says that events which the log has lost may explain a violation.
	excuses func(property, subject string) bool
}

// fail records a violation.
func (f *Findings) fail(property string, at place, format string, args ...any) {
	if f.excuses != nil && f.excuses(property, at.subject) {
		return
	}
	f.Note(Violation{Property: property, Text: fmt.Sprintf(format, args...), Seq: at.seq, Subject: at.subject, Partition: at.partition})
}

// Note records a violation that was found elsewhere, such as an unreadable message.
func (f *Findings) Note(x Violation) {
	if len(f.Violations) >= violationsMax {
		f.Dropped++
		return
	}
	f.Violations = append(f.Violations, x)
	f.keepIfFirst(x)
}

// before orders violations by sequence. Those without one are last. At the same sequence B1 is
// first, since the others follow from it.
func (x Violation) before(y Violation) bool {
	if x.Seq != y.Seq {
		return y.Seq == 0 || x.Seq != 0 && x.Seq < y.Seq
	}
	return x.Property == "B1" && y.Property != "B1"
}
