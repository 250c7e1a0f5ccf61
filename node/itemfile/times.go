package itemfile

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// OverdueMax is how long ago an item may have been due, unless the user accepts more. An older time is probably a typing
// error in the year or the month.
const OverdueMax = 24 * time.Hour

// Times say what the times of a file leave open. Nothing is guessed from the file.
type Times struct {
	// Zone is that of times without an offset. Defaults to UTC.
	Zone string `json:"time_zone"`
	// DateOrder is dmy or mdy, for dates such as 1/5/2099. Without it, they are refused.
	DateOrder string `json:"date_order"`
	// TimeOfDay, such as 09:00, is for dates without a time. Without it, they are refused.
	TimeOfDay string `json:"time_of_day"`
}

var (
	yearLast    = regexp.MustCompile(`^(\d{1,2})[./-] ?(\d{1,2})[./-] ?(\d{4}|\d{2})(?:,?\p{Zs}+(.*))?$`)
	twelveHours = regexp.MustCompile(`(?i) (0?[1-9]|1[0-2])(:\d\d(?::\d\d)?)\p{Zs}?([ap])\.?m\.?$`)
)

func (t Times) check(zones command.Zones) error {
	if !slices.Contains([]string{"", "dmy", "mdy"}, t.DateOrder) {
		return api.Errorf(api.Invalid, "date_order", "%.20q is not an order of dates: use dmy for day first, or mdy for month first", t.DateOrder)
	}
	if _, err := time.Parse("15:04", t.TimeOfDay); err != nil && t.TimeOfDay != "" {
		return api.Errorf(api.Invalid, "time_of_day", "%.20q is not a time of day: write it like 09:00", t.TimeOfDay)
	}

	_, _, err := zones.LocalTime("", "2000-01-01 00:00", t.Zone)
	return err
}

// complete rewrites a due time that the API would refuse, and reports whether it has.
func (t Times) complete(fields map[string]jsontext.Value) bool {
	written := textOf(fields["run_date_time"])
	if written == "" || isTime(written) {
		return false
	}

	text := in24Hours(t.yearFirst(written))
	if !isTime(text) && isTime(text+" "+t.TimeOfDay) {
		text += " " + t.TimeOfDay
	}
	if text == written {
		return false
	}

	fields["run_date_time"] = encode(text)
	return true
}

func isTime(text string) bool {
	_, err := command.ParseTime("", text)
	return err == nil
}

func (t Times) yearFirst(text string) string {
	part := yearLast.FindStringSubmatch(text)
	if part == nil || t.DateOrder == "" {
		return text
	}

	year := part[3]
	if len(year) == 2 {
		year = "20" + year
	}

	day := part[1+strings.Index(t.DateOrder, "d")]
	month := part[1+strings.Index(t.DateOrder, "m")]
	return strings.TrimSpace(fmt.Sprintf("%s-%02s-%02s %s", year, month, day, part[4]))
}

func in24Hours(text string) string {
	part := twelveHours.FindStringSubmatch(text)
	if part == nil {
		return text
	}

	hour, _ := strconv.Atoi(part[1]) // digits
	hour %= 12
	if strings.EqualFold(part[3], "p") {
		hour += 12
	}
	return fmt.Sprintf("%s %02d%s", strings.TrimSuffix(text, part[0]), hour, part[2])
}
