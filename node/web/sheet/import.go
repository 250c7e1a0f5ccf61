package sheet

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/command"
)

// OverdueMax is how long ago an item may have been due, unless the user accepts more. An older time is probably a typing
// error in the year or the month.
const OverdueMax = 24 * time.Hour

// DefaultName is that of the items of a sheet that names neither them nor one function for all rows.
const DefaultName = "Imported item"

// Import is a sheet, and what the user has chosen for it. The web UI sends the fields that have a name in JSON.
type Import struct {
	// File is CSV in UTF-8 or in UTF-16 with a byte order mark, or an .xlsx workbook.
	File       []byte `json:"file"`
	Sheet      string `json:"sheet"`       // of a workbook; defaults to the first of File.Sheets
	HeaderLine int    `json:"header_line"` // the line with the names of the columns; defaults to the first
	NoHeader   bool   `json:"no_header"`   // the rows begin in HeaderLine
	// Items replace File. They come from JSON, so only the choices for times apply.
	Items []Row `json:"-"`

	// Columns has the field that a column sets, by its index. Belfry proposes the others.
	Columns map[int]string `json:"columns"`
	// ColumnsByName is like Columns. Its keys are the names of columns, or their numbers from 1.
	ColumnsByName map[string]string `json:"-"`
	// Values are for rows without their own, by field. In them, {{ NAME }} stands for the cell of a column.
	// That of again is plain text, and no part of the ids: users add it when they import an edited sheet.
	Values map[string]string `json:"values"`
	// Name, and Function or Automation, are plain text for rows without their own.
	Name       string `json:"name"`
	Function   string `json:"function"`
	Automation string `json:"automation"`

	// List is the name under which the sheet is imported again and again. Identity are the columns that identify its rows,
	// by their names or numbers. Both are set, or neither.
	List     string   `json:"list"`
	Identity []string `json:"identity"`
	Skip     []Skip   `json:"skip"`

	Zone        string `json:"time_zone"`    // of times without an offset from UTC; defaults to UTC
	DateOrder   string `json:"date_order"`   // dmy or mdy; defaults to what each column shows
	DecimalMark string `json:"decimal_mark"` // point or comma; defaults to what each column shows
	TimeOfDay   string `json:"time_of_day"`  // such as 09:00, for due dates without a time
	Offset      string `json:"offset"`       // moves each due time, such as "1 day before at 18:00"
	Overdue     bool   `json:"overdue"`      // Check accepts times that are more than OverdueMax ago

	// Exact makes each column name a field, and refuses the whole file for a malformed row.
	Exact bool `json:"-"`
	// TextCells converts and checks no cell, so the user need not be allowed to read the function.
	TextCells bool `json:"-"`
	// Check also refuses the rows that Belfry would refuse, as far as that needs no state.
	Check bool `json:"-"`

	// The ids of the items depend on User and Salt.
	User string `json:"-"`
	Salt string `json:"-"`
	Unit string `json:"-"` // notes put this word before a Row.Line; defaults to "line"
}

// File has the items of an import.
type File struct {
	Sheets  []string // those of a workbook that are visible and not empty
	Columns []Column
	Rows    []Row
	Skipped int // rows, by Import.Skip
	// SkippedRows has the Identity of those rows.
	SkippedRows []string
	Notes       []string
	// UniqueColumn is the name of a column that may identify the rows, or "".
	UniqueColumn string
	// Unset has the fields that all rows need, and that no column or value sets: the due time, and required arguments.
	Unset     []string
	Unknown   []string // the arguments for which a typed task has no parameter
	ReadAsUTC bool     // a time has neither an offset nor a zone

	mapping mapping
}

// HasOneValue reports whether one of Import.Values gives all rows the same text for a field.
func (f *File) HasOneValue(field string) bool { return len(f.mapping.values[field]) == 1 }

// Sets reports whether a column or a value sets a field, even if a row leaves it empty.
func (f *File) Sets(field string) bool { return f.mapping.sets(field) }

