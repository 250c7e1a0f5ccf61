package reconcile

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/rowid"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/node/web/sheet"
	"github.com/belfryhq/belfry/projection"
)

// matcher finds the item that stands for each row. An item stands for at most one.
type matcher struct {
	client *client.Client
	now    eventlog.Time
	in     sheet.Import
	file   *sheet.File
	rows   []Row
	notes  []string

	cancelsMissing bool

	items map[string]*api.Item // all that were read, by id
	taken map[*api.Item]bool

	// versions has the items of the list by their row, the latest last.
	versions     map[string][]*api.Item
	skipped      map[*api.Item]bool // of the rows that the import leaves out
	historySince eventlog.Time

	// batches are the requests that have stored rows of this sheet under the ids of their content.
	batches map[string]bool
	similar map[*Row]*api.Item
	shared  func() traits // settings, computed once
}

func newMatcher(c *client.Client, now eventlog.Time, in sheet.Import, f *sheet.File) *matcher {
	m := &matcher{
		client: c, now: now, in: in, file: f, rows: parseRows(f),
		items: map[string]*api.Item{}, taken: map[*api.Item]bool{}, versions: map[string][]*api.Item{},
		skipped: map[*api.Item]bool{}, batches: map[string]bool{}, similar: map[*Row]*api.Item{},
	}

	m.shared = sync.OnceValue(m.settings)

	replacedKeys := map[string]bool{}
	for n := range slices.Backward(m.rows) {
		row := &m.rows[n]

		switch key := row.content.Key; {
		case key == "", row.Refusal != nil:
		case replacedKeys[key]:
			row.State = Superseded
		default:
			replacedKeys[key] = row.content.Again.Replaces()
		}
	}
	return m
}

// parseRows parses the items on two processors, since a person waits for the preview.
func parseRows(f *sheet.File) []Row {
	rows := make([]Row, len(f.Rows))
	parse := func(from, to int) {
		for n := from; n < to; n++ {
			rows[n] = Row{Row: f.Rows[n], content: contentOf(f.Rows[n].Item)}
		}
	}

	var halves sync.WaitGroup
	halves.Go(func() { parse(0, len(rows)/2) })
	parse(len(rows)/2, len(rows))
	halves.Wait()
	return rows
}

// findItems tries the surest way first.
func (m *matcher) findItems(ctx context.Context) error {
	if err := m.findInList(ctx); err != nil {
		return err
	}
	if err := m.findByID(ctx); err != nil {
		return err
	}

	if m.in.Salt != "" { // the user wants the same content once more
		return nil
	}
	return m.findByContent(ctx)
}

func (m *matcher) note(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(m.notes, note) {
		m.notes = append(m.notes, note)
	}
}

// keep returns the one record that the matcher has of an item.
func (m *matcher) keep(item *api.Item) *api.Item {
	if m.items[item.ID] == nil {
		m.items[item.ID] = item
	}
	return m.items[item.ID]
}

func (m *matcher) take(row *Row, item *api.Item) {
	row.Stored = item
	m.taken[item] = true
}

func (m *matcher) findInList(ctx context.Context) error {
	if m.in.List == "" {
		return nil
	}

	list, err := readItems(ctx, m.client, api.ItemList{ItemFilter: api.ItemFilter{ListName: m.in.List}}, math.MaxInt)
	if err != nil {
		return err
	}
	m.historySince = list.HistorySince

	slices.SortFunc(list.Records, func(a, b *api.Item) int { return cmp.Compare(a.ID, b.ID) })
	for _, item := range list.Records {
		row, _ := rowid.Split(item.ID)
		m.versions[row] = append(m.versions[row], m.keep(item))
	}

	for _, row := range m.file.SkippedRows {
		for _, item := range m.versions[row] {
			m.skipped[item] = true
		}
	}

	for n := range m.rows {
		row := &m.rows[n]
		versions := m.versions[row.Identity]

		for age, item := range slices.Backward(versions) {
			if row.Stored == nil && (hasBegun(item) || age == len(versions)-1 && !isWithdrawn(item)) {
				row.Stored = item
			}
			m.taken[item] = item == row.Stored || !isWaiting(item) // imports of two versions of a sheet at once leave a second one
		}
	}
	return nil
}

