package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/record/signature"
)

// check refuses the rows that Belfry would refuse, and warns of those whose runs would fail for their arguments.
// The API accepts the latter, since the code may change before they run.
func (r *importer) check(now time.Time) error {
	by := command.By{User: r.in.User, Now: eventlog.TimeOf(now), Zones: r.zones}
	firstFault := ""
	accepted := 0
	failing := 0
	keys := keyLines{first: map[string]int{}}

	for n := range r.file.Rows {
		row := &r.file.Rows[n]
		if row.Refusal != nil {
			continue
		}

		fields := membersOf(row.Item)
		t := targetOfItem(fields)

		runs, err := r.targets.of(t)
		if err != nil {
			return err
		}

		row.refuse(r.checkItem(by, *row, textOf(fields[dueField])))
		if t.name != "" && !runs.found {
			row.refuse(api.Errorf(api.NotFound, "", "there is no %s %.60q: create it first, or deploy it with belfry apply", t.kind, t.name))
		}
		if row.Refusal != nil {
			continue
		}

		accepted++
		keys.add(textOf(fields["key"]), row.Line)

		if fault := runs.faultOf("the "+t.kind+" "+t.name, fields["data"]); fault != "" {
			firstFault = cmp.Or(firstFault, r.place(*row)+": "+fault)
			failing++
		}
	}

	if keys.repeated > 0 {
		r.note("%s: %d of the rows repeat a key, so they do not all become items", keys.example, keys.repeated)
	}

	if failing > 0 {
		note := fmt.Sprintf("%s: data is missing or wrong in %d of %d rows, whose runs will fail", firstFault, failing, accepted)
		r.file.Notes = slices.Insert(r.file.Notes, 0, note)
	}
	return nil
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

func (r *importer) checkItem(by command.By, row Row, at string) error {
	item := row.Item
	if len(item) > api.PartBytesMax {
		return api.Errorf(api.TooLarge, "", "the row has %d bytes, and its data may have %d: shorten it", len(item), api.DataBytesMax)
	}

	due, err := command.ParseTime("", at)
	if err == nil && !r.in.Overdue && by.Now.Std().Sub(due.Std()) > OverdueMax {
		return api.Errorf(api.InvalidTime, "overdue", "%s is more than a day ago: correct the time, or accept overdue rows", row.ShownDue(r.in.Offset))
	}

	_, err = command.NewCreate(by, eventlog.EntityItem, item, "")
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
func (d definition) faultOf(owner string, data jsontext.Value) string {
	if missing := signature.Missing(owner, d.fields, data); missing != "" || d.data == nil {
		return missing
	}

	members := membersOf(data)
	for _, key := range slices.Sorted(maps.Keys(members)) {
		wanted := d.data.member(key)
		if wanted == nil {
			return fmt.Sprintf("%s has no parameter %.60q", owner, key)
		}
		if wanted.check(members[key]) != nil {
			return fmt.Sprintf("%s takes another type for %.60q", owner, key)
		}
	}
	return ""
}
