package cron_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/command/cron"
)

// Words describes a schedule in English.
func TestWords(t *testing.T) {
	for expression, want := range map[string]string{
		"0 12 * * 5":              "at 12:00 UTC on Fridays",
		"@daily":                  "at 00:00 UTC every day",
		"@weekly":                 "at 00:00 UTC on Sundays",
		"@hourly":                 "every hour",
		"@yearly":                 "at 00:00 UTC on day 1 of January",
		"@every 90m":              "every 90m, counted from the start of the schedule",
		"* * * * *":               "every minute",
		"* * * * * *":             "every second",
		"*/15 * * * *":            "every 15 minutes",
		"*/45 * * * *":            "at minutes 0 and 45 of every hour",
		"*/7 * * * *":             "at minutes 0, 7, 14, 21, 28, 35, 42, 49 and 56 of every hour",
		"5/15 * * * *":            "at minutes 5, 20, 35 and 50 of every hour",
		"1/2 * * * *":             "every 2 minutes from minute 1 of every hour",
		"30 * * * *":              "at minute 30 of every hour",
		"0-5 * * * *":             "at minutes 0 to 5 of every hour",
		"* 8 * * *":               "every minute from 08:00 to 08:59 UTC every day",
		"0,30 9,17 * * *":         "at 09:00, 09:30, 17:00 and 17:30 UTC every day",
		"0 */6 * * *":             "at 00:00, 06:00, 12:00 and 18:00 UTC every day",
		"5 */2 * * 1":             "every 2 hours from 00:05 UTC on Mondays",
		"5 1/2 * * *":             "every 2 hours from 01:05 UTC every day",
		"0 9-17 * * 1-5":          "every hour from 09:00 to 17:00 UTC on Mondays to Fridays",
		"*/15 9-17 * * 1-5":       "every 15 minutes from 09:00 to 17:45 UTC on Mondays to Fridays",
		"5,20 9-17 * * 1-5":       "at minutes 5 and 20 of hours 9 to 17 UTC on Mondays to Fridays",
		"0 0,2,4,5,8,10,22 * * *": "at minute 0 of hours 0, 2, 4, 5, 8, 10 and 22 UTC every day",
		"*/10 0,2,4 * * 0,6":      "every 10 minutes of hours 0, 2 and 4 UTC on Saturdays and Sundays",
		"0 8 1,15 * *":            "at 08:00 UTC on days 1 and 15 of the month",
		"0 8 1 1,4,7,10 *":        "at 08:00 UTC on day 1 of January, April, July and October",
		"0 8 * 6-8 MON,wed":       "at 08:00 UTC on Mondays and Wednesdays in June to August",
		"0 0 13 * FRI":            "at 00:00 UTC on day 13 of the month and also on Fridays (one of the two day fields is enough)",
		"0 0 13 1 FRI":            "at 00:00 UTC on day 13 of January and also on Fridays in January (one of the two day fields is enough)",
		"0 0 1-31 * FRI":          "at 00:00 UTC every day",
		"0 0 */100,1-7 * MON":     "at 00:00 UTC on Mondays, but only on days 1 to 7 of the month",
		"0 0 2-8 * +WED":          "at 00:00 UTC on Wednesdays, but only on days 2 to 8 of the month",
		"0 0 */2 * 1":             "at 00:00 UTC on Mondays, but only on days 1, 3, 5, 7, 9, 11, 13, 15, 17, 19, 21, 23, 25, 27, 29 and 31 of the month",
		"0 0 29 2 *":              "at 00:00 UTC on day 29 of February",
		"0 8 * * 1 0":             "at minute 8 of every hour on Sundays in January",
		"30 0 8 * * 1":            "at 08:00:30 UTC on Mondays",
		"30 */10 * * * *":         "at second 30 of minutes 0, 10, 20, 30, 40 and 50 of every hour",
		"*/10 * * * * *":          "every 10 seconds",
		"*/10 5 * * * *":          "every 10 seconds of minute 5 of every hour",
		"5 * * * * *":             "at second 5 of every minute",
		"*/10 * 9-17 * * *":       "every 10 seconds from 09:00 to 17:59 UTC every day",
		"0 18 L * *":              "at 18:00 UTC on the last day of the month",
		"0 18 1,15,L * *":         "at 18:00 UTC on days 1 and 15 and the last day of the month",
		"0 18 L-2 2 *":            "at 18:00 UTC on the last day minus 2 of February",
		"0 18 LW * *":             "at 18:00 UTC on the last weekday (Monday to Friday) of the month",
		"0 18 15W * *":            "at 18:00 UTC on the weekday (Monday to Friday) nearest to day 15 of the month",
		"0 8 * * TUE#2":           "at 08:00 UTC on the second Tuesday of the month",
		"0 8 * 6 MON,FRIL":        "at 08:00 UTC on Mondays and the last Friday of the month in June",
		"0 8 L * TUE#2":           "at 08:00 UTC on the last day of the month and also on the second Tuesday of the month (one of the two day fields is enough)",
		"0 8 */2 * TUE#2":         "at 08:00 UTC on the second Tuesday of the month, but only on days 1, 3, 5, 7, 9, 11, 13, 15, 17, 19, 21, 23, 25, 27, 29 and 31 of the month",
		"* * 1-5 * 7":             "every minute on days 1 to 5 of the month and also on Sundays (one of the two day fields is enough)",
	} {
		s, err := cron.Parse(expression)
		if err != nil {
			t.Errorf("%q: %v", expression, err)
		} else if got := s.Words(); got != want {
			t.Errorf("%q: got %q, want %q", expression, got, want)
		}
	}
}

