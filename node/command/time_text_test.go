package command_test

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
)

// ParseTime chooses layouts by the look of a text. It must never leave out one that fits.
func TestATimeIsReadAsIfAllLayoutsWereTried(t *testing.T) {
	clocks := []string{"", "09", "09:", "9:05", "09:05", "09:5", "24:00", "09:05,5", "09:05:", "9:05:07", "09:05:07", "09:05:60", "09:05:07.25", "09:05:07,0001", "09:05:07:01"}
	offsets := []string{"", "Z", "ZZ", "Z+02", "+", "+2", "+02", "-02", "+0230", "-0230", "+02:", "+02:30", "-02:30", "-00:00", "+25:00", "+02:30:15"}

	for _, day := range []string{"2099-01-05T", "2099-02-30T"} {
		for _, clock := range clocks {
			for _, offset := range offsets {
				text := day + clock + offset

				got, err := command.ParseTime("at", text)
				if want := timeByAnyLayout(text); got != want || (err == nil) != (want != 0) {
					t.Errorf("%q is read as %v, %v, want %v", text, got, err, want)
				}
			}
		}
	}
}

// timeByAnyLayout rounds up to the millisecond. It returns 0 if no layout fits.
func timeByAnyLayout(text string) eventlog.Time {
	for _, clock := range []string{"15:04:05", "15:04"} {
		for _, offset := range []string{"", "Z07:00", "Z0700", "Z07"} {
			if at, err := time.Parse("2006-01-02T"+clock+offset, text); err == nil {
				return eventlog.TimeOf(at.Add(time.Millisecond - time.Nanosecond))
			}
		}
	}
	return 0
}
