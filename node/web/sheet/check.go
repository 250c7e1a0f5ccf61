package sheet

import (
	"cmp"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record/signature"
)

// checkedTogether is how many rows pass to the checker at once, so that it rarely has to wake up.
const checkedTogether = 500

// checker refuses the rows that Belfry would refuse, and warns of those whose runs would fail for their arguments.
// The API accepts the latter, since the code may change before they run.
//
// The checks take as long as finishing the rows, so they run beside that, in a goroutine.
type checker struct {
	in Import
	by command.By

	pending []uncheckedRow
	parts   chan []uncheckedRow // nil after wait
	running sync.WaitGroup

	// The goroutine has these until wait returns.
	accepted, failing int
	firstFault        string
	keys              keyLines
}

type uncheckedRow struct {
	*Row
	fields object
	runs   definition
}

func (r *importer) startChecks(now time.Time) *checker {
	parts := make(chan []uncheckedRow, 1)
	by := command.By{User: r.in.User, Now: eventlog.TimeOf(now), Zones: r.zones}
	c := &checker{in: r.in, by: by, parts: parts, keys: keyLines{first: map[string]int{}}}

	c.running.Go(func() {
		for part := range parts {
			for _, row := range part {
				c.check(row)
			}
		}
	})
	return c
}

// add hands a row over. Until wait returns, the caller must not use its Refusal, or change it.
func (c *checker) add(row uncheckedRow) {
	c.pending = append(c.pending, row)

	if len(c.pending) == checkedTogether {
		c.parts <- c.pending
		c.pending = make([]uncheckedRow, 0, checkedTogether)
	}
}

// wait returns when all rows are checked. It may be called twice.
func (c *checker) wait() {
	if c.parts != nil {
		c.parts <- c.pending
		close(c.parts)
		c.parts = nil
	}
	c.running.Wait()
}

func (c *checker) check(row uncheckedRow) {
	t := targetOfItem(row.fields)

	row.refuse(c.checkItem(row.Row, row.fields.text(dueField)))
	if t.name != "" && !row.runs.found {
		row.refuse(api.Errorf(api.NotFound, "", "there is no %s %.60q: create it first, or deploy it with belfry apply", t.kind, t.name))
	}
	if row.Refusal != nil {
		return
	}

	c.accepted++
	c.keys.add(row.fields.text("key"), row.Line)

	if fault := row.runs.faultOf("the "+t.kind+" "+t.name, split(row.fields.get("data"))); fault != "" {
		c.firstFault = cmp.Or(c.firstFault, c.in.place(row.Line)+": "+fault)
		c.failing++
	}
}

func (c *checker) addNotes(notes []string) []string {
	if c.keys.repeated > 0 {
		notes = append(notes, fmt.Sprintf("%s: %d of the rows repeat a key, so they do not all become items", c.keys.example, c.keys.repeated))
	}

	if c.failing > 0 {
		note := fmt.Sprintf("%s: data is missing or wrong in %d of %d rows, whose runs will fail", c.firstFault, c.failing, c.accepted)
		notes = slices.Insert(notes, 0, note)
	}
	return notes
}

// keyLines finds the rows that have the key of an earlier one.
type keyLines struct {
	first    map[string]int
	repeated int
	example  string
}

func (k *keyLines) add(key string, line int) {
	earlier, isRepeated := k.first[key]

	switch {
	case key == "":
	case !isRepeated:
		k.first[key] = line
	default:
		k.repeated++
		k.example = cmp.Or(k.example, fmt.Sprintf("lines %d and %d have the key %.60q", earlier, line, key))
	}
}

func (c *checker) checkItem(row *Row, at string) error {
	item := row.Item
	if len(item) > api.PartBytesMax {
		return api.Errorf(api.TooLarge, "", "the row has %d bytes, and its data may have %d: shorten it", len(item), api.DataBytesMax)
	}

	due, err := command.ParseTime("", at)
	if err == nil && !c.in.Overdue && c.by.Now.Std().Sub(due.Std()) > OverdueMax {
		return api.Errorf(api.InvalidTime, "overdue", "%s is more than a day ago: correct the time, or accept overdue rows", row.ShownDue(c.in.Offset))
	}

	_, err = command.NewCreate(c.by, eventlog.EntityItem, item, "")
	return err
}

// ShownDue names the due time as the sheet shows it, with the offset of the import, so that people find the cell.
func (r Row) ShownDue(offset string) string {
	if r.due.text == "" { // an item of JSON
		return r.Field(dueField)
	}

	shown := fmt.Sprintf("%.60q", r.due.shown())
	if offset == "" {
		return shown
	}
	return fmt.Sprintf("%s with the offset %.60q", shown, offset)
}

// faultOf says why a run would fail for its data; else "".
func (d definition) faultOf(owner string, data object) string {
	if missing := signature.MissingAmong(owner, d.fields, data.has); missing != "" || d.data == nil {
		return missing
	}

	for _, m := range data.sorted() {
		wanted := d.data.member(m.name)
		if wanted == nil {
			return fmt.Sprintf("%s has no parameter %.60q", owner, m.name)
		}
		if wanted.check(m.value) != nil {
			return fmt.Sprintf("%s takes another type for %.60q", owner, m.name)
		}
	}
	return ""
}
