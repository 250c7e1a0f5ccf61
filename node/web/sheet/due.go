package sheet

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/jsonsplit"
	"github.com/belfryhq/belfry/node/command"
)

// joinDue makes one cell of a due time, or of a date and a time of day in either order.
func joinDue(cells []cell) (cell, error) {
	if len(cells) == 1 {
		return cells[0], nil
	}

	date := cells[0]
	clock := cells[1]
	if !hasDate(date.text) && hasDate(clock.text) {
		date = cells[1]
		clock = cells[0]
	}

	joined, err := joinTexts(date, clock)
	if err != nil {
		return date, err
	}

	c := cell{text: joined, order: date.order, hasOwnClock: true}
	c.show = func() string { return strings.TrimSpace(date.shown() + " " + clock.shown()) }

	if date.former != nil || clock.former != nil {
		former, _ := joinTexts(cell{text: date.formerText()}, cell{text: clock.formerText()}) // else 0.7.0 has stored nothing
		c = c.formerly(cmp.Or(former, joined))
	}
	return c, nil
}

func joinTexts(date, clock cell) (string, error) {
	refuse := func(format string, args ...any) (string, error) {
		return "", api.Errorf(api.InvalidTime, dueField, format, args...)
	}

	day := strings.TrimSpace(withoutMidnight(date.text)) // as databases write a date
	plain := plainClock(clock.text)
	_, isClock := isoClock(plain)

	switch {
	case !hasDate(date.text):
		return refuse("neither %.60q nor %.60q is a date: write it like 2099-01-05", date.text, clock.text)
	case clock.text == "":
		return day, nil
	case !isClock && hasDate(clock.text):
		return refuse("both %.60q and %.60q have a date: choose one column with the date, and one with the time of day", date.text, clock.text)
	case strings.Contains(day, ":"):
		return refuse("%.60q has a time of day, and so has %.60q: leave one column out", date.text, clock.text)
	case rangeAtEnd(clock.text).text == clock.text:
		return day + " " + clock.text, nil
	case !isClock || clock.isNumber:
		return refuse("%.60q is not a time of day: write it like 09:30", clock.text)
	}
	return day + " " + plain, nil
}

var midnightAtEnd = regexp.MustCompile(`(?i)[T\p{Zs}](0?0:00(:00(\.0+)?)?|12:00(:00)?\p{Zs}?AM)$`)

func withoutMidnight(text string) string {
	if !strings.Contains(text, ":00") { // this spares most cells the search
		return text
	}
	return midnightAtEnd.ReplaceAllString(text, "")
}

// setDue replaces a local time by that in UTC, so that an item has the same id in any zone. It returns that zone, or "",
// and whether it has changed a field. Belfry says what is wrong with a row that stays as it is.
func (r *importer) setDue(row *Row, fields *object) (zone string, isChanged bool) {
	isRenamed := plain(fields)
	zoneName := cmp.Or(fields.text("time_zone"), r.in.Zone)

	isReread, err := r.reread(row, fields)
	row.refuse(err)
	r.resolveFormerDue(row, *fields, zoneName)

	isCompleted, err := r.complete(fields)
	row.refuse(err)

	change, inUTC := r.toUTC(fields)
	if inUTC {
		zone = zoneName
	}

	if r.in.Offset != "" {
		change = "" // it concerns the time before the offset
		row.refuse(r.applyOffset(fields, zoneName))
	}

	if change != "" && !r.clockChanges[change] {
		r.clockChanges[change] = true
		r.notesOfTimes = append(r.notesOfTimes, r.in.place(row.Line)+": "+change)
	}
	return zone, isRenamed || isReread || isCompleted || inUTC || r.in.Offset != ""
}

// reread drops the end of a range from the due time, swaps its day and month if the user has chosen that, and reports
// whether it has changed the time.
func (r *importer) reread(row *Row, fields *object) (bool, error) {
	due := row.due
	due.text = fields.text(dueField)

	text, err := r.forms.timeOf(dueField, due)
	if r.in.Exact && errors.Is(err, errRange) { // programs write such files, so it is an offset from UTC
		return false, nil
	}
	if err != nil {
		return false, about(fmt.Sprintf("%.60q", due.shown()), err)
	}

	if text == due.text {
		return false, nil
	}

	fields.set(dueField, quote(text))
	if end := rangeAtEnd(due.text).text; end == "" || r.in.Exact && likeOffset.MatchString(end) { // 0.7.0 has refused other ranges
		row.keepFormer(dueField, cell{text: text, former: new(due.formerText())})
	}
	return true, nil
}

// resolveFormerDue converts the due time that 0.7.0 has read, as 0.7.0 did before it made the id.
func (r *importer) resolveFormerDue(row *Row, current object, zoneName string) {
	written, differs := row.former[dueField]
	if !differs {
		return
	}

	fields := new(slices.Clone(current))
	fields.set(dueField, quote(written))

	_, err := r.complete(fields)
	r.toUTC(fields)

	if r.in.Offset != "" {
		err = cmp.Or(err, r.applyOffset(fields, zoneName))
	}

	row.former[dueField] = fields.text(dueField)
	if err != nil || !isTime(row.former[dueField]) { // 0.7.0 has stored nothing
		delete(row.former, dueField)
	}
}

