package cron_test

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/command/cron"
)

// inZone reads an expression that counts by the clocks of a zone.
func inZone(t testing.TB, expression, zone string) (*cron.Schedule, *time.Location) {
	t.Helper()
	location, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	s, wrong := cron.Parse(expression)
	if wrong != nil {
		t.Fatalf("%q: %v", expression, wrong)
	}
	return s.In(location), location
}

// Schedules follow the clocks of their zone. When clocks change, those for all hours follow real hours. Others run
// once: what falls into a gap when it ends, and what comes twice the first time.
// The changes lie in the past, because new time zone data may drop future ones.
func TestNextInZones(t *testing.T) {
	for _, test := range []struct {
		what, zone, expression, after string
		want                          string // with the offset
	}{
		{"a gap of an hour", "Europe/Berlin", "30 2 * * *", "2021-03-27T12:00", "03-28T03:00+02:00 03-29T02:30+02:00"},
		{"a time that comes twice", "Europe/Berlin", "30 2 * * *", "2021-10-30T12:00", "10-31T02:30+02:00 11-01T02:30+01:00"},
		{"after March", "Europe/Berlin", "0 9 * * 1-5", "2021-03-26T12:00", "03-29T09:00+02:00 03-30T09:00+02:00"},
		{"every hour in spring", "Europe/Berlin", "0 * * * *", "2021-03-28T00:30", "03-28T01:00+01:00 03-28T03:00+02:00"},
		{"every hour in autumn", "Europe/Berlin", "0 * * * *", "2021-10-31T01:30", "10-31T02:00+02:00 10-31T02:00+01:00 10-31T03:00+01:00"},
		{"most hours", "Europe/Berlin", "0 1-4 * * *", "2021-03-28T00:30", "03-28T01:00+01:00 03-28T03:00+02:00 03-28T04:00+02:00"},
		{"a gap of 30 minutes", "Australia/Lord_Howe", "15 2 * * *", "2021-10-02T12:00", "10-03T02:30+11:00 10-04T02:15+11:00"},
		{"30 minutes twice", "Australia/Lord_Howe", "45 1 * * *", "2021-04-03T12:00", "04-04T01:45+11:00 04-05T01:45+10:30"},
		{"a gap of 2 hours", "Antarctica/Troll", "0 1,2 * * *", "2021-03-27T12:00", "03-28T03:00+02:00 03-29T01:00+02:00"},
		{"an offset of 45 minutes", "Pacific/Chatham", "0 3 * * *", "2021-09-25T12:00", "09-26T03:45+13:45 09-27T03:00+13:45"},
		{"a gap at midnight", "America/Santiago", "0 0 * * *", "2021-09-04T12:00", "09-05T01:00-03:00 09-06T00:00-03:00"},
		{"midnight twice", "America/Havana", "0 0 * * *", "2021-11-06T12:00", "11-07T00:00-04:00 11-08T00:00-05:00"},
		{"a day that was skipped", "Pacific/Apia", "0 9 * * *", "2011-12-29T08:00", "12-29T09:00-10:00 12-31T00:00+14:00 12-31T09:00+14:00"},
		{"a month with four changes", "Africa/Casablanca", "30 2 * * *", "2021-04-10T12:00", "04-11T02:30+01:00 04-12T02:30Z"},
		{"the last day of a leap year", "Europe/Berlin", "0 9 * * *", "2048-12-30T12:00", "12-31T09:00+01:00 01-01T09:00+01:00"},
		{"a new standard time", "America/Caracas", "45 2 * * *", "2016-04-30T12:00", "05-01T03:00-04:00 05-02T02:45-04:00"},
	} {
		s, zone := inZone(t, test.expression, test.zone)
		at, err := time.ParseInLocation("2006-01-02T15:04", test.after, zone)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for range strings.Fields(test.want) {
			next := s.Next(at, at)
			if _, offset := next.Zone(); offset != 0 || !next.After(at) {
				t.Fatalf("%s: got %v after %v, want a later time in UTC", test.what, next, at)
			}
			at = next
			got = append(got, at.In(zone).Format("01-02T15:04Z07:00"))
		}
		if strings.Join(got, " ") != test.want {
			t.Errorf("%s: %q in %s after %s: got %s, want %s", test.what, test.expression, test.zone, test.after, strings.Join(got, " "), test.want)
		}
	}
}

