package crontab

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Occurrences returns the occurrences after one moment and up to another, including the
// latter. The fields are in local time of the zone. @every counts from the anchor, in every zone.
func Occurrences(expression string, zone *time.Location, anchor, after, until time.Time) ([]time.Time, error) {
	if every, ok := strings.CutPrefix(strings.TrimSpace(expression), "@every "); ok {
		return everyOccurrences(strings.TrimSpace(every), anchor, after, until)
	}
	return OccurrencesBy(ClocksOf(zone, after, until), expression, after, until)
}

// OccurrencesBy returns the occurrences after one moment and up to another by the given clocks.
// The expression must not be one with @every.
func OccurrencesBy(clocks Clocks, expression string, after, until time.Time) ([]time.Time, error) {
	words, err := fieldsOf(expression)
	if err != nil {
		return nil, err
	}

	weekdays, both := strings.CutPrefix(words[5], "+")
	words[5] = weekdays

	var sets [6][]int
	for n, bounds := range [6][2]int{{0, 59}, {0, 59}, {0, 23}, {1, 31}, {1, 12}, {0, 7}} {
		words[n] = strings.ToUpper(words[n])
		if sets[n], err = parseField(fixed(words[n], n), bounds[0], bounds[1]); err != nil {
			return nil, err
		}
	}
	moments := clocks.once
	if len(sets[2]) == 24 {
		moments = clocks.each
	}
	var found []time.Time
	first, last := clocks.local(after, until)
	for day := first.Truncate(24 * time.Hour); !day.After(last); day = day.AddDate(0, 0, 1) {
		if !matchesDay(day, words, sets, both) {
			continue
		}
		for _, hour := range sets[2] {
			for _, minute := range sets[1] {
				for _, second := range sets[0] {
					local := day.Add(time.Duration(hour*3600+minute*60+second) * time.Second)
					for _, at := range moments(local) {
						if at.After(after) && !at.After(until) {
							found = append(found, at)
						}
					}
				}
			}
		}
	}
	slices.SortFunc(found, time.Time.Compare)
	return slices.CompactFunc(found, time.Time.Equal), nil
}

// fieldsOf returns the six fields of an expression or a macro.
func fieldsOf(expression string) ([]string, error) {
	expression = strings.TrimSpace(expression)
	switch strings.ToLower(expression) {
	case "@yearly", "@annually":
		expression = "0 0 1 1 *"
	case "@monthly":
		expression = "0 0 1 * *"
	case "@weekly":
		expression = "0 0 * * 0"
	case "@daily", "@midnight":
		expression = "0 0 * * *"
	case "@hourly":
		expression = "0 * * * *"
	}
	words := strings.Fields(expression)
	if len(words) == 5 {
		words = append([]string{"0"}, words...)
	}
	if len(words) != 6 {
		return nil, fmt.Errorf("%q has %d fields", expression, len(words))
	}
	return words, nil
}

// matchesDay returns whether the expression has occurrences on a day.
func matchesDay(day time.Time, words []string, sets [6][]int, both bool) bool {
	if !slices.Contains(sets[4], int(day.Month())) {
		return false
	}
	weekday := int(day.Weekday())
	byDate := slices.Contains(sets[3], day.Day()) || moves(day, words[3], isDate)
	byWeekday := slices.Contains(sets[5], weekday) || weekday == 0 && slices.Contains(sets[5], 7) || moves(day, words[5], isWeekday)
	if !both && words[3][0] != '*' && words[5][0] != '*' {
		return byDate || byWeekday
	}
	return byDate && byWeekday
}

// parseField returns the values of one field, in order.
func parseField(word string, low, high int) ([]int, error) {
	var values []int
	if word == "" {
		return nil, nil
	}
	for _, item := range strings.Split(word, ",") {
		span, stepText, stepped := strings.Cut(item, "/")
		step := 1
		if stepped {
			var err error
			if step, err = strconv.Atoi(stepText); err != nil {
				return nil, err
			}
			step = min(step, high+1) // a larger step has the same result, but could overflow
		}
		from, to := low, high
		if high == 7 {
			to = 6
		}
		if span != "*" {
			first, last, isRange := strings.Cut(span, "-")
			var err error
			if from, err = number(first, high); err != nil {
				return nil, err
			}
			switch {
			case isRange:
				if to, err = number(last, high); err != nil {
					return nil, err
				}
			case !stepped:
				to = from
			case from > to:
				to = from
			}
		}
		for v := from; v <= to; v += step {
			values = append(values, v)
		}
	}
	slices.Sort(values)
	return slices.Compact(values), nil
}

// number parses a value, which may be the name of a month or weekday.
func number(word string, high int) (int, error) {
	names, first := "", 0
	switch high {
	case 12:
		names, first = "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC", 1
	case 7:
		names = "SUN MON TUE WED THU FRI SAT"
	}
	if place := slices.Index(strings.Fields(names), word); place >= 0 {
		return place + first, nil
	}
	return strconv.Atoi(word)
}

// everyOccurrences returns the occurrences of @every, counted from the anchor.
func everyOccurrences(text string, anchor, after, until time.Time) ([]time.Time, error) {
	every, err := duration(text)
	if err != nil || every <= 0 {
		return nil, fmt.Errorf("%q is no duration (%w)", text, err)
	}
	at := anchor.Add(every)
	if after.After(at) {
		at = at.Add(after.Sub(at) / every * every)
	}
	var found []time.Time
	for ; !at.After(until); at = at.Add(every) {
		if at.After(after) {
			found = append(found, at.UTC())
		}
	}
	return found, nil
}

// duration parses a Go duration that may have weeks and days: 1w3d12h, 0.5d.
func duration(text string) (total time.Duration, err error) {
	for _, unit := range []struct {
		name   string
		length time.Duration
	}{{"w", 7 * 24 * time.Hour}, {"d", 24 * time.Hour}} {
		number, rest, found := strings.Cut(text, unit.name)
		if !found {
			continue
		}
		n, err := strconv.ParseFloat(number, 64)
		if err != nil {
			return 0, err
		}
		total += time.Duration(n * float64(unit.length))
		if text = rest; text == "" {
			return total, nil
		}
	}
	rest, err := time.ParseDuration(text)
	return total + rest, err
}
