package web

import (
	"encoding/json/v2"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service/budget"
	"github.com/belfryhq/belfry/node/web/ical"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// datesBytesMax bounds the text of a calendar's form. Years of a person's meetings have a few MB.
const datesBytesMax = 8 << 20

// icsFile matches iCalendar files within a text, also one that is cut off.
var icsFile = regexp.MustCompile(`(?is)BEGIN:VCALENDAR(.*END:VCALENDAR|.*)`)

// calendarDates are the dates in the text of a calendar's form.
type calendarDates struct {
	sheet.DateList
	// Text is set if the text has an iCalendar file. It has a line for each event in place of the file, so that people can
	// delete working days.
	Text string `json:"text,omitzero"`
}

// readDates reads what a person has pasted into a calendar. It stores nothing.
func (s *Server) readDates(w http.ResponseWriter, r *http.Request) {
	dates, err := s.datesOfRequest(w, r)
	if err != nil {
		refuse(w, api.AsError(err))
		return
	}

	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Cache-Control", "no-store")
	_ = json.MarshalWrite(w, dates) // the reader went away
}

func (s *Server) datesOfRequest(w http.ResponseWriter, r *http.Request) (dates calendarDates, _ error) {
	body, memory, err := s.readBody(w, r, datesBytesMax+1, budget.Wait)
	if err != nil {
		return dates, err
	}
	defer memory.Release()

	if len(body) > datesBytesMax {
		return dates, api.Errorf(api.TooLarge, "dates", "the text has more than 8 MiB: export only the calendar of the closed days")
	}

	var in struct {
		Text      string `json:"text"`
		DateOrder string `json:"date_order"`
	}
	if err := json.Unmarshal(body, &in, json.RejectUnknownMembers(true)); err != nil || !isJSON(r) {
		return dates, api.Errorf(api.Invalid, "", "the request cannot be read: send JSON with the dates in text")
	}

	var notes []string
	if at := icsFile.FindStringIndex(in.Text); at != nil {
		days, err := s.readICS(r, in.Text[at[0]:at[1]])
		if err != nil {
			return dates, err
		}

		in.Text = strings.TrimSpace(strings.TrimSpace(in.Text[:at[0]]) + "\n" + linesOf(days.Events()) + strings.TrimSpace(in.Text[at[1]:]))
		dates.Text = in.Text

		notes = days.Notes()
		if days.MayHaveObservances() {
			notes = append(notes, "the file may also close working days, such as observances: delete their lines")
		}
	}

	dates.DateList, err = sheet.ReadDateList(in.Text, in.DateOrder)
	dates.Notes = append(notes, dates.Notes...)
	return dates, err
}

// readICS takes turns with the previews of imports, since both may need much memory.
func (s *Server) readICS(r *http.Request, file string) (*ical.ClosedDays, error) {
	select {
	case s.previewing <- struct{}{}:
		defer func() { <-s.previewing }()
	case <-r.Context().Done():
		return nil, budget.Exhausted()
	}

	days, err := ical.Read(r.Context().Done(), []byte(file), time.Now().Year(), ical.Filter{})
	if err != nil {
		return nil, api.Errorf(api.Invalid, "dates", "the .ics file cannot be read: %v", err)
	}
	return days, nil
}

func linesOf(events []ical.Event) string {
	var lines strings.Builder
	withoutBrackets := strings.NewReplacer("[", "(", "]", ")")

	for _, e := range events {
		name := strings.Join(strings.Fields(strings.TrimSuffix(e.Name+", "+e.Category, ", ")), " ")
		fmt.Fprintf(&lines, "[%.100s] %s\n", withoutBrackets.Replace(name), strings.Join(e.Dates, ", "))
	}
	return lines.String()
}
