package crontab

import (
	"cmp"
	"errors"
	"regexp"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/command/cron"
)

var (
	beginsSchedule = regexp.MustCompile(`^(?:[\d*@~]|[^\x00-\x7f])`)
	// toSunday matches a range such as FRI-SUN, which cronie reads as 5-7.
	toSunday = regexp.MustCompile(`(?i)^([1-6]|mon|tue|wed|thu|fri|sat)-(?:0|sun)\b`)
)

// schedule cuts the schedule off a line, and writes it so that Belfry fires when cron does. It is "" for @reboot.
// Belfry reads names, 7 as Sunday and the two day fields as cron does, so most schedules stay as they are.
func (r *reader) schedule(written string) (schedule, rest string, err error) {
	if !beginsSchedule.MatchString(written) {
		if character := script.Lookalike(written); character != "" {
			return "", "", errors.New("the line has " + character)
		}
		return "", "", errors.New("the line is neither a schedule with a command nor NAME=value: correct it, or begin it with #")
	}
	schedule, rest = cutField(written)
	switch {
	case strings.EqualFold(schedule, "@reboot"):
		r.warn("Belfry has no @reboot, so this function gets no schedule: leave the line in cron, or make it a service")
		return "", rest, nil
	case schedule == "@every": // of the crons that run in containers
		schedule, rest = cutField(rest)
		schedule = "@every " + schedule
	case schedule[0] != '@':
		fields := make([]string, 5)
		rest = written
		for n := range fields {
			if fields[n], rest = cutField(rest); fields[n] == "" {
				return "", "", errors.New("the line ends early: write five fields of a schedule, then the command")
			}
			items := strings.Split(fields[n], ",")
			for i, item := range items {
				items[i] = r.item(n, item)
			}
			fields[n] = strings.Join(items, ",")
		}
		schedule = strings.Join(fields, " ")
	}
	if _, wrong := cron.Parse(schedule); wrong != nil {
		return "", "", errors.New(strings.TrimPrefix(wrong.Field+": "+wrong.Message, ": "))
	}
	return schedule, rest, nil
}

// item rewrites an item of a field's list if cron accepts it and Belfry does not.
func (r *reader) item(field int, written string) string {
	low, size := []int{0, 0, 1, 1, 0}[field], []int{60, 24, 31, 12, 7}[field]
	if field == 4 {
		written = toSunday.ReplaceAllString(written, "$1-7")
	}
	values, steps, stepped := strings.Cut(written, "/")
	if from, to, random := strings.Cut(values, "~"); random {
		if values = cmp.Or(from, strconv.Itoa(low)); stepped {
			values += "-" + cmp.Or(to, strconv.Itoa(low+size-1))
		}
		r.warn("cron picks a random value for %s, and the schedule uses the first: to spread its runs, give it a jitter", written)
	}
	if step, _ := strconv.Atoi(steps); step > size {
		// The star stays, because it decides whether both day fields must match.
		steps = strconv.Itoa(size)
		r.warn("the step of %s is longer than its field, so cron takes only the first value, and so does Belfry: for an interval, write @every", written)
	}
	if field == 2 && values == "*" && stepped && steps != "1" {
		r.warn("crons differ: the days %s count from the 1st, but BusyBox (Alpine) counts from 0: for its days, write %s-31/%[2]s", written, steps)
	}
	if stepped {
		return values + "/" + steps
	}
	return values
}
