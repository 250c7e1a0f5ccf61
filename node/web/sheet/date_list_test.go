package sheet

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestPastedDatesAreReadAsCells(t *testing.T) {
	for _, c := range []struct{ text, order, want string }{
		{"", "", "[] []"},
		{"12/25/2026\r\n1/2/2027", "", `[2026-12-25 2027-01-02] [the dates are read month first, as "12/25/2026" in line 1 shows]`},
		{"25-Dec-2026\r26-Dec-26", "", "[2026-12-25 2026-12-26]"},
		{"Holidays 2026\nDate\tName\n25.12.2026\tChristmas", "", `[2026-12-25] [left out the header "Holidays 2026" left out the header "Date Name"`},
		{"Friday, 1 Jan 2027, 2027/1/6 and April\u00a01st, 2027", "", "[2027-01-01 2027-01-06 2027-04-01]"},
		{"Thu 24 Dec 2026 to Sat 26 Dec 2026\n2026-12-25", "", "[2026-12-24 2026-12-25 2026-12-26]"},
		{"2026-12-25 00:00:00\n2026-12-26T00:00", "", "[2026-12-25 2026-12-26]"},
		{"[2. Weihnachtstag] 2026-12-26", "", "[2026-12-26]"},
		{`["2026-12-25", "2026-12-26"]`, "", "[2026-12-25 2026-12-26]"},
		{"Name\tFrom\tTo\nBreak\t2027-12-24\t2027-12-26\nFair\t2027-05-01", "", "[2027-05-01 2027-12-24 2027-12-25 2027-12-26]"},
		{"start_date,end_date\n2027-12-24,2027-12-26", "", "[2027-12-24 2027-12-25 2027-12-26]"},
		{"1/2/2027", dayFirst, "[2027-02-01]"},

		{"1/2/2027", "", "date_order"},
		{"25/12/2026\n12/26/2026", "", "is in a column with both"},
		{"Dec 24\n2026-12-25", "", `"Dec 24" is not clear`},
		{"Christmas\tDecember 25th\n2027-12-26", "", "is not clear"},
		{"2026-12-25\nEaster", "", `"Easter" is not clear`},
		{"Easter", "", `"Easter" is not clear`},
		{"24, 25 December 2026", "", "without other numbers"},
		{"24.12.2026 bis 31.12.2026", "", "join a range"},
		{"between 2026-12-24 and 2026-12-31", "", "join a range"},
		{"2027-02-30", "", "does not exist"},
		{"2026-12-24 - 2028-12-26", "", "more than a year"},
	} {
		list, err := ReadDateList(c.text, c.order)
		if got := fmt.Sprint(list.Dates, list.Notes, err, " ", api.FieldOf(err)); !strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want %s", c.text, got, c.want)
		}
	}
}
