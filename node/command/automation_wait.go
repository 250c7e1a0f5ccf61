package command

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/cron"
	"github.com/belfryhq/belfry/node/command/datetext"
	"github.com/belfryhq/belfry/node/command/expression"
)

// readWait reads the wait of a step. Callers write an expression in for, too.
func readWait(d *jsontext.Decoder, to *eventlog.StepWait) (err error) {
	var given struct {
		eventlog.StepWait
		For string `json:"for"`
	}
	if err = json.UnmarshalDecode(d, &given); err != nil {
		return err
	}
	if *to = given.StepWait; strings.Contains(given.For, "{{") {
		to.ForExpression = given.For
	} else if given.For != "" {
		to.For, err = eventlog.ParseDuration(given.For)
	}
	return must(err == nil, api.Invalid, pathOf(d.StackPointer())+".for", "%s is not a duration: write it like 90s, 3d or {{ data.days }}d", show(given.For))
}

const untilField = "wait.until"

var (
	// untilForm matches each text. Its groups are the fields of until.
	untilForm = regexp.MustCompile(`(?is)^(?:(.+?) (before|after) )?(.*?)(?:(?:^| )at (.+?))?(?: in (.+))?$`)
	// oneUnit matches the beginning of "a day" and "an hour".
	oneUnit = regexp.MustCompile(`(?i)^an? `)
	// exactUnit matches a number of hours, or of a smaller unit.
	exactUnit = regexp.MustCompile(`(?i)[\d.] ?[hmsunµ]`)
	// anExpression matches an expression in a text, and aWord a word that no time has.
	anExpression, aWord = regexp.MustCompile(`(?s)\{\{.*?\}\}+`), regexp.MustCompile(`\b[a-z]{4,}`)
)

// until is the end of a wait as people write it: "a day before 2026-11-24 at 9:00 in Europe/Berlin". It needs a time or a clock.
type until struct{ shift, direction, time, clock, zone string }

func splitUntil(text string) until {
	part := untilForm.FindStringSubmatch(strings.Join(strings.Fields(text), " "))
	u := until{part[1], part[2], part[3], datetext.PlainHours(part[4]), part[5]}

	// The clock may be the end of a time, as in "5 Jan 2099 at 9:00:30 +02:00".
	_, clockErr := time.Parse("15:04", u.clock)
	whole := u.time + " at " + u.clock
	if _, err := ParseTime(untilField, whole); clockErr != nil && err == nil {
		u.time = whole
		u.clock = ""
	}
	return u
}

// Shift moves a time as the until of an automation does. shift is such as "a day before", and clock is "" or such as 9:00.
func (z Zones) Shift(at eventlog.Time, shift, clock, zone string) (eventlog.Time, error) {
	u := splitUntil(shift + " " + at.String())
	u.clock = datetext.PlainHours(clock)
	u.zone = zone

	return u.moment(z, at)
}

// checkUntil checks the parts of a text that have no expression.
func (by By) checkUntil(text string) error {
	const hole = "{{…}}"
	u := splitUntil(anExpression.ReplaceAllLiteralString(text, hole))
	for part, sample := range map[*string]string{&u.shift: "1d", &u.time: "2030-01-01 09:00", &u.clock: "9:00", &u.zone: "UTC"} {
		if strings.Contains(*part, "{{") && (part != &u.time || !aWord.MatchString(*part)) {
			*part = sample
		}
	}
	_, err := u.moment(by.Zones, by.Now)
	return err
}

