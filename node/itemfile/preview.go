package itemfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/usertext"
	"github.com/belfryhq/belfry/node/zone"
)

// The limits of a preview bound the memory of the node and of the browser.
const (
	// PreviewBytesMax bounds the file.
	PreviewBytesMax = 8 << 20

	previewRowsMax      = 50_000
	previewColumnsMax   = 500
	previewCellsMax     = 1_000_000
	previewItemBytesMax = 3 * PreviewBytesMax // each item repeats the names of the columns
	previewTargetsMax   = 200                 // each costs a request
)

// Import is a sheet, and what the user has chosen for it in the web UI.
type Import struct {
	Times
	File       []byte         `json:"file"`
	HeaderLine int            `json:"header_line"` // the line with the names of the columns; defaults to the first
	Columns    map[int]string `json:"columns"`     // Column.Field by index
	// Name, and Function or Automation, are for rows without their own.
	Name       string `json:"name"`
	Function   string `json:"function"`
	Automation string `json:"automation"`
	Overdue    bool   `json:"overdue"` // accepts times that are more than OverdueMax ago
}

// Preview is what an import would send.
type Preview struct {
	Columns []Column `json:"columns"`
	// Parts has the accepted rows. Each part fits in one item.create_many.
	Parts   [][]Accepted `json:"parts"`
	Refused []Refused    `json:"refused"`
	Notes   []string     `json:"notes"`
}

// Accepted is a row that passes all checks that need no state.
type Accepted struct {
	Line      int            `json:"line"`
	Item      jsontext.Value `json:"item"`
	DerivedID bool           `json:"derived_id"`
}

// Refused is a row that the import leaves out.
type Refused struct {
	Line   int    `json:"line"`
	Reason string `json:"reason"`
	Field  string `json:"field,omitzero"` // of the item, or of Import
}

// ErrTooLarge refuses a sheet beyond the limits of a preview.
func ErrTooLarge() *api.Error {
	return api.Errorf(api.TooLarge, "file", "the web UI imports at most %d MiB, %d rows, %d columns and %d cells: split the file, or use belfry item create-many",
		PreviewBytesMax>>20, previewRowsMax, previewColumnsMax, previewCellsMax)
}

func errUnreadable(err error) error {
	return api.Errorf(api.Invalid, "file", "the sheet cannot be read: %v", err)
}

// previewer makes one preview.
type previewer struct {
	in      Import
	by      command.By
	targets definitions
	preview Preview
}

// Preview reads the sheet for a user. It stores nothing.
func (in Import) Preview(user string, now time.Time, lookUp LookUp) (Preview, error) {
	in.Zone = cmp.Or(in.Zone, "UTC") // so that each due time gets an offset
	by := command.By{User: user, Now: eventlog.TimeOf(now), Zones: new(zone.Database).Load}
	p := previewer{in: in, by: by, targets: newDefinitions(bounded(lookUp))}

	s, err := in.open()
	if err != nil {
		return Preview{}, err
	}

	chosen, err := p.targets.of(targetOf(in.Function, in.Automation))
	if err != nil {
		return Preview{}, err
	}

	p.preview.Columns, err = mapColumns(s.header.cells, in.Columns, chosen.Fields)
	if err != nil {
		return Preview{}, err
	}

	f, err := p.read(s)
	if err != nil {
		return Preview{}, err
	}
	if err := f.Prepare(in.Times, user, ""); err != nil {
		return Preview{}, err
	}
	f.addZoneToDelays(in.Zone)

	typing, err := f.applyTypes(p.targets)
	if err != nil {
		return Preview{}, err
	}
	p.preview.Notes = slices.Concat(typing.Notes, f.ClockChanges)

	err = p.sortOut(f.Rows, typing.Misfits)
	return p.preview, err
}

func (in Import) open() (*sheet, error) {
	if len(in.File) > PreviewBytesMax {
		return nil, ErrTooLarge()
	}

	text, err := usertext.ToUTF8("the file", in.File)
	if errors.Is(err, usertext.ErrNotUTF8) {
		return nil, api.Errorf(api.Invalid, "encoding", "the file is not UTF-8: choose its encoding, or save it as CSV UTF-8")
	}
	if err != nil {
		return nil, api.Errorf(api.Invalid, "file", "%v", err)
	}

	s := newSheet(text, max(in.HeaderLine, 1)-1)
	s.anyNames = true

	if bytes.Count(text, []byte(string(s.reader.Comma))) > previewCellsMax {
		return nil, ErrTooLarge()
	}
	if err := s.readHeader(); err != nil {
		return nil, errUnreadable(err)
	}
	if len(s.header.cells) > previewColumnsMax {
		return nil, ErrTooLarge()
	}
	return s, nil
}

// bounded refuses to look up more than previewTargetsMax targets.
func bounded(lookUp LookUp) LookUp {
	count := 0

	return func(target Target) (Definition, error) {
		count++
		if count > previewTargetsMax {
			return Definition{}, api.Errorf(api.TooLarge, "columns", "the rows run more than %d functions: check which column sets the function", previewTargetsMax)
		}
		return lookUp(target)
	}
}

func (p *previewer) read(s *sheet) (*File, error) {
	defaults := map[string]string{"name": p.in.Name, "function": p.in.Function, "automation": p.in.Automation}
	mapped := p.preview.Columns
	f := s.newFile()
	size := 0

	for from, err := range s.rows {
		if err != nil {
			return nil, errUnreadable(err)
		}
		if len(f.Rows)+len(p.preview.Refused) == previewRowsMax || size > previewItemBytesMax {
			return nil, ErrTooLarge()
		}

		for n := range min(len(mapped), len(from.cells)) {
			if mapped[n].Example == "" {
				mapped[n].Example = fmt.Sprintf("%.60s", strings.TrimSpace(from.cells[n]))
			}
		}

		row, err := mappedRow(mapped, from, defaults)
		if err != nil {
			p.refuse(from.line, err)
			continue
		}

		size += len(row.Item)
		f.Rows = append(f.Rows, row)
	}
	return f, nil
}

func (p *previewer) refuse(line int, err error) {
	reason := api.AsError(err)
	p.preview.Refused = append(p.preview.Refused, Refused{Line: line, Reason: reason.Message, Field: reason.Field})
}
