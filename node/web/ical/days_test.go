package ical

import (
	"strings"
	"testing"
	"unicode/utf16"
)

// icsOf is a calendar with these events. Spaces separate the lines of each, and _ stands for a space.
func icsOf(events ...string) string {
	text := "BEGIN:VCALENDAR VERSION:2.0 "
	for _, e := range events {
		text += "BEGIN:VEVENT " + e + " END:VEVENT "
	}
	return strings.NewReplacer(" ", "\r\n", "_", " ").Replace(text + "END:VCALENDAR ")
}

// inZone is icsOf with lines before the event.
func inZone(lines, event string) string {
	return strings.Replace(icsOf(event), "VERSION:2.0", strings.ReplaceAll(lines, " ", "\r\n"), 1)
}

func TestTheDaysOfAnICSFile(t *testing.T) {
	const (
		day    = "UID:a SUMMARY:Büro DTSTART;VALUE=DATE:20261224 "
		london = ";TZID=GMT_Standard_Time:"
	)
	wide := "\xff\xfe"
	for _, unit := range utf16.Encode([]rune(icsOf(day))) {
		wide += string([]byte{byte(unit), byte(unit >> 8)})
	}
	for _, c := range []struct{ name, file, want string }{
		{"the end is exclusive", icsOf(day + "DTEND;VALUE=DATE:20261226"), "2026-12-24 2026-12-25"},
		{"an end on the first day", icsOf(day + "DTEND;VALUE=DATE:20261224"), "2026-12-24"},
		{"a duration", icsOf(day + "DURATION:P2D"), "2026-12-24 2026-12-25"},
		{"the duration of an alarm does not count", icsOf(day + "BEGIN:VALARM DURATION:P2D END:VALARM"), "2026-12-24"},
		{"Outlook's midnights", icsOf("DTSTART" + london + "20260701T000000 DTEND" + london + "20260703T000000 X-MICROSOFT-CDO-ALLDAYEVENT:TRUE"), "2026-07-01 2026-07-02"},
		{"Berlin's midnights in UTC", icsOf("DTSTART:20260630T220000Z DTEND:20260701T220000Z X-MICROSOFT-CDO-ALLDAYEVENT:TRUE"), "2026-07-01"},
		{"New York's midnights in UTC", icsOf("DTSTART:20260701T040000Z DURATION:PT24H X-MICROSOFT-CDO-ALLDAYEVENT:TRUE"), "2026-07-01"},
		{"the last Monday in May", icsOf("DTSTART;VALUE=DATE:20260525 RRULE:FREQ=YEARLY;COUNT=2;BYMONTH=5;BYDAY=-1MO"), "2026-05-25 2027-05-31"},
		{"as Outlook writes it", icsOf("DTSTART;VALUE=DATE:20260525 RRULE:FREQ=YEARLY;COUNT=2;BYDAY=MO;BYMONTH=5;BYSETPOS=-1"), "2026-05-25 2027-05-31"},
		{"a rule without an end", icsOf("DTSTART;VALUE=DATE:16040229 RRULE:FREQ=YEARLY"), "2024-02-29 2028-02-29 2032-02-29 2036-02-29"},
		{"until a date", icsOf(day + "RRULE:FREQ=DAILY;UNTIL=20261225"), "2026-12-24 2026-12-25"},
		{"until a local midnight", icsOf(day + "RRULE:FREQ=DAILY;UNTIL=20261224T230000Z X-MICROSOFT-CDO-ALLDAYEVENT:TRUE"), "2026-12-24 2026-12-25"},
		{"until the end of a day", icsOf(day + "RRULE:FREQ=DAILY;UNTIL=20261226T045959Z"), "2026-12-24 2026-12-25"},
		{"until a noon in UTC", icsOf("DTSTART;VALUE=DATE:20271225 RRULE:FREQ=DAILY;UNTIL=20271226T120000Z"), "2027-12-25 2027-12-26"},
		{"until a local time", icsOf(day + "RRULE:FREQ=DAILY;UNTIL=20261225T125900"), "2026-12-24 2026-12-25"},
		{"until a midnight of the calendar", inZone("X-WR-TIMEZONE:Asia/Tokyo", day+"RRULE:FREQ=DAILY;UNTIL=20261224T150000Z"), "2026-12-24 2026-12-25"},
		{"until an evening of the event", icsOf("DTSTART;TZID=America/Denver:20261224T000000 DURATION:P1D RRULE:FREQ=DAILY;UNTIL=20261226T030000Z"), "2026-12-24 2026-12-25"},
		{
			"until a midnight of a zone that the file defines",
			inZone("BEGIN:VTIMEZONE TZID:Samoa BEGIN:STANDARD TZOFFSETTO:-1100 END:STANDARD END:VTIMEZONE",
				"DTSTART;TZID=Samoa:20261224T000000 RRULE:FREQ=DAILY;UNTIL=20261225T110000Z X-MICROSOFT-CDO-ALLDAYEVENT:TRUE"),
			"2026-12-24 2026-12-25",
		},
		{"an exception at noon", icsOf(day + "RRULE:FREQ=DAILY;COUNT=3 EXDATE:20261225T120000Z"), "2026-12-24 2026-12-26"},
		{"from midnight to midnight", icsOf("DTSTART:20261224T000000 DTEND:20261225T000000"), "2026-12-24"},
		{"from midnight to midnight in UTC", inZone("X-WR-TIMEZONE:America/Denver", "DTSTART:20261224T000000Z DTEND:20261226T000000Z"), "2026-12-24 2026-12-25"},
		{"from midnight to the last second", icsOf("DTSTART" + london + "20261224T000000 DTEND" + london + "20261225T235959"), "2026-12-24 2026-12-25"},
		{"from midnight for 48 hours", icsOf("DTSTART:20261224T000000 DURATION:PT2880M"), "2026-12-24 2026-12-25"},
		{"the calendar's midnights around a change of the clocks", inZone("X-WR-TIMEZONE:Europe/Berlin", "DTSTART:20270327T230000Z DTEND:20270328T220000Z"), "2027-03-28"},
		{"parts of days", icsOf(day, "DTSTART:20260101T000000 DTEND:20260101T120000", "DTSTART:20260102T000000", "DTSTART:20260103T090000Z DURATION:P1D"), "2026-12-24"},
		{
			"weekdays with and without a number", icsOf("DTSTART:20270103 RRULE:FREQ=MONTHLY;BYDAY=SU,2SA,4SA;UNTIL=20270131"),
			"2027-01-03 2027-01-09 2027-01-10 2027-01-17 2027-01-23 2027-01-24 2027-01-31",
		},
		{"the same within a year", icsOf("DTSTART:20271224 RRULE:FREQ=YEARLY;BYDAY=FR,-1MO;COUNT=3"), "2027-12-24 2027-12-27 2027-12-31"},
		{"the start counts as the first repetition", icsOf(day + "RRULE:FREQ=WEEKLY;BYDAY=MO;COUNT=2"), "2026-12-24 2026-12-28"},
		{"positions count from the start of the week", icsOf(day + "RRULE:FREQ=WEEKLY;BYDAY=MO,TH,FR;BYSETPOS=2;COUNT=2"), "2026-12-24 2026-12-31"},
		{"the weekday comes from the start", icsOf("DTSTART:20260511 RRULE:FREQ=YEARLY;BYWEEKNO=20;COUNT=2"), "2026-05-11 2027-05-17"},
		{"a week that two years share", icsOf("DTSTART:20211231 RRULE:FREQ=YEARLY;BYWEEKNO=52;BYDAY=FR,SA;COUNT=2"), "2021-12-31 2022-01-01"},
		{"the month comes from the start", icsOf(day + "RRULE:FREQ=YEARLY;BYMONTHDAY=24;COUNT=2"), "2026-12-24 2027-12-24"},
		{"exceptions and further dates", icsOf(day + "RRULE:FREQ=DAILY;COUNT=4 EXDATE;VALUE=DATE:20261224,20261225 EXDATE" + london + "20261227T000000 RDATE;VALUE=DATE:20260101"), "2026-01-01 2026-12-26"},
		{
			"a repetition is moved, one is canceled, and one gets a time",
			icsOf("UID:a RECURRENCE-ID"+london+"20271224T000000 DTSTART;VALUE=DATE:20271227", day+"RRULE:FREQ=YEARLY;COUNT=4",
				"UID:a RECURRENCE-ID;VALUE=DATE:20281224 DTSTART;VALUE=DATE:20281224 STATUS:CANCELLED", "UID:a RECURRENCE-ID;VALUE=DATE:20291224 DTSTART:20291224T090000Z"),
			"2026-12-24 2027-12-27",
		},
		{"a Sunday on which China works", icsOf(day, "DTSTART;VALUE=DATE:20260104 X-APPLE-SPECIAL-DAY:ALTERNATE-WORKDAY"), "2026-12-24"},
		{"an event that lasts beyond the span", icsOf("DTSTART;VALUE=DATE:20361230 DTEND;VALUE=DATE:99991231"), "2036-12-30 2036-12-31"},
		{"folded lines", icsOf("SUMMARY:B\xc3 _\xbcro DTSTART;VALUE=DATE:2026 _1224"), "2026-12-24"},
		{"LF, a BOM and lower case", "\ufeff" + strings.ToLower(strings.ReplaceAll(icsOf(day), "\r", "")), "2026-12-24"},
		{"a space before a fold", icsOf(day + "RRULE:FREQ=DAILY;_ _COUNT=2"), "2026-12-24 2026-12-25"},
		{"empty properties", icsOf(day + "RRULE: RDATE;VALUE=DATE: EXDATE: EXRULE: DURATION: DTEND;VALUE=DATE:_"), "2026-12-24"},
		{"UTF-16", wide, "2026-12-24"},
		{"a broken description", icsOf("DTSTART:20261224 DESCRIPTION:Büro geschlossen"), "2026-12-24"},
		{"Windows-1252 in a property that is not read", icsOf("DTSTART:20261224 LOCATION:B\xfcro"), "2026-12-24"},
		{"two files in one", icsOf(day) + icsOf("DTSTART:20270101"), "2026-12-24 2027-01-01"},

		{"only timed events", icsOf("DTSTART:20261224T090000Z"), "it has no all-day events (and 1 timed event): …"},
		{"only old events", icsOf("DTSTART:20101224"), "it has no all-day events from 2021 to 2036: …"},
		{"Windows-1252 in a name", icsOf("DTSTART:20261224 SUMMARY:B\xfcro"), "it is not UTF-8: …"},
		{"another kind of file", "PK\x03\x04", "it is not an iCalendar file: …"},
		{"a file that is cut off", strings.TrimSuffix(icsOf(day), "END:VCALENDAR\r\n"), "it ends before END:VCALENDAR: …"},
		{"a damaged line", icsOf(`DTSTART;VALUE="DATE`), "it is damaged …"},
		{"a day that does not exist", icsOf("SUMMARY:Büro DTSTART:20260230"), `the event "Büro": DTSTART "20260230" is not a date …`},
		{"an end before the beginning", icsOf(day + "DTEND:20261201"), `the event "Büro": it ends before it begins…`},
		{"a rule of another calendar", icsOf(day + "RRULE:RSCALE=CHINESE;FREQ=YEARLY"), `the event "Büro": RRULE …`},
		{"a rule that never ends its search", icsOf(day + "RRULE:FREQ=HOURLY;INTERVAL=2;BYHOUR=1"), `the event "Büro": RRULE …`},
		{"the second Saturday of a week", icsOf(day + "RRULE:FREQ=WEEKLY;BYDAY=2SA"), `the event "Büro": RRULE …`},
		{"the 53rd Monday of a month", icsOf(day + "RRULE:FREQ=MONTHLY;BYDAY=53MO"), `the event "Büro": RRULE …`},
		{"a change of all later repetitions", icsOf(day + "RECURRENCE-ID;RANGE=THISANDFUTURE:20261223"), `the event "Büro": EXRULE and RANGE …`},
	} {
		var got string
		if days, err := Read(nil, []byte(c.file), 2026, Filter{}); err != nil {
			got = err.Error()
		} else {
			got = strings.Join(days.Dates(), " ")
		}
		if begins, cut := strings.CutSuffix(c.want, "…"); got != c.want && (!cut || !strings.HasPrefix(got, begins)) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// The warning that only repeating events are left needs this date most when it is long ago.
func TestTheLastSingleEventOfAnICSFileMayBeOld(t *testing.T) {
	days, err := Read(nil, []byte(icsOf("DTSTART;VALUE=DATE:20030418", "DTSTART;VALUE=DATE:20021225 RRULE:FREQ=YEARLY")), 2026, Filter{})
	if err != nil || days.lastSingle.Year() != 2003 {
		t.Errorf("got %+v and the error %v, want a last single event in 2003", days, err)
	}
}

func TestAFilterFindsTheCategoryWhereProgramsWriteIt(t *testing.T) {
	const other = "DTSTART:20270202 DESCRIPTION:Many_take_this_day_for_a_bank_holiday,_but_all_shops_are_open"

	for _, lines := range []string{
		"SUMMARY;LANGUAGE=en:Spring_Bank\u00a0Holiday",
		"CATEGORIES:Office CATEGORIES:England,BANK_HOLIDAY",
		"UID:1@google.com DESCRIPTION:Bank_holiday_in_England\\,_Northern_Ireland\\,_Scotland\\,_Wales",
		"CATEGORIES:Holidays DESCRIPTION:Bank_Holiday_-_On_this_day_most_offices_and_schools_stay_closed",
	} {
		file := icsOf("DTSTART:20270101 "+lines, other, "DTSTART:damaged")

		days, err := Read(nil, []byte(file), 2026, Filter{Only: []string{"bank holiday"}})
		if err != nil || strings.Join(days.Dates(), " ") != "2027-01-01" {
			t.Errorf("%s: got %+v and the error %v", lines, days, err)
		}
	}
}
