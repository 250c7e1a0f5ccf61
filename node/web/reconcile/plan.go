package reconcile

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/rowid"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// Choices say what happens to the rows and items about which a sheet leaves a doubt. By default, nothing does.
type Choices struct {
	NewRows         string `json:"new_rows"`  // Additions or Corrections; it answers Plan.Question
	RunAgain        string `json:"run_again"` // Moved or Edited: the rows that get another item, although theirs has run
	RestoreCanceled bool   `json:"restore_canceled"`
	CancelMissing   bool   `json:"cancel_missing"` // cancels Plan.Missing
}

// The values of Choices.
const (
	Additions   = "additions"
	Corrections = "corrections" // a new row replaces the item that it resembles
	Moved       = "moved"       // the row has another due time, in the future
	Edited      = "changed"     // the row differs in any way
)

// Check returns an [api.Error] with the field of an unknown value.
func (c Choices) Check() error {
	switch {
	case !slices.Contains([]string{"", Additions, Corrections}, c.NewRows):
		return api.Errorf(api.Invalid, "new_rows", "%.20q is unknown: use additions or corrections", c.NewRows)
	case !slices.Contains([]string{"", Moved, Edited}, c.RunAgain):
		return api.Errorf(api.Invalid, "run_again", "%.20q is unknown: use moved for rows with a new due time, or changed for all edited rows", c.RunAgain)
	}
	return nil
}

// State is how a row relates to the stored items.
type State string

// The states of a row.
const (
	New        State = "new"
	Changed    State = "changed"
	Unchanged  State = "unchanged"
	Ran        State = "ran" // its item has begun, and may have failed
	Canceled   State = "canceled"
	Superseded State = "superseded" // a later row has its key, and replaces it
	Refused    State = "refused"
)

// Row is a row of the sheet, and what the import does with it.
type Row struct {
	sheet.Row
	State   State
	Stored  *api.Item // nil unless an item stands for the row
	Changes []Change  // from Stored to the row
	// Stores says that the row gets a new item. That replaces Stored, if Stored is queued.
	Stores bool

	content content
	// isSame says that Stored was made from this very content, whatever it has now.
	isSame bool
}

// Due returns the due time in the row's item, or "" if it has a delay.
func (r *Row) Due() string { return r.content.RunDateTime }

// Question says that an import may double rows, unless the user says what its new rows are.
type Question struct {
	New     int `json:"new"`
	Known   int `json:"known"`   // the rows that are stored already
	Similar int `json:"similar"` // the new rows that resemble an item which no row has
	// Line is that of the first similar row, and Changes are how it differs.
	Line    int      `json:"line,omitzero"`
	Changes []Change `json:"changes,omitzero"`
	// IsOfEarlierImport says that a similar item is not in the import's list, so no identity has told them apart.
	IsOfEarlierImport bool `json:"-"`
}

// Plan is what an import does.
type Plan struct {
	Choices Choices
	Rows    []Row
	// Missing are the queued items of earlier imports that the sheet no longer has.
	Missing []*api.Item
	// CancelsMissing is false, whatever the choice, while a refused row may be that of such an item.
	CancelsMissing bool
	// Question is nil unless Choices.NewRows matters. Without an answer, the new rows count as additions.
	Question *Question
	Notes    []string
}

// Compare makes the plan of an import, and stores nothing. f is what in has read.
func Compare(ctx context.Context, c *client.Client, now time.Time, in sheet.Import, f *sheet.File, choices Choices) (*Plan, error) {
	if err := choices.Check(); err != nil {
		return nil, err
	}

	m := newMatcher(c, eventlog.TimeOf(now), in, f)
	m.cancelsMissing = choices.CancelMissing

	// A token may allow no more than item.create_many. Belfry then still refuses an id that it has.
	err := m.findItems(ctx)
	if err != nil && (!api.Is(err, api.Forbidden) || in.List != "" || choices != Choices{}) {
		return nil, err
	}

	p := &Plan{Choices: choices, Rows: m.rows, Question: m.question()}
	if choices.NewRows == Corrections {
		m.acceptSimilar()
	}

	for n := range p.Rows {
		m.decide(&p.Rows[n], choices)
	}

	m.noteDoubts(choices)

	p.Missing = m.missing()
	p.CancelsMissing = choices.CancelMissing && len(p.Missing) > 0 && m.mayCancelMissing()
	p.Notes = m.notes
	return p, nil
}