// reference finds the occurrences after one moment and up to another by looking at every second that counts:
// slowly, but plainly by the rules.
func reference(s *cron.Schedule, zone *time.Location, eachHour bool, after, until time.Time) (list []time.Time) {
	clock := func(at time.Time) time.Time {
		_, offset := at.In(zone).Zone()
		return at.Add(time.Duration(offset) * time.Second)
	}
	matches := func(clock time.Time) bool { return s.Next(time.Time{}, clock.Add(-time.Second)).Equal(clock) }
	begin := after.Add(-48 * time.Hour)
	shown := clock(begin)
	for at := begin.Add(time.Minute); !at.After(until); at = at.Add(time.Minute) {
		now, due := clock(at), false
		if eachHour {
			due = matches(now)
		} else {
			for shown.Before(now) {
				shown = shown.Add(time.Minute)
				due = due || matches(shown)
			}
		}
		if due && at.After(after) {
			list = append(list, at)
		}
	}
	return list
}

// Next, Between and Steps agree with the reference around changes of clocks, for random zones and expressions.
func TestZonesAgreeWithTheReference(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 2))
	pick := func(of string) string { list := strings.Fields(of); return list[rng.IntN(len(list))] }
	changes := 0
	for range 120 {
		name := pick(`Europe/Berlin America/New_York Australia/Lord_Howe Antarctica/Troll Pacific/Chatham America/Santiago Asia/Beirut Africa/Cairo
			America/Havana Pacific/Apia Africa/Casablanca Asia/Kolkata Asia/Tehran America/St_Johns Europe/Dublin Asia/Pyongyang America/Caracas Asia/Gaza`)
		expression := strings.Join([]string{pick("0 30 */15 5,45 59 *"), pick("* * 0 2 1-3 0,23 */2 0-22 3"), pick("* * * 1-7 L"), "*", pick("* * * 0 1-5 SUN#2")}, " ")
		s, zone := inZone(t, expression, name)
		plain, _ := cron.Parse(expression)
		// The time is around a change of the zone's clocks, if one comes.
		at := time.Date(2010+rng.IntN(30), time.Month(1+rng.IntN(12)), 1, 0, 0, 0, 0, zone)
		if _, end := at.ZoneBounds(); !end.IsZero() {
			at = end.Truncate(time.Minute) // tables may end in 2038 at an odd second
			changes++
		}
		after := at.Add(time.Duration(2*60-rng.IntN(4*60)) * time.Minute).UTC() // it may be in an hour that comes twice
		until := after.Add(time.Duration(rng.IntN(72*60)) * time.Minute)
		want := reference(plain, zone, strings.Fields(expression)[1] == "*", after, until)

		var got []time.Time
		for next := s.Next(after, after); !next.After(until); next = s.Next(after, next) {
			got = append(got, next)
		}
		if !slices.Equal(got, want) {
			t.Fatalf("%q in %s after %v and up to %v: Next gives %v, want %v", expression, name, after, until, got, want)
		}
		first, last, count := s.Between(after, after, until)
		if count != len(want) || count > 0 && (!first.Equal(want[0]) || !last.Equal(want[count-1])) {
			t.Fatalf("%q in %s after %v and up to %v: Between gives %v, %v, %d, want %v", expression, name, after, until, first, last, count, want)
		}
		for _, step := range []time.Duration{5 * time.Minute, time.Hour, 6 * time.Hour, 24 * time.Hour} {
			steps, wanted := map[time.Time]int{}, map[time.Time]int{}
			s.Steps(after, after, until, step, func(first time.Time, n int) { steps[first.Truncate(step)] += n })
			for _, at := range want {
				if at.Before(until) {
					wanted[at.Truncate(step)]++
				}
			}
			if !maps.Equal(steps, wanted) {
				t.Fatalf("%q in %s after %v and before %v: Steps of %v gives %v, want %v", expression, name, after, until, step, steps, wanted)
			}
		}
	}
	if changes < 40 {
		t.Errorf("the clocks changed in %d cases, want at least 40", changes)
	}
}