func (in Import) place(line int) string {
	return fmt.Sprintf("%s %d", cmp.Or(in.Unit, "line"), line)
}

// complete rewrites a due time that the API would refuse, and reports whether it has.
func (r *importer) complete(fields *object) (bool, error) {
	written := fields.text(dueField)
	if r.isWorkbook && !r.dueHasClock() { // programs give dates the format of a time
		written = withoutMidnight(written)
	}

	if written == "" || readYearLast(written).year == "" && isTime(written) {
		return false, nil
	}

	d, err := readDate(written, func() string { return r.forms.orderOf(dueField) })
	switch {
	case errors.Is(err, errNoDate) && storedNumber.MatchString(written):
		return false, api.Errorf(api.InvalidTime, dueField, "%.60q is a number, not a time: give its column the format of a date", written)
	case errors.Is(err, errNoDate):
		return false, nil
	case err != nil:
		return false, about(fmt.Sprintf("%.60q", written), r.forms.explain(dueField, err))
	}

	r.usesTimeOfDay = r.usesTimeOfDay || d.rest == ""
	clock := cmp.Or(d.rest, r.in.TimeOfDay)
	if _, ownClock := splitOffset(r.in.Offset); clock == "" && ownClock != "" {
		clock = "12:00" // the offset replaces it
	}
	if clock == "" {
		return false, api.Errorf(api.InvalidTime, "time_of_day", "%.60q has no time of day: let a second column set the due time, or choose one time for all such rows", written)
	}

	fields.set(dueField, quote(d.date+" "+clock))
	return true, nil
}

// dueHasClock reports whether a due time is not at midnight, or has a column of its own.
func (r *importer) dueHasClock() bool {
	return r.file.mapping.count(dueField) > 1 || r.forms.timesOf(dueField).hasClock
}

// about puts a subject before an error that continues a sentence.
func about(subject string, err error) *api.Error {
	if question, ok := errors.AsType[*api.Error](err); ok {
		return api.Errorf(question.Code, question.Field, "%s %s", subject, question.Message)
	}
	return api.Errorf(api.Invalid, "", "%s %v", subject, err)
}

func isTime(text string) bool {
	_, err := command.ParseTime("", text)
	return err == nil
}

// toUTC replaces the local time of an item, and reports whether it has. If the clocks change just then, change says when
// the item runs.
func (r *importer) toUTC(fields *object) (change string, ok bool) {
	zone := fields.get("time_zone")
	if zone != nil && zone.Kind() != jsontext.KindString && zone.Kind() != jsontext.KindNull {
		return "", false
	}

	text := fields.text(dueField)
	zoneName := cmp.Or(jsonsplit.Text(zone), r.in.Zone)
	if zoneName == "" {
		r.file.ReadAsUTC = r.file.ReadAsUTC || command.IsLocal(text)
		if zone == nil {
			return "", false
		}
	}

	at, change, err := r.zones.LocalTime("", text, zoneName)
	if err != nil {
		return "", false
	}

	fields.remove("time_zone")
	fields.set(dueField, quote(at.String()))
	return change, true
}

// offsetForm matches "a day before", "2h after" and "-1d", each with an optional "at 9:00".
var offsetForm = regexp.MustCompile(`(?i)^(?:([-+])(.+?)|(.+? (?:before|after)))(?: at (.+))?$`)

// splitOffset returns the arguments of [command.Zones.Shift]. shift is "" for another text.
func splitOffset(offset string) (shift, clock string) {
	part := offsetForm.FindStringSubmatch(strings.Join(strings.Fields(offset), " "))
	switch {
	case part == nil:
		return "", ""
	case part[1] == "-":
		return part[2] + " before", part[4]
	case part[1] == "+":
		return part[2] + " after", part[4]
	}
	return part[3], part[4]
}

func checkOffset(offset string, zones command.Zones) error {
	const anyTime eventlog.Time = 4e12 // in the year 2096

	shift, clock := splitOffset(offset)
	if shift == "" && offset != "" {
		return api.Errorf(api.Invalid, "offset", "%.60q is not an offset: write it like 2h before, 30 days after, or 1 day before at 18:00", offset)
	}

	if _, err := zones.Shift(anyTime, shift, clock, ""); err != nil {
		return api.Errorf(api.Invalid, "offset", "%s", api.AsError(err).Message)
	}
	return nil
}

func (r *importer) applyOffset(fields *object, zone string) error {
	if fields.has("after") {
		return api.Errorf(api.Invalid, "after", "an offset moves a due time, and this row has a delay: give it a due time")
	}

	at, err := command.ParseTime(dueField, fields.text(dueField))
	if err != nil {
		return nil // Belfry refuses it
	}

	shift, clock := splitOffset(r.in.Offset)
	at, err = r.zones.Shift(at, shift, clock, zone)
	fields.set(dueField, encode(at))
	return err
}