// decide gives a row its state, and the id of its new item.
func (m *matcher) decide(row *Row, choices Choices) {
	if row.State == Superseded {
		return
	}

	if row.Stored != nil && row.isReadable() {
		row.Changes = m.changesOf(row)
	}

	switch {
	case row.Stored == nil && m.mayBePruned(row):
		row.State = Ran
		m.note("rows that were due before the history begins count as already run, since retention may have pruned their items")
	case row.Stored == nil:
		row.State = New
		row.Stores = true
	case hasBegun(row.Stored):
		row.State = Ran
		row.Changes = slices.DeleteFunc(row.Changes, func(c Change) bool {
			return c.IsHidden || c.Field == dueField && rowid.HadDue(row.Stored.ID, row.content.when())
		})
		row.Stores = row.Stored.Status.Final() && m.runsAgain(row, choices.RunAgain)

		if len(row.Changes) > 0 && !row.Stored.Status.Final() {
			m.note("a changed row whose run has begun and not ended stays as it is: to run it with the change, cancel that run or wait for its end")
		}
	case row.Stored.Status == api.Canceled:
		row.State = Canceled
		row.Stores = choices.RestoreCanceled
	case len(row.Changes) > 0:
		row.State = Changed
		row.Stores = true
	default:
		row.State = Unchanged
		row.Stores = m.joinsList(row) && row.Refusal == nil
	}

	// People keep past rows in their sheets, so a refusal counts only if it keeps a row from its item.
	if row.Refusal != nil && (row.Stores || !row.isReadable() && row.State == Unchanged) {
		row.State = Refused
		row.Stores = false
		return
	}

	row.Refusal = nil
	if row.Stores {
		m.giveID(row)
	}
	if row.Stores && row.Stored != nil && !row.replacesWholly() {
		m.inherit(row)
	}
}

// isReadable reports whether the row has all its fields. It may be overdue.
func (r *Row) isReadable() bool { return r.Refusal == nil || r.Refusal.Field == "overdue" }

func (m *matcher) runsAgain(row *Row, choice string) bool {
	isMoved := slices.ContainsFunc(row.Changes, func(c Change) bool { return c.Field == dueField })
	return choice == Edited && len(row.Changes) > 0 || choice == Moved && isMoved && row.content.due > m.now
}

// mayBePruned reports whether a row of a list may have run before the history begins. Only the first import of a list can
// ask for such rows, as overdue ones.
func (m *matcher) mayBePruned(row *Row) bool {
	isFirstImport := len(m.versions) == 0 && m.in.Overdue
	return row.Identity != "" && row.content.due != 0 && row.content.due < m.historySince && !isFirstImport
}

// replacesWholly reports whether the row asks for again = replace or follow as the API has it, which keeps nothing of the old item.
func (r *Row) replacesWholly() bool {
	return r.Identity == "" && r.content.Again.Replaces()
}

func (m *matcher) noteDoubts(choices Choices) {
	if choices.CancelMissing && m.in.List == "" {
		m.note("without a list, Belfry finds only the missing items that were imported together with these rows: name the list to find all")
	}

	known := 0
	unlike := 0
	for _, row := range m.rows {
		if row.Identity == "" || row.Stored == nil {
			continue
		}

		known++
		if len(row.Changes) > 1 && traitsOfRow(&row).compare(traitsOfItem(row.Stored), m.shared()).equal == 0 {
			unlike++
		}
	}

	if 2*unlike > known {
		m.note("%d of the rows have nothing in common with their items in the list %q: if this is another sheet, give it another list's name", unlike, m.in.List)
	}
}

// mayCancelMissing is false if a refused row has no item, and no identity that would show it to be new.
func (m *matcher) mayCancelMissing() bool {
	n := slices.IndexFunc(m.rows, func(row Row) bool { return !row.isReadable() && row.Stored == nil && row.Identity == "" })
	if n >= 0 {
		m.note("items that the sheet no longer has stay, since one may be that of the refused %s %d: correct that row, or leave it out", cmp.Or(m.in.Unit, "line"), m.rows[n].Line)
	}
	return n < 0
}
