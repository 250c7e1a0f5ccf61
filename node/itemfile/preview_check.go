package itemfile

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/batchfile"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/internal/signature"
)

// sortOut accepts or refuses each row.
func (p *previewer) sortOut(rows []batchfile.Row, misfits []Misfit) error {
	wrongCells := map[int]error{}
	for _, misfit := range slices.Backward(misfits) {
		wrongCells[misfit.Line] = errors.New(misfit.Reason)
	}

	var accepted []batchfile.Row
	for _, row := range rows {
		target := targetOfRow(row)
		definition, err := p.targets.of(target)
		if err != nil {
			return err
		}

		err = cmp.Or(p.check(row), wrongCells[row.At])
		switch {
		case err != nil:
			p.refuse(row.At, err)
		case target.Name != "" && !definition.found:
			p.refuse(row.At, fmt.Errorf("there is no %s %.60q: create it first", target.Kind, target.Name))
		default:
			accepted = append(accepted, row)
		}
	}

	slices.SortFunc(p.preview.Refused, func(a, b Refused) int { return a.Line - b.Line })
	if len(accepted) > 0 {
		p.accept(accepted)
		p.noteMissingData(accepted)
	}
	return nil
}

func (p *previewer) check(row batchfile.Row) error {
	if len(row.Item) > batchfile.PartBytesMax {
		return fmt.Errorf("the row has %d bytes, and its data may have %d: shorten it", len(row.Item), api.DataBytesMax)
	}

	at := Field(row, "run_date_time")
	due, err := command.ParseTime("", at)
	switch {
	case err != nil && yearLast.MatchString(at):
		return api.Errorf(api.InvalidTime, "date_order", "%.60q has an unclear date: choose the order of day and month", at)
	case err != nil && isTime(at+" 00:00"):
		return api.Errorf(api.InvalidTime, "time_of_day", "%.60q has no time of day: choose one for all such rows", at)
	case err == nil && !p.in.Overdue && p.by.Now.Std().Sub(due.Std()) > OverdueMax:
		return api.Errorf(api.InvalidTime, "overdue", "it was due more than a day ago, at %s: correct the time, or accept overdue rows", at)
	}

	_, err = command.NewCreate(p.by, eventlog.EntityItem, row.Item, "")
	return err
}

func (p *previewer) accept(rows []batchfile.Row) {
	for _, part := range batchfile.Parts(rows) {
		accepted := make([]Accepted, len(part))
		for n, row := range part {
			accepted[n] = Accepted{Line: row.At, Item: row.Item, DerivedID: row.DerivedID}
		}
		p.preview.Parts = append(p.preview.Parts, accepted)
	}
}

// noteMissingData warns of rows without a required argument. The API accepts them, since the code may change before they run.
func (p *previewer) noteMissingData(rows []batchfile.Row) {
	first := ""
	count := 0
	for _, row := range rows {
		target := targetOfRow(row)
		owner := "the " + target.Kind + " " + target.Name

		if missing := signature.Missing(owner, p.targets.known[target].Fields, membersOf(row.Item)["data"]); missing != "" {
			first = cmp.Or(first, fmt.Sprintf("line %d: %s", row.At, missing))
			count++
		}
	}

	if count > 0 {
		note := fmt.Sprintf("%s: data is missing in %d of %d rows, whose runs will fail", first, count, len(rows))
		p.preview.Notes = slices.Insert(p.preview.Notes, 0, note)
	}
}
