package sheet

import (
	"strings"
	"testing"
)

func TestADateAndATimeMayStandInTwoColumns(t *testing.T) {
	both := Import{Columns: map[int]string{0: dueField, 1: dueField}, DateOrder: dayFirst}

	for cells, want := range map[string]string{
		"2099-01-05;16:15":              "2099-01-05T16:15",
		"16:15;2099-01-05":              "2099-01-05T16:15",
		"5.1.2099;8:00:30":              "2099-01-05T08:00:30",
		"5-Jan-99;08:31 pm":             "2099-01-05T20:31",
		"January 5 2099;9am":            "2099-01-05T09:00",
		"2099-01-05 00:00:00;9.30 Uhr":  "2099-01-05T09:30",
		"5/1/2099 12:00:00 AM;9h30":     "2099-01-05T09:30",
		"2099-01-05;9.30pm":             "2099-01-05T21:30",
		"2099-01-05;09:00+02:00":        "2099-01-05T07:00",
		"2099-01-05;":                   "has no time of day",
		"2099-01-05 00:00:00;":          "has no time of day",
		";16:15":                        "is a date",
		"2099-01-05;09:00-10:00":        "2099-01-05T09:00",
		"2099-01-05;09:00 - 10:30":      "2099-01-05T09:00",
		"2099-01-05;22:00 – 06:00":      "2099-01-05T22:00",
		"2099-01-05;9.15 bis 10 Uhr":    "2099-01-05T09:15",
		"2099-01-05;9h-10h30":           "2099-01-05T09:00",
		"2099-01-05;1:30-2:30 PM":       "2099-01-05T13:30",
		"2099-01-05;11 to 1pm":          "2099-01-05T11:00",
		"2099-01-05;12:00 - 1:00 pm":    "2099-01-05T12:00",
		"2099-01-05;11pm - 1am":         "2099-01-05T23:00",
		"2099-01-05;09:00:00-10:00":     "2099-01-05T19:00",
		"2099-01-05;22:00-06:00":        "put spaces around the dash",
		"2099-01-05;9-10":               "is not a time of day",
		"2099-01-05;0.25":               "is not a time of day",
		"2099-01-05;25:00":              "is not a time of day",
		"2099-01-05;morning":            "is not a time of day",
		"2099-01-05 09:00;16:15":        "leave one column out",
		"2099-01-05;2099-01-06 16:15:0": "both",
	} {
		if got := outcome(both, "Day;Start\n"+cells); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", cells, got, want)
		}
	}
}

func TestAnOffsetMovesTheDueTime(t *testing.T) {
	// In Berlin, the clocks go forward on 29 March 2099.
	for _, c := range []struct{ offset, cell, want string }{
		{"2h before", "2099-01-05 09:00", "2099-01-05T06:00"},
		{"-1d", "2099-03-29 09:00", "2099-03-28T08:00"},
		{"24h before", "2099-03-29 09:00", "2099-03-28T07:00"},
		{"a day before at 6 pm", "2099-01-05", "2099-01-04T17:00"},
		{"30 days after", "2026-11-01 09:00", "2026-12-01T08:00"},
		{"30 days before", "2026-12-01 09:00", `"2026-12-01 09:00" with the offset "30 days before" is more than a day ago`},
		{"1d before", "2099-01-05", "has no time of day"},
		{"1d", "2099-01-05 09:00", "offset invalid"},
		{"a month before", "2099-01-05 09:00", "offset invalid"},
		{"1d before at noon", "2099-01-05 09:00", "offset invalid"},
	} {
		if got := outcome(Import{Offset: c.offset, Zone: "Europe/Berlin"}, "due\n"+c.cell); !strings.Contains(got, c.want) {
			t.Errorf("%s with %s: got %s, want %s", c.cell, c.offset, got, c.want)
		}
	}
}
