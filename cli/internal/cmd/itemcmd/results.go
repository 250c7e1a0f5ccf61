package itemcmd

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/web/reconcile"
)

// itemResults prints what became of the rows of a file.
type itemResults struct {
	file file
	term *terminal.Terminal
	json bool

	shown int // rows, including those that were not sent
	all   jsonResults

	warned  int    // stored items with a note
	warning string // the first such note, with its place
}

// jsonResults is an api.ItemResults for the whole file.
type jsonResults struct {
	Results  []jsontext.Value `json:"results"`
	Existing []int            `json:"existing,omitzero"`
	Counts   reconcile.Tally  `json:"counts"`
}

// store carries out a plan. It returns an error unless each row has its item.
func (s *itemResults) store(ctx context.Context, c *client.Client, plan *reconcile.Plan) (reconcile.Tally, error) {
	tally, err := plan.Store(ctx, c, s.add)
	s.term.EndProgress()

	failed, hasFailed := errors.AsType[*reconcile.FailedError](err)
	switch {
	case err != nil && ctx.Err() != nil:
		return tally, fmt.Errorf("interrupted: %s: run the command again to continue", s.summary(tally))
	case err != nil && !hasFailed:
		return tally, err
	}

	if s.warned > 0 {
		s.term.Note("%s (data is missing in %s)", s.warning, render.Count(s.warned, "item"))
	}

	if s.json {
		s.all.Counts = tally
		if err := s.term.PrintAsJSON(s.all); err != nil {
			return tally, err
		}
	}

	noteChoices(s.term, plan, tally)

	switch {
	case hasFailed:
		return tally, fmt.Errorf("%s (%s %d: %w): run the same command again to continue, nothing is stored twice", s.summary(tally), s.file.unit, failed.Line, err)
	case tally.Refused > 0:
		return tally, fmt.Errorf("%s%s: correct those and run the same command again, nothing is stored twice", s.summary(tally), s.file.firstQuestion(plan))
	case tally.Ran+tally.Canceled > 0 && s.file.in.List == "":
		s.term.Note("%s: to store the file once more, add --request-id with an id of your choice", s.summary(tally))
	default:
		s.term.Note("%s", s.summary(tally))
	}
	return tally, nil
}

// add prints the results of a part. Rows that have failed appear only in JSON; people read the error at the end.
func (s *itemResults) add(results []reconcile.Result, _ reconcile.Tally) error {
	var rows []reconcile.Result
	isFirst := s.shown == 0

	for _, r := range results {
		if r.Failure == nil {
			rows = append(rows, r)
		}
		if r.Stores && r.Record != nil {
			s.countWarning(r)
		}
		if s.json {
			s.addJSON(r)
		}
		s.shown++
	}

	if s.json || len(rows) == 0 {
		return nil
	}

	if err := s.term.Print(render.Table(resultColumns(placeHead(s.file.unit)), rows, isFirst)); err != nil {
		return err
	}
	if !s.term.IsTerminal(s.term.Out) { // on a terminal, the rows show the progress
		s.term.Progress("%d of %s", s.shown, render.Count(len(s.file.Rows), "item"))
	}
	return nil
}

func (s *itemResults) addJSON(r reconcile.Result) {
	if r.Failure == nil && !r.Stores && r.State != reconcile.Refused {
		s.all.Existing = append(s.all.Existing, s.shown)
	}

	result := r.JSON
	switch err := errorOf(r); {
	case err != nil:
		result = api.JSON(api.ErrorBody{Error: err})
	case result == nil:
		result = api.JSON(r.Record)
	}
	s.all.Results = append(s.all.Results, result)
}

