package itemcmd

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// previewRow is a row of create-many --dry-run.
type previewRow struct {
	Line  int            `json:"line"`
	Item  jsontext.Value `json:"item,omitzero"`
	Error *api.Error     `json:"error,omitzero"`
}

// printPreview prints what create-many would send. It returns an error if a row would be refused.
func printPreview(s *cmdkit.Session, f file) error {
	rows := make([]previewRow, len(f.Rows))
	refused := 0

	for n, row := range f.Rows {
		rows[n] = previewRow{Line: row.Line, Item: row.Item}
		if row.Refusal != nil {
			reason, _ := withFlag(row.Refusal)
			rows[n] = previewRow{Line: row.Line, Error: reason}
			refused++
		}
	}

	var err error
	if s.JSON {
		err = s.Term.PrintAsJSON(map[string]any{"rows": rows})
	} else {
		err = s.Term.Print(render.Table(previewColumns(f.unit), rows, true))
	}
	if err != nil {
		return err
	}

	if f.ReadAsUTC {
		s.Term.Note("times without an offset were read as UTC: if they are local, add --time-zone")
	}

	summary := "dry run: would send " + render.Count(len(rows)-refused, "item")
	if refused > 0 {
		return fmt.Errorf("%s, %d refused%s", summary, refused, f.firstQuestion())
	}

	s.Term.Note("%s", summary)
	return nil
}

func previewColumns(unit string) []render.Column[previewRow] {
	field := func(name string) func(previewRow) string {
		return func(r previewRow) string { return sheet.Row{Item: r.Item}.Field(name) }
	}

	return []render.Column[previewRow]{
		{Head: placeHead(unit), Cell: func(r previewRow) string { return strconv.Itoa(r.Line) }},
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
}

func (r previewRow) outcome() string {
	if r.Error != nil {
		return "refused: " + r.Error.Message
	}

	var item struct {
		Data jsontext.Value `json:"data"`
	}
	_ = json.Unmarshal(r.Item, &item) // it has passed the checks
	return string(item.Data)
}