// moment is when the wait ends, if it begins now. Days are those of the zone's calendar, so they keep the time of day.
func (u until) moment(zones Zones, now eventlog.Time) (eventlog.Time, error) {
	const day = 24 * time.Hour
	zone, err := zones.choose(untilField, ReadZone(u.zone))
	if err != nil {
		return 0, err
	}
	shift, err := eventlog.ParseDuration(cmp.Or(oneUnit.ReplaceAllString(u.shift, "1 "), "0s"))
	if err != nil || shift < 0 || shift > afterMax {
		return 0, api.Errorf(api.Invalid, untilField, "%s is not a duration: write it like 2h or 3 days", show(u.shift))
	}
	if strings.EqualFold(u.direction, "before") {
		shift = -shift
	}
	clock, err := time.Parse("15:04", cmp.Or(u.clock, "0:00"))
	if err != nil {
		return 0, api.Errorf(api.Invalid, untilField, "%s is not a time of day: write it like at 9:00, or at 21:30", show(u.clock))
	}
	at, next := now, u.time == "" && u.clock != "" && u.shift == ""
	if !next {
		if at, err = u.base(zone); err != nil {
			return 0, err
		}
	}
	_, offset := at.Std().In(zone).Zone()
	shown := at.Std().Add(time.Duration(offset) * time.Second)
	if u.clock != "" {
		shown = time.Date(shown.Year(), shown.Month(), shown.Day(), clock.Hour(), clock.Minute(), 0, 0, time.UTC)
	}
	inDays := shift != 0 && time.Duration(shift)%day == 0 && !exactUnit.MatchString(u.shift)
	if inDays {
		shown, shift = shown.Add(time.Duration(shift)), 0
	}
	moment := at.Std()
	if inDays || u.clock != "" {
		moment, _ = cron.Moment(zone, shown)
	}
	if next && !moment.After(now.Std()) {
		moment, _ = cron.Moment(zone, shown.Add(day))
	}
	return eventlog.TimeOf(moment.Add(time.Duration(shift))), nil
}

// base reads the time. With a clock, a date is enough.
func (u until) base(zone *time.Location) (eventlog.Time, error) {
	at, _, err := timeIn(zone, untilField, u.time)
	noon, _, noDate := timeIn(zone, untilField, u.time+" 12:00")
	switch {
	case err != nil && noDate == nil && u.clock != "":
		return noon, nil
	case err != nil && noDate == nil:
		return 0, api.Errorf(api.InvalidTime, untilField, "%s has no time of day: add one, as in {{ data.due }} at 9:00", show(u.time))
	case err != nil && aWord.MatchString(u.time):
		return 0, api.Errorf(api.InvalidTime, untilField, "%s is not a time: write it like a day before {{ data.due }} at 9:00 in Europe/Berlin", show(u.time))
	}
	return at, err
}

// checkStepApprovers checks the by of a wait. An id with expressions is checked when the wait begins.
func checkStepApprovers(step *eventlog.Step, before []eventlog.Step) error {
	const field = "wait.by"
	if step.Wait == nil {
		return nil
	}
	users := slices.Clone(step.Wait.By)
	for n, text := range users {
		if !strings.Contains(text, "{{") {
			continue
		}
		if err := checkExpressionLength(field, text); err != nil {
			return err
		}
		if _, err := stepLanguage(before, false).Template(text); err != nil {
			return api.Errorf(api.Invalid, field, "%s: %v", field, err)
		}
		users[n] = api.Admin // any valid id
	}
	return checkApprovers(field, users)
}

// fillApprovers fills in the expressions of by. Each gives one user or a list of them. A missing value and an empty list
// are errors, so that the wait never admits all users.
func fillApprovers(by []string, language expression.Language, scope *expression.Scope) ([]string, error) {
	users := slices.Clone(by[:0]) // nil only without by
	for _, text := range by {
		template, err := language.Template(text)
		if err == nil {
			text, err = template.Key(scope)
		}
		if err != nil {
			return nil, fmt.Errorf("by: %s", messageOf(err))
		}
		var several []string
		if !strings.HasPrefix(text, "[") || json.Unmarshal([]byte(text), &several) != nil {
			several = []string{text}
		}
		users = append(users, several...)
	}
	return users, nil
}

// fillWait fills in the expressions of a wait.
func (r AutomationRun) fillWait(w *eventlog.StepWait, language expression.Language, scope *expression.Scope, wait *WaitRequest) (err error) {
	wait.Signals = w.Signal
	if wait.By, err = fillApprovers(w.By, language, scope); err != nil {
		return err
	}
	if after := max(w.For, w.Timeout); after > 0 {
		wait.After = after.String()
	}
	if w.Until == "" && w.ForExpression == "" {
		return nil
	}
	field, text := "for", ""
	template, err := language.Template(w.Until + w.ForExpression)
	if err == nil {
		text, err = template.Key(scope)
	}
	if w.Until == "" {
		wait.After = text
	} else if field = "until"; err == nil {
		var at eventlog.Time
		end := splitUntil(text)
		end.zone = cmp.Or(end.zone, r.Job.Live.TimeZone)
		at, err = end.moment(r.Zones, r.Job.Live.Run.Claimed)
		wait.At = at.String()
	}
	if err != nil {
		return fmt.Errorf("%s: %s", field, messageOf(err))
	}
	return nil
}
