package api

import "github.com/belfryhq/belfry/eventlog"

const (
	// CalendarDatesMax bounds the dates of a calendar. A century of public holidays has about 1,500.
	CalendarDatesMax = 10_000
	// CalendarWarningDays is how long before its last date a calendar gets a note.
	CalendarWarningDays = 60
)

// Calendar names the days on which schedules do not run.
type Calendar struct {
	Meta
	eventlog.CalendarSpec
	Edits
	// Note warns if the dates run out.
	Note string `json:"note,omitzero"`

	Hidden []string `json:"hidden,omitzero"` // the fields that the role of the caller may not see
}

// CalendarInput creates or updates a calendar. Each list is given as a whole.
type CalendarInput struct {
	ID          string   `json:"id,omitzero"`
	IfRevision  *uint64  `json:"if_revision,omitzero"`
	Name        *string  `json:"name,omitzero"`
	Description *string  `json:"description,omitzero"`
	Closed      []string `json:"closed,omitzero"`
	Dates       []string `json:"dates,omitzero"`
	Options
}

func calendarKind() Kind {
	return Kind{
		Entity: eventlog.EntityCalendar, About: "closed weekdays and dates, which schedules skip or move past",
		Record: Calendar{}, Input: CalendarInput{},
		Create: `{"name":"x"}`, CreateHelp: "name the days on which schedules do not run",
		Columns: []Column{{"ID", []string{"id"}}, {"NAME", []string{"name"}}, {"CLOSED", []string{"closed"}}, {"DATES", []string{"dates"}}, {"NOTE", []string{"note"}}},
		Fields: []Field{
			{Name: "name", Means: "a name that no other calendar has", Help: "its `NAME`, which no other calendar has"},
			descriptionField(),
			{Name: "closed", Means: "the closed weekdays, `mon` to `sun`", Help: "closed `WEEKDAYS`, such as sat,sun", Example: `["sat", "sun"]`},
			{Name: "dates", Means: "the closed dates, such as `2026-12-25`", Help: "closed `DATES`, such as 2026-12-25,2026-12-26", Example: `["2026-12-25"]`},
			{Name: "note", Means: "a warning that the last date is near or has passed"},
		},
		Examples: []string{
			"belfry calendar create --name bank --closed sat,sun --dates 2026-12-25,2027-01-01",
			"belfry calendar get bank",
			"belfry calendar list",
			"belfry calendar count --name bank",
			"belfry calendar update bank --closed sun",
			"belfry calendar delete bank",
		},
	}
}
