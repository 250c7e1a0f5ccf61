package csvexport

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

const hiddenNote = "hidden for the role that exported this file"

// WriteLedger writes the pages of a ledger while they arrive. It writes nothing before the first page. The seal is the last
// line, so a file without one is incomplete.
func WriteLedger(w io.Writer, pages iter.Seq2[api.Ledger, error]) error {
	var f *file
	for page, err := range pages {
		if err != nil {
			return err
		}

		if f == nil {
			f, err = begin(w, page)
			if err != nil {
				return err
			}
		}

		if err := f.addPage(page); err != nil {
			return err
		}
	}

	if f == nil {
		return io.ErrUnexpectedEOF
	}
	return f.write(append(f.totals.lines(), line{record: "seal", seq: seqOf(f.seal), note: cmp.Or(f.seal, hiddenNote)}), nil)
}

type file struct {
	out    *csv.Writer
	zone   *time.Location // nil if this machine does not know it
	totals totals
	hidden []string
	seal   string // the latest of all pages, which covers the others
}

func begin(w io.Writer, first api.Ledger) (*file, error) {
	if _, err := io.WriteString(w, header); err != nil {
		return nil, err
	}

	f := &file{out: csv.NewWriter(w), totals: totals{}}
	f.out.UseCRLF = true
	f.zone, _ = time.LoadLocation(first.TimeZone) // the times in UTC suffice

	lines := []line{
		{record: "schedule", id: first.Trigger.ID, name: first.Trigger.Name, note: first.TimeZone},
		{record: "period", what: "from", time: first.From},
		{record: "period", what: "to", time: first.To},
	}
	if u := first.Unknown; u != nil {
		const note = "before the retained history"
		lines = append(lines, line{record: "unknown", what: "from", time: u.From, note: note}, line{record: "unknown", what: "to", time: u.To, note: note})
	}
	for _, id := range first.Namesakes {
		lines = append(lines, line{record: "namesake", id: id, name: first.Trigger.Name, note: "a deleted schedule with a ledger of its own"})
	}
	return f, f.write(lines, nil)
}

func (f *file) addPage(page api.Ledger) error {
	if seqOf(page.Seal) >= seqOf(f.seal) { // the member that serves a later page may lag
		f.seal = page.Seal
	}

	var lines []line
	for _, field := range page.Hidden {
		if !slices.Contains(f.hidden, field) {
			f.hidden = append(f.hidden, field)
			lines = append(lines, line{record: "hidden", field: field, note: hiddenNote})
		}
	}
	for _, row := range page.Rows {
		f.totals.add(row)
		lines = append(lines, rowLines(row)...)
	}
	for _, run := range page.Manual {
		lines = append(lines, runLine("manual", run))
	}
	for _, change := range page.Changes {
		lines = append(lines, changeLines(change)...)
	}
	return f.write(lines, page.Names)
}

func (f *file) write(lines []line, names map[string]string) error {
	var records [][]string
	for _, l := range lines {
		records = append(records, l.cells(f.zone, names))
	}
	return f.out.WriteAll(records)
}

func seqOf(seal string) uint64 {
	text, _, _ := strings.Cut(seal, ":")
	seq, _ := strconv.ParseUint(text, 10, 64) // 0 without a seal
	return seq
}

// rowLines returns the line of a due time, and those of its runs if it has several.
func rowLines(row api.LedgerRow) []line {
	lines := []line{{
		record: "due", time: row.Time, what: row.Outcome, reason: row.Reason, missing: row.Missing, by: row.By,
		id: row.Run, version: row.FunctionVersion, seq: row.Seq, note: rowNote(row), state: row.State,
	}}
	for _, run := range row.Runs {
		l := runLine("run", run)
		if run.ID == row.Run {
			lines[0].name = l.name
			lines[0].started = l.started
			lines[0].finished = l.finished
		}
		if len(row.Runs) > 1 {
			lines = append(lines, l)
		}
	}
	return lines
}

func rowNote(row api.LedgerRow) string {
	var notes []string
	if row.MovedTo != 0 {
		notes = append(notes, "moved to "+row.MovedTo.String())
	}
	if row.Unplanned {
		notes = append(notes, "due only by a backfill")
	}
	if row.TimeZone != "" {
		notes = append(notes, "then in "+row.TimeZone)
	}
	if row.Doubt != nil {
		notes = append(notes, "may have been done: "+strings.TrimSpace(row.Doubt.Run+" "+row.Doubt.Reason))
	}
	if n := completions(row); n > 1 {
		notes = append(notes, fmt.Sprintf("completed %d times", n))
	}
	if row.MoreRuns > 0 {
		notes = append(notes, fmt.Sprintf("runs not listed: %d", row.MoreRuns))
	}
	if row.Note != "" {
		notes = append(notes, row.Note)
	}
	return strings.Join(notes, ". ")
}

func runLine(record string, run api.LedgerRun) line {
	target := cmp.Or(run.Function, run.Automation)
	return line{
		record: record, time: run.Created, what: strings.ToLower(run.Status), reason: run.Kind, by: run.By,
		id: run.ID, name: cmp.Or(target.Name, target.ID), version: run.FunctionVersion, seq: run.Seq, started: run.Started, finished: run.Finished,
	}
}

// changeLines returns a line for each field of a change, and at least one.
func changeLines(c api.LedgerChange) (lines []line) {
	change := line{record: "change", time: c.Time, what: string(c.Entity) + " " + c.Verb, by: c.By, id: c.ID, name: c.Name, seq: c.Seq}
	if len(c.Fields) == 0 {
		return []line{change}
	}

	for _, field := range c.Fields {
		l := change
		l.field = field.Field
		l.before = string(field.Old)
		l.after = string(field.New)
		if field.Omitted {
			l.note = fmt.Sprintf("value left out: see belfry audit at %s --seq %d", c.ID, c.Seq)
		}
		lines = append(lines, l)
	}
	return lines
}
