package web

import (
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web/reconcile"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// importPreview is what an import of the web UI would do.
type importPreview struct {
	Sheets       []string       `json:"sheets,omitempty"`
	Columns      []sheet.Column `json:"columns"`
	UniqueColumn string         `json:"unique_column,omitzero"`
	// Error is that of a choice. The form needs the columns to correct it, and the preview has nothing else.
	Error *api.Error `json:"error,omitzero"`

	Rows           []importedRow       `json:"rows"`
	Skipped        int                 `json:"skipped"`
	Missing        []missingItem       `json:"missing"`
	CancelsMissing bool                `json:"cancels_missing"`
	Question       *reconcile.Question `json:"question,omitzero"`
	Notes          []string            `json:"notes"`
}

// importedRow has its item as a string of JSON. A browser keeps the digits of a number such as 20.0 only with a parser that
// takes seven times as long, so it parses just the items that it shows.
type importedRow struct {
	Line    int                `json:"line"`
	State   reconcile.State    `json:"state"`
	Stores  bool               `json:"stores,omitzero"`
	Due     string             `json:"due,omitzero"`
	Item    string             `json:"item,omitzero"`
	Changes []reconcile.Change `json:"changes,omitempty"`
	Refusal *api.Error         `json:"refusal,omitzero"` // its field may be that of a choice
}

type missingItem struct {
	ID          string        `json:"id"`
	Name        string        `json:"name"`
	RunDateTime eventlog.Time `json:"run_date_time"`
	Data        string        `json:"data,omitzero"` // JSON, as in importedRow
}

func previewOf(p plannedImport, err error) importPreview {
	preview := importPreview{Sheets: p.file.Sheets, Columns: p.file.Columns, Error: api.AsError(err)}
	if err != nil {
		return preview
	}

	preview.UniqueColumn = p.file.UniqueColumn
	preview.Skipped = p.file.Skipped
	preview.CancelsMissing = p.plan.CancelsMissing
	preview.Question = p.plan.Question
	preview.Notes = slices.Concat(p.plan.Notes, p.file.Notes)

	preview.Rows = make([]importedRow, 0, len(p.plan.Rows))
	for _, row := range p.plan.Rows {
		shown := importedRow{Line: row.Line, State: row.State, Refusal: row.Refusal}
		if row.Refusal == nil {
			shown.Stores = row.Stores
			shown.Due = row.Due()
			shown.Item = string(row.Item)
			shown.Changes = row.Changes
		}
		preview.Rows = append(preview.Rows, shown)
	}

	for _, item := range p.plan.Missing {
		preview.Missing = append(preview.Missing, missingItem{ID: item.ID, Name: item.Name, RunDateTime: item.RunDateTime, Data: string(item.Data)})
	}
	return preview
}

// importProgress is a line of the response to an import. Only the last one has Ended.
type importProgress struct {
	Tally    reconcile.Tally `json:"tally"`
	Left     int             `json:"left"`     // rows
	Refused  []importedRow   `json:"refused"`  // since the line before
	Warnings []rowWarning    `json:"warnings"` // likewise
	Ended    bool            `json:"ended,omitzero"`
	Error    *api.Error      `json:"error,omitzero"`
}

// rowWarning says that a job of another function had the key of a row.
type rowWarning struct {
	Line int    `json:"line"`
	Text string `json:"text"`
}

func (p *importProgress) add(results []reconcile.Result, tally reconcile.Tally) {
	p.Tally = tally
	p.Left -= len(results)
	p.Refused = nil
	p.Warnings = nil

	for _, r := range results {
		if r.State == reconcile.Refused {
			p.Refused = append(p.Refused, importedRow{Line: r.Line, State: r.State, Refusal: r.Refusal})
		}
		if r.Record != nil && r.Record.Warning != "" {
			p.Warnings = append(p.Warnings, rowWarning{Line: r.Line, Text: r.Record.Warning})
		}
	}
}