// findByID finds the items that have the id of a row's content, or the id that the row names. For a row that its list has,
// such an item tells of an import without the list, which may have left doubles.
func (m *matcher) findByID(ctx context.Context) error {
	var ids []string
	for _, row := range m.rows {
		if strings.HasPrefix(row.content.ID, eventlog.PrefixItem) {
			ids = append(ids, row.content.ID)
		}
		if row.FormerID != "" {
			ids = append(ids, row.FormerID)
		}
	}

	for part := range slices.Chunk(ids, api.ManyMax) {
		found, err := readByID(ctx, m.client, part)
		if err != nil {
			return err
		}

		for _, item := range found {
			m.keep(item)
		}
	}

	for n := range m.rows {
		row := &m.rows[n]
		item := cmp.Or(m.items[row.content.ID], m.items[row.FormerID])

		switch {
		case item == nil, m.taken[item], row.State == Superseded:
		case !row.DerivedID: // Belfry compares it, and refuses other content
			m.taken[item] = true
			if len(differences(item, row.content, m.file.Sets)) == 0 {
				row.Stored = item
			}
		default:
			m.batches[item.Batch] = true
			if row.Stored == nil && !isWithdrawn(item) {
				m.take(row, item)
				row.isSame = true
			}
		}
	}

	delete(m.batches, "")
	return nil
}

// changesOf compares a row with its item.
func (m *matcher) changesOf(row *Row) []Change {
	if !row.isSame {
		return differences(row.Stored, row.content, func(field string) bool { return m.file.Sets(field) || row.replacesWholly() })
	}

	// The id is that of the cells, which may be read with other types now. Only a list overrules what a person has edited.
	changes := differences(row.Stored, row.content, func(string) bool { return false })
	isEdited := row.Stored.Revision > 1 && m.in.List == ""

	return slices.DeleteFunc(changes, func(c Change) bool { return c.IsHidden || isEdited || !isWaiting(row.Stored) })
}

// joinsList reports whether the item of a row is outside of its list. A new item must replace it, or else the next
// correction of the row would not find it.
func (m *matcher) joinsList(row *Row) bool {
	stored, _ := rowid.Split(row.Stored.ID)
	return row.Identity != "" && row.Identity != stored
}

// giveID gives the item of a row an id that no earlier item has, and that a repeated import would give it too.
func (m *matcher) giveID(row *Row) {
	id := row.content.ID

	switch versions := m.versions[row.Identity]; {
	case row.Identity != "" && len(versions) > 0:
		_, latest := rowid.Split(versions[len(versions)-1].ID)
		id = rowid.Join(row.Identity, latest+1, row.content.when())
	case row.Identity != "":
		id = rowid.Join(row.Identity, 0, row.content.when())
	case row.DerivedID:
		for m.items[id] != nil {
			id = sheet.NextID(id)
		}
	}

	if id != row.content.ID {
		row.Set("id", id)
	}
}

// inherit gives a row's new item what its old one has, and the sheet does not set.
func (m *matcher) inherit(row *Row) {
	old := row.Stored
	inherits := func(field string, value any, isSet bool) {
		if isSet && !m.file.Sets(field) && !row.Has(field) {
			row.Set(field, value)
		}
	}

	inherits("key", old.Key, old.Key != "" && row.replaces() != "" && projection.FamilyOf(old.Key) == old.Key)
	inherits("description", old.Description, old.Description != "")
	inherits("priority", old.Priority, old.Priority != 0)
	inherits("retry", old.Retry, old.Retry != nil)
	inherits("start_within", old.StartWithin, old.StartWithin != 0)

	if !slices.ContainsFunc(row.Changes, func(c Change) bool { return c.Field == "function" }) {
		if !row.content.hasOwnName() && !m.file.Sets("name") {
			row.Set("name", old.Name)
		}

		inherits("pool", old.Pool, old.Pool != "")
		inherits("timeout", old.Timeout, old.Timeout != 0)
	}

	mayBeEqual := !slices.ContainsFunc(row.Changes, func(c Change) bool { return !c.IsHidden })
	if mayBeEqual && row.content.due == 0 && row.replaces() != "" { // its delay must not begin again
		row.Set("after", nil)
		row.Set(dueField, old.RunDateTime)
	}

	// Only a maintainer may choose another user, so the preview shows this change.
	if !row.Has("running_user") && old.RunningUser.ID != m.in.User {
		row.Changes = append(row.Changes, Change{Field: "running_user", From: old.RunningUser.ID, To: m.in.User})
	}
}

// missing returns Plan.Missing, the soonest first.
func (m *matcher) missing() []*api.Item {
	items := slices.DeleteFunc(slices.Collect(maps.Values(m.items)), func(item *api.Item) bool {
		return m.taken[item] || !isWaiting(item) || !m.isInOwnList(item) && !m.batches[item.Batch]
	})

	slices.SortFunc(items, bySoonest)
	return items
}

func bySoonest(a, b *api.Item) int {
	return cmp.Or(cmp.Compare(a.RunDateTime, b.RunDateTime), cmp.Compare(a.ID, b.ID))
}

func (m *matcher) isInOwnList(item *api.Item) bool {
	row, _ := rowid.Split(item.ID)
	return row != "" && m.versions[row] != nil
}
