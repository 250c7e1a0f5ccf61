package sheet

import (
	"context"
	"slices"
	"strings"
	"time"
)

// finishRows gives the items their form in the API, and checks them if the user asks for that. It needs all rows, since
// any cell of a column may show how its dates and numbers are read.
func (r *importer) finishRows(ctx context.Context, now time.Time) error {
	notesOfSheet := len(r.file.Notes)

	checks := r.startChecks(now)
	defer checks.wait()

	for n := range r.file.Rows {
		if ctx.Err() != nil { // the next preview waits for this one
			return ctx.Err()
		}

		row := &r.file.Rows[n]

		fields, err := r.finish(row)
		if err != nil {
			return err
		}
		if !r.in.Check || row.Refusal != nil {
			continue
		}

		runs, err := r.targets.of(targetOfItem(fields))
		if err != nil {
			return err
		}
		checks.add(uncheckedRow{row, fields, runs})
	}

	checks.wait()

	if r.in.TimeOfDay != "" && !r.usesTimeOfDay {
		r.notesOfTimes = append(r.notesOfTimes, "the chosen time of day is unused, since each due time has its own")
	}
	r.file.Notes = checks.addNotes(slices.Insert(r.file.Notes, notesOfSheet, r.notesOfTimes...))

	for n := range r.file.Rows {
		r.file.Rows[n].cells = nil // they take more memory than the item
	}
	return nil
}

// finish parses the item of a row once, and writes it once. It returns its fields, or nil for a row without an item.
// Belfry says what is wrong with such a row.
func (r *importer) finish(row *Row) (object, error) {
	read := split // itemOf has written it
	if r.in.Items != nil {
		read = objectOf
	}

	fields := read(row.Item)
	if fields == nil {
		return nil, nil
	}

	zone, isRewritten := r.setDue(row, &fields)
	if isRewritten {
		fields = fields.sorted()
	}

	// What follows the id is no part of it.
	r.ids.add(row, &fields)

	if zone != "" { // the run may use it
		fields.set("time_zone", quote(zone))
	}

	if again := strings.TrimSpace(r.in.Values["again"]); again != "" && fields.has("key") && !fields.has("again") {
		fields.set("again", quote(again))
	}

	isDelayed := r.in.Zone != "" && r.in.Zone != "UTC" && fields.has("after") && !fields.has("time_zone")
	if isDelayed { // its run may use the zone too
		fields.set("time_zone", quote(r.in.Zone))
	}

	isConverted, err := r.applyTypes(row, &fields)
	if isDelayed || isConverted {
		fields = fields.sorted()
	}

	row.Item = fields.json()
	if r.in.Items != nil && (isRewritten || isDelayed) { // values from JSON may have spaces, or half a character
		row.Item = encode(row.Item)
	}
	return fields, err
}