// Two schedules with the same words have the same times, so the words are complete.
func TestWordsAreComplete(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	pick := func(of string) string { list := strings.Fields(of); return list[r.IntN(len(list))] }
	now, seen, same := time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC), map[string]string{}, 0
	times := func(expression string) (list []time.Time) {
		s, _ := cron.Parse(expression)
		for at := now; len(list) < 40; list = append(list, at) {
			at = s.Next(now, at)
		}
		return list
	}
	for range 5_000 {
		expression := strings.Join([]string{
			pick("0 0 0 * 5 */10 5/10 30"), pick("* 0 0 5 */15 0,30 0,45 0-3 1/2"), pick("* 0 8 9-17 */6 0-23/2 1/2 0,4"),
			pick("* * 1 13 1-7 */2 1-31 */100,1-7 L L-1 LW 1,L 15W */2,L"), pick("* * 1 6-8 */3 1,7"), pick("* * 1 FRI 1-5 */2 0-6 7 6,7 TUE#2 FRI#2 FRIL 1,FRIL"),
		}, " ")
		s, err := cron.Parse(expression)
		if err != nil {
			if !strings.Contains(err.Message, "never fires") {
				t.Fatalf("%q: %v", expression, err)
			}
			continue
		}
		other, known := seen[s.Words()]
		if !known {
			seen[s.Words()] = expression
			continue
		}
		if same++; other != expression && !slices.Equal(times(expression), times(other)) {
			t.Fatalf("%q and %q have different times, but the same words %q", expression, other, s.Words())
		}
	}
	if same < 100 {
		t.Errorf("only %d pairs of schedules had the same words, want at least 100", same)
	}
}

// Note warns about six fields that look as if the seconds came last, as in Python's croniter.
func TestNoteAboutSecondsInTheLastField(t *testing.T) {
	for expression, instead := range map[string]string{
		"0 8 * * 1 0": `"0 8 * * 1"`, "0 8 * * * 0": `"0 8 * * *"`, "*/5 * * * * 0": `"*/5 * * * *"`, "0 9 * * 1-5 0": `"0 9 * * 1-5"`,
		"* * * * * */5": `"*/5 * * * * *"`, "0 8 * * 1 5": `"5 0 8 * * 1"`,
		"0 0 8 * * 1": "", "0 30 8 * * 0": "", "0 */5 * * * *": "", "*/10 * * * * *": "", "0 0 * * * 1-5": "", "0 30 * * * 1": "", "0 8 * * 1": "", "@hourly": "", "@every 5s": "",
	} {
		s, err := cron.Parse(expression)
		if err != nil {
			t.Errorf("%q: %v", expression, err)
		} else if got := s.Note(); !strings.HasSuffix(got, instead) || instead == "" && got != "" {
			t.Errorf("%q: got %q, want %q", expression, got, instead)
		}
	}
}
