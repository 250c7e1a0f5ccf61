package itemcmd

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/web/reconcile"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// previewRow is a row of create-many --dry-run. An item that the file no longer has is in line 0.
type previewRow struct {
	Line    int                `json:"line,omitzero"`
	State   reconcile.State    `json:"state"`
	Stores  bool               `json:"stores,omitzero"`
	Item    jsontext.Value     `json:"item,omitzero"`
	Changes []reconcile.Change `json:"changes,omitempty"`
	Error   *api.Error         `json:"error,omitzero"`
}

// printPreview prints what create-many would do. It returns an error if a row would be refused.
func printPreview(s *cmdkit.Session, f file, plan *reconcile.Plan) error {
	var rows, missing []previewRow

	for _, row := range plan.Rows {
		shown := previewRow{Line: row.Line, State: row.State, Stores: row.Stores, Item: row.Item, Changes: row.Changes}
		if row.State == reconcile.Refused {
			reason, _ := withFlag(row.Refusal)
			shown = previewRow{Line: row.Line, State: row.State, Error: reason}
		}
		rows = append(rows, shown)
	}

	for _, item := range plan.Missing {
		missing = append(missing, previewRow{State: "missing", Item: api.JSON(item)})
	}

	var err error
	if s.JSON {
		err = s.Term.PrintAsJSON(struct {
			Rows    []previewRow `json:"rows"`
			Missing []*api.Item  `json:"missing"`
		}{rows, plan.Missing})
	} else {
		rows = append(rows, missing...)
		err = s.Term.Print(render.Table(previewColumns(f.unit, rows), rows, true))
	}
	if err != nil {
		return err
	}

	if f.ReadAsUTC {
		s.Term.Note("times without an offset were read as UTC: if they are local, add --time-zone")
	}

	expected := plan.Expected()
	noteChoices(s.Term, plan, expected)

	summary := "dry run: would send " + render.Count(expected.New, "item") + otherCounts(expected, f.Skipped)
	if expected.Refused > 0 {
		return fmt.Errorf("%s%s", summary, f.firstQuestion(plan))
	}

	s.Term.Note("%s", summary)
	return nil
}

// previewColumns has STATE only if Belfry has an item for some row.
func previewColumns(unit string, rows []previewRow) []render.Column[previewRow] {
	field := func(name string) func(previewRow) string {
		return func(r previewRow) string { return sheet.Row{Item: r.Item}.Field(name) }
	}

	columns := []render.Column[previewRow]{
		{Head: placeHead(unit), Cell: func(r previewRow) string {
			if r.Line == 0 {
				return ""
			}
			return strconv.Itoa(r.Line)
		}},
		{Head: "STATE", Cell: previewRow.state},
		{Head: "NAME", Cell: field("name")},
		{Head: "DUE", Cell: func(r previewRow) string {
			if at, err := command.ParseTime("", field(dueField)(r)); err == nil {
				return render.Time(at)
			}
			return strings.TrimSuffix("after "+field("after")(r), "after ")
		}},
		{Head: "KEY", Cell: field("key")},
		{Head: "DATA", Cell: previewRow.outcome}, // only the last column is wide
	}

	if !slices.ContainsFunc(rows, func(r previewRow) bool { return r.State != reconcile.New && r.State != reconcile.Refused }) {
		return slices.Delete(columns, 1, 2)
	}
	return columns
}

func (r previewRow) state() string {
	switch {
	case r.State == reconcile.Ran && r.Stores:
		return "runs again"
	case r.State == reconcile.Ran:
		return "already run"
	case r.State == reconcile.Canceled && r.Stores:
		return "restored"
	}
	return string(r.State)
}

func (r previewRow) outcome() string {
	switch {
	case r.Error != nil:
		return "refused: " + r.Error.Message
	case len(r.Changes) > 0:
		return describeChanges(r.Changes)
	}

	var item struct {
		Data jsontext.Value `json:"data"`
	}
	_ = json.Unmarshal(r.Item, &item) // it has passed the checks
	return string(item.Data)
}