// errorOf says why a row has no item to show; else nil.
func errorOf(r reconcile.Result) *api.Error {
	switch {
	case r.Failure != nil:
		if err, isOfBelfry := errors.AsType[*api.Error](r.Failure); isOfBelfry {
			return err
		}
		return api.Errorf(api.Timeout, "", "%v", r.Failure)
	case r.State == reconcile.Refused:
		reason, _ := withFlag(r.Refusal)
		return reason
	case r.State == reconcile.Canceled && !r.Stores:
		return api.Errorf(api.AlreadyExists, "id", "it was stored before and then canceled")
	case r.State == reconcile.Superseded:
		return api.Errorf(api.AlreadyExists, "key", "a later row has its key, and replaces it")
	case r.Record != nil:
		return nil
	case r.State == reconcile.Ran:
		return api.Errorf(api.AlreadyExists, "id", "it was due before the history begins, so it may have run")
	}
	return api.Errorf(api.AlreadyExists, "id", "it was stored before with other types or settings, and is unchanged: see belfry item get %s", r.Field("id"))
}

func (s *itemResults) countWarning(r reconcile.Result) {
	if r.Record.Warning != "" {
		s.term.Note("%s: warning: %s", s.file.place(r.Row.Row), render.Printable(r.Record.Warning))
	}
	if r.Record.Note == "" {
		return
	}

	if s.warned == 0 {
		s.warning = s.file.place(r.Row.Row) + ": " + render.Printable(r.Record.Note)
	}
	s.warned++
}

func (s *itemResults) summary(t reconcile.Tally) string {
	return "stored " + render.Count(t.New, "item") + otherCounts(t, s.file.Skipped)
}

// otherCounts continues a summary that begins with the new rows.
func otherCounts(t reconcile.Tally, skipped int) string {
	var text strings.Builder
	for _, more := range []struct {
		n    int
		what string
	}{
		{t.Changed, "changed"}, {t.Restored, "restored"}, {t.RunAgain, "to run again"}, {t.MissingCanceled, "missing and canceled"},
		{t.Refused, "refused"}, {t.Failed, "failed"}, {t.Unchanged, "stored before"}, {t.Ran, "already run"}, {t.Canceled, "canceled before"},
		{t.Superseded, "replaced by a later row"}, {skipped, "skipped"},
	} {
		if more.n > 0 {
			fmt.Fprintf(&text, ", %d %s", more.n, more.what)
		}
	}
	return text.String()
}

// noteChoices names the flags for what an import leaves as it is.
func noteChoices(term *terminal.Terminal, plan *reconcile.Plan, t reconcile.Tally) {
	edited := 0
	for _, row := range plan.Rows {
		if row.State == reconcile.Ran && !row.Stores && len(row.Changes) > 0 && row.Stored.Status.Final() {
			edited++
		}
	}

	if edited > 0 {
		term.Note("%s changed after running: to run them again, add --run-again changed, or --run-again moved for only those with a new due time", render.Count(edited, "row"))
	}
	if t.Canceled > 0 {
		term.Note("to schedule the canceled rows again, add --restore-canceled")
	}
	if t.MissingKept > 0 && !plan.Choices.CancelMissing {
		term.Note("the file no longer has %s, such as %s: to cancel them, add --cancel-missing", render.Count(t.MissingKept, "queued item"), plan.Missing[0].ID)
	}
}

func placeHead(unit string) string {
	if unit == "line" {
		return "LINE"
	}
	return "N"
}

func resultColumns(at string) []render.Column[reconcile.Result] {
	record := func(cell func(*api.Item) string) func(reconcile.Result) string {
		return func(r reconcile.Result) string {
			if errorOf(r) != nil {
				return ""
			}
			return cell(r.Record)
		}
	}

	return []render.Column[reconcile.Result]{
		{Head: at, Cell: func(r reconcile.Result) string { return strconv.Itoa(r.Line) }},
		{Head: "ID", Cell: record(func(i *api.Item) string { return i.ID })},
		{Head: "NAME", Cell: func(r reconcile.Result) string {
			if errorOf(r) != nil {
				return r.Field("name")
			}
			return r.Record.Name
		}},
		{Head: "DUE", Cell: record(func(i *api.Item) string { return render.Time(i.RunDateTime) })},
		{Head: "REFUSED", Cell: func(r reconcile.Result) string {
			if err := errorOf(r); err != nil {
				return err.Error()
			}
			return ""
		}},
	}
}