// Row is an item of a file.
type Row struct {
	Line int
	Item jsontext.Value
	// Refusal is nil unless the row must be left out. Its Field may be that of the Import that would help.
	Refusal *api.Error
	// DerivedID is true if the id follows from the content.
	DerivedID bool
	// FormerID is the id that 0.7.0 has derived, if that has read a cell differently; else "".
	FormerID string
	// Identity begins the ids of the row's items in its list: see rowid.OfRow. It is "" without a list, and for some refused rows.
	Identity string
	// HasWrongType says that a cell does not fit its parameter, so the row is refused.
	HasWrongType bool

	cells fieldCells // of the arguments, which have no type of their own
	due   cell
	// former has the texts that 0.7.0 gave the fields, where the item now has others. FormerID is a hash of these.
	former map[string]string
}

func (r *Row) refuse(err error) {
	if r.Refusal == nil {
		r.Refusal = api.AsError(err)
	}
}

// Read makes the items, and stores nothing. It calls connect only if it needs the parameters of a function.
// An error about the file or a choice is an [api.Error] with that field. The File may then have its columns.
func (in Import) Read(ctx context.Context, now time.Time, connect func() (*client.Client, error)) (*File, error) {
	return in.read(ctx, now, fileLimits, func(t target) (definition, error) {
		c, err := connect()
		if err != nil {
			return definition{}, err
		}
		return fetch(ctx, c, t)
	})
}

// importer reads one file.
type importer struct {
	in      Import
	limits  limits
	zones   command.Zones
	targets definitions
	forms   *columnForms
	ids     ids
	file    File

	spareCells fieldCells // each row uses their memory again

	isWorkbook    bool
	usesTimeOfDay bool // a due date has no time of day
	notesOfTimes  []string
	clockChanges  map[string]bool // those that have a note
}

func (in Import) read(ctx context.Context, now time.Time, most limits, lookUp lookUp) (*File, error) {
	in.Offset = strings.TrimSpace(in.Offset)

	r := &importer{in: in, limits: most, zones: new(zone.Database).Load, clockChanges: map[string]bool{}}
	r.forms = newColumnForms(in, r.cellsOf)
	r.targets = definitions{lookUp: r.forgiving(lookUp), most: most.targets, known: map[target]definition{}}

	if err := r.checkChoices(); err != nil {
		return nil, err
	}

	r.file.Rows = in.Items
	if in.Items == nil {
		if err := r.readSheet(ctx); err != nil {
			return &r.file, err
		}
	}

	r.ids = newIDs(in.User, in.Salt, len(r.file.Rows))
	if err := r.finishRows(ctx, now); err != nil {
		return nil, err
	}

	r.file.Notes = append(r.file.Notes, r.forms.notes()...)
	return &r.file, nil
}

func (r *importer) checkChoices() error {
	in := r.in
	_, clockErr := time.Parse("15:04", in.TimeOfDay)
	_, _, zoneErr := r.zones.LocalTime("", "2000-01-01 00:00", in.Zone)

	switch {
	case !slices.Contains([]string{"", point, comma}, in.DecimalMark):
		return api.Errorf(api.Invalid, "decimal_mark", "%.20q is not a decimal mark: use point or comma", in.DecimalMark)
	case clockErr != nil && in.TimeOfDay != "":
		return api.Errorf(api.Invalid, "time_of_day", "%.20q is not a time of day: write it like 09:00", in.TimeOfDay)
	case (strings.TrimSpace(in.List) == "") != (len(in.Identity) == 0):
		return api.Errorf(api.Invalid, "list", "a list needs a name, and the columns that identify its rows: give both")
	case zoneErr != nil:
		return zoneErr
	}
	return cmp.Or(checkDateOrder(in.DateOrder), checkOffset(in.Offset, r.zones))
}

// cellsOf returns the cells that set the due time or an argument, with their lines.
func (r *importer) cellsOf(field string) iter.Seq2[int, cell] {
	return func(yield func(int, cell) bool) {
		for n := range r.file.Rows {
			row := &r.file.Rows[n]

			c := row.due
			if field != dueField {
				c = row.cells.get(field)
			}
			if !yield(row.Line, c) {
				return
			}
		}
	}
}

// forgiving applies Import.TextCells.
func (r *importer) forgiving(lookUp lookUp) lookUp {
	return func(t target) (definition, error) {
		found, err := lookUp(t)
		if r.in.TextCells && api.Is(err, api.Forbidden) {
			return definition{found: true}, nil
		}
		return found, err
	}
}

func (r *importer) note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(r.file.Notes, note) {
		r.file.Notes = append(r.file.Notes, note)
	}
}