func BenchmarkZone(b *testing.B) {
	now := time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)
	for _, expression := range []string{"0 9 * * 1-5", "* * * * * *", "*/5 9-17 * * *", "0 0 29 2 *"} {
		s, _ := inZone(b, expression, "Europe/Berlin")
		b.Run("Next/"+expression, func(b *testing.B) {
			for b.Loop() {
				s.Next(now, now)
			}
		})
		b.Run("BetweenYear/"+expression, func(b *testing.B) {
			for b.Loop() {
				s.Between(now, now, now.AddDate(1, 0, 0))
			}
		})
		b.Run("Steps/"+expression, func(b *testing.B) {
			for b.Loop() {
				s.Steps(now, now, now.Add(6*time.Hour), 5*time.Minute, func(time.Time, int) {})
			}
		})
	}
}

// Words name the zone whose clocks count.
func TestWordsNameTheZone(t *testing.T) {
	for _, test := range []struct{ expression, zone, want string }{
		{"0 9 * * 1-5", "Europe/Berlin", "at 09:00 Berlin time on Mondays to Fridays"},
		{"0 9 * * *", "America/Argentina/Buenos_Aires", "at 09:00 Buenos Aires time every day"},
		{"0 9-17 * * *", "America/New_York", "every hour from 09:00 to 17:00 New York time every day"},
		{"30 * * * *", "Asia/Kolkata", "at minute 30 of every hour, Kolkata time"},
		{"0 * * * 1", "Asia/Kolkata", "every hour on Mondays, Kolkata time"},
		{"*/15 * * * *", "Asia/Kolkata", "every 15 minutes"},
		{"0 * * * *", "Europe/Berlin", "every hour"},
		{"@every 90m", "Asia/Kolkata", "every 90m, counted from the start of the schedule"},
		{"0 9 * * *", "Etc/GMT-2", "at 09:00 UTC+2 every day"},
		{"0 9 * * 1", "Etc/GMT+5", "at 09:00 UTC-5 on Mondays"},
		{"0 9 * * *", "UTC", "at 09:00 UTC every day"},
	} {
		if s, _ := inZone(t, test.expression, test.zone); s.Words() != test.want {
			t.Errorf("%q in %s: got %q, want %q", test.expression, test.zone, s.Words(), test.want)
		}
	}
}

// Changes names the occurrences that do not exist or come twice, with their dates. It also warns of zones whose clocks
// never change, if that may surprise.
func TestChangesOfClocks(t *testing.T) {
	for _, test := range []struct{ expression, zone, want string }{
		{"30 2 * * *", "Europe/Berlin", "on 28 March 2027, 02:30 does not exist in Europe/Berlin: it runs at 03:00; " +
			"on 31 October 2027, 02:30 comes twice in Europe/Berlin: it runs the first time"},
		{"*/15 2 * * *", "Europe/Berlin", "on 28 March 2027, 02:00 to 02:45 do not exist in Europe/Berlin: they run once, at 03:00; " +
			"on 31 October 2027, 02:00 to 02:45 come twice in Europe/Berlin: they run the first time"},
		{"0,30 0 * * *", "America/Santiago", "on 5 September 2027, 00:00 and 00:30 do not exist in America/Santiago: they run once, at 01:00"},
		{"0 9 * * *", "Europe/Berlin", ""},
		{"30 2 * * 1-5", "Europe/Berlin", ""}, // clocks change on Sundays
		{"0 3 * * *", "Europe/Berlin", ""},
		{"30 * * * *", "Europe/Berlin", ""}, // it follows real hours
		{"30 2 * * *", "UTC", ""},
		{"30 2 * * *", "Asia/Kolkata", ""},
		{"30 2 * * *", "Etc/GMT+2", "Etc/GMT+2 means UTC-2"},
		{"30 2 * * *", "GMT", "GMT stays the same when clocks change: write Europe/London, or UTC if it shall stay"},
		{"30 2 * * *", "EST", "EST stays the same when clocks change: write America/New_York, or Etc/GMT+5 if it shall stay"},
		{"30 * * * *", "GMT", ""},
	} {
		s, _ := inZone(t, test.expression, test.zone)
		from := time.Date(2026, 12, 22, 0, 0, 0, 0, time.UTC)
		if got := strings.Join(s.Changes(from, from.AddDate(1, 0, 0)), "; "); got != test.want {
			t.Errorf("%q in %s: got %q, want %q", test.expression, test.zone, got, test.want)
		}
	}
}
