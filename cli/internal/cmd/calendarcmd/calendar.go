package calendarcmd

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry calendar.
func Command() cmdkit.Command {
	n := crud.Of(eventlog.EntityCalendar, crud.Cells[api.Calendar]{"DATES": datesInShort})
	bindForm(n.Form)
	n.Kind.Examples = append(n.Kind.Examples, "belfry calendar create --name holidays --closed sat,sun --ics holidays.ics", "belfry calendar update holidays --ics holidays.ics")
	n.InWords = func(c api.Calendar) map[string]string {
		return map[string]string{"closed": strings.Join(c.Closed, ","), "dates": datesByYear(c.Dates)}
	}
	return n.Group(n.Create(nil), previewCommand())
}

// formOptions are the flags of create and update that together give the dates.
type formOptions struct {
	form  *crud.Form
	dates []string // nil if the flag is absent
	ics   icsOptions
}

func bindForm(form *crud.Form) {
	opts := formOptions{form: form}
	form.Complete = opts.addDates

	form.Parse("closed", bind.StringsFlag("closed", "closed `WEEKDAYS`, such as sat,sun; '' for none"), func(v bind.Value) (any, error) { return words(v.Texts), nil })
	form.Bind("dates", append(bind.Flags{
		bind.Strings(&opts.dates, "dates", "closed `DATES`, such as 2026-12-25,2026-12-26; an update replaces them all"),
		opts.ics.fileFlag("take the dates from the all-day events of this iCalendar `FILE`, in addition to --dates; repeat it for more; - for standard input"),
	}, opts.ics.filterFlags()...)...)
}

func (o *formOptions) addDates(s *cmdkit.Session) error {
	fromFiles, err := o.ics.dates(s)
	if err != nil {
		return err
	}

	if fromFiles != nil || o.dates != nil {
		o.form.Fields["dates"] = append(fromFiles, words(o.dates)...)
	}
	return nil
}

// words splits the texts of a repeated flag at commas and spaces.
func words(texts []string) []string { return input.Words(strings.Join(texts, ",")) }

func datesInShort(c api.Calendar) string {
	if len(c.Dates) < 3 {
		return strings.Join(c.Dates, ",")
	}
	return fmt.Sprintf("%d, the last is %s", len(c.Dates), c.Dates[len(c.Dates)-1])
}

// datesByYear has a line for each year.
func datesByYear(dates []string) string {
	var text strings.Builder
	previous := ""
	for _, date := range dates {
		year, day, _ := strings.Cut(date, "-")
		if year != previous {
			text.WriteString("\n" + year + ":")
		}
		text.WriteString(" " + day)
		previous = year
	}
	return strings.TrimSpace(text.String())
}
