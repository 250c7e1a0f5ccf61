package itemcmd

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// itemResults prints and counts what became of the items of a file.
type itemResults struct {
	file  file
	term  *terminal.Terminal
	json  bool
	shown int // results, including those of items that were not sent
	// Counts of items. existing waited or ran already, ran had ended, and canceled will not run.
	stored, existing, ran, canceled, refused, failed int
	all                                              manyAnswer // for -o json
	failure                                          error      // the first error of a whole part

	warned  int    // stored items with a note
	warning string // the first such note, with its place
}

// add prints the results of a part. Items of a failed part appear only in JSON; people read
// the error at the end.
func (s *itemResults) add(part []sheet.Row, answer manyAnswer) error {
	rows := make([]result, len(part))
	for n, raw := range answer.Results {
		r, err := render.Decode[api.ItemResult](raw)
		if err != nil {
			return err
		}
		rows[n] = result{at: part[n].Line, ItemResult: r}
		if r.Error != nil {
			rows[n].name = part[n].Field("name")
		}
		switch {
		case answer.failed:
		case unsettled(raw):
			s.failed++
			if s.failure == nil {
				s.failure = fmt.Errorf("%s: %w", s.file.place(part[n]), r.Error)
			}
		case slices.Contains(answer.Existing, n):
			s.all.Existing = append(s.all.Existing, s.shown+n)
			s.countExisting(r)
			if r.Error != nil && part[n].DerivedID {
				r.Error.Message = "it was stored before and then canceled"
			}
		case isStoredOtherwise(part[n], r.Error):
			s.all.Existing = append(s.all.Existing, s.shown+n)
			s.existing++
			r.Error.Message = "it was stored before with other types or settings, and is unchanged: see belfry item get " + part[n].Field("id")
		case r.Error != nil:
			s.refused++
			if r.Error.Code == api.AlreadyExists && r.Error.Field != "key" && part[n].DerivedID {
				r.Error.Message = "it was stored before, for another function or user of this name: to store it once more, add --request-id with an id of your choice"
			}
		default:
			s.stored++
			s.countWarning(part[n], r.Note)
		}
	}
	first := s.shown == 0
	s.shown += len(part)
	switch {
	case s.json:
		s.all.Results = append(s.all.Results, answer.Results...)
		return nil
	case answer.failed:
		return nil
	}
	if err := s.term.Print(render.Table(resultColumns(placeHead(s.file.unit)), rows, first)); err != nil {
		return err
	}
	if !s.term.IsTerminal(s.term.Out) { // on a terminal, the rows show the progress
		s.term.Progress("%d of %s", s.shown, render.Count(len(s.file.Rows), "item"))
	}
	return nil
}

// isStoredOtherwise reports whether an earlier import has stored the row, for example before its function had annotations.
func isStoredOtherwise(row sheet.Row, err *api.Error) bool {
	return row.MayDiffer && row.DerivedID && err != nil && err.Code == api.AlreadyExists && err.Field != "key"
}

func (s *itemResults) countWarning(row sheet.Row, note string) {
	if note == "" {
		return
	}

	if s.warned == 0 {
		s.warning = s.file.place(row) + ": " + render.Printable(note)
	}
	s.warned++
}

// addFailed adds a part that has no answer.
func (s *itemResults) addFailed(part []sheet.Row, err error) error {
	if s.failure == nil {
		s.failure = fmt.Errorf("%s %d to %d: %w", s.file.unit+"s", part[0].Line, part[len(part)-1].Line, err)
	}
	s.failed += len(part)
	return s.add(part, failedAnswer(part, err))
}

// end prints what comes after the last part. It returns an error unless all items are stored.
func (s *itemResults) end() error {
	s.term.EndProgress()
	if s.warned > 0 {
		s.term.Note("%s (data is missing in %s)", s.warning, render.Count(s.warned, "item"))
	}
	if s.json {
		if err := s.term.PrintAsJSON(s.all); err != nil {
			return err
		}
	}
	switch {
	case s.failed > 0:
		return fmt.Errorf("%s (%w): run the same command again to continue, nothing is stored twice", s.summary(), s.failure)
	case s.refused > 0:
		return fmt.Errorf("%s%s: correct those and run the same command again, nothing is stored twice", s.summary(), s.file.firstQuestion())
	case s.ran+s.canceled > 0:
		s.term.Note("%s: to store the file once more, add --request-id with an id of your choice", s.summary())
	default:
		s.term.Note("%s", s.summary())
	}
	return nil
}

// summary counts the results.
func (s *itemResults) summary() string {
	text := "stored " + render.Count(s.stored, "item")
	for _, more := range []struct {
		n    int
		what string
	}{{s.refused, "refused"}, {s.failed, "failed"}, {s.existing, "stored before"}, {s.ran, "already run"}, {s.canceled, "canceled before"}} {
		if more.n > 0 {
			text += fmt.Sprintf(", %d %s", more.n, more.what)
		}
	}
	return text
}

// countExisting counts an item that was there before. One that was canceled has an error, unless a duplicate
// request has returned its record.
func (s *itemResults) countExisting(r api.ItemResult) {
	switch {
	case r.Error != nil, r.Status == api.Canceled:
		s.canceled++
	case r.Status == api.Completed, r.Status == api.Failed:
		s.ran++
	default:
		s.existing++
	}
}

// result is the result of an item of a file.
type result struct {
	at   int
	name string // of a refused item, as the file has it
	api.ItemResult
}

func placeHead(unit string) string {
	if unit == "line" {
		return "LINE"
	}
	return "N"
}

func resultColumns(at string) []render.Column[result] {
	record := func(cell func(*api.Item) string) func(result) string {
		return func(r result) string {
			if r.Error != nil {
				return ""
			}
			return cell(r.Item)
		}
	}
	return []render.Column[result]{
		{Head: at, Cell: func(r result) string { return strconv.Itoa(r.at) }},
		{Head: "ID", Cell: record(func(i *api.Item) string { return i.ID })},
		{Head: "NAME", Cell: func(r result) string {
			if r.Error != nil {
				return r.name
			}
			return r.Name
		}},
		{Head: "DUE", Cell: record(func(i *api.Item) string { return render.Time(i.RunDateTime) })},
		{Head: "REFUSED", Cell: func(r result) string {
			if r.Error == nil {
				return ""
			}
			return r.Error.Error()
		}},
	}
}
