package reconcile

import (
	"cmp"
	"context"
	"slices"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/web/sheet"
)

// neighboursMax is how many items of a function an import reads, beyond two for each row. A busy function has millions.
const neighboursMax = 10_000

// findByContent looks among the recent and future items of each function for those that rows have under another id: after
// the function was renamed, for example, or the row was restored.
func (m *matcher) findByContent(ctx context.Context) error {
	var targets []api.RefInput
	rowsOf := map[api.RefInput][]*Row{}

	for n := range m.rows {
		row := &m.rows[n]
		target := row.content.target()

		isSettled := row.Identity != "" && row.Stored != nil && !row.isSame && len(m.batches) == 0
		if isSettled || !row.DerivedID || !row.isReadable() || row.State == Superseded || target.IDOrName == "" {
			continue
		}

		if rowsOf[target] == nil {
			targets = append(targets, target)
		}
		rowsOf[target] = append(rowsOf[target], row)
	}

	for _, target := range targets {
		neighbours, err := m.readNeighbours(ctx, target, rowsOf[target])
		if err != nil {
			return err
		}

		m.findByKey(rowsOf[target], neighbours)
		m.findTwins(rowsOf[target], neighbours)
		m.findSimilar(rowsOf[target], neighbours)
	}
	return nil
}

// readNeighbours returns the items that no row has yet: first the unfinished ones, and last the canceled ones.
func (m *matcher) readNeighbours(ctx context.Context, target api.RefInput, rows []*Row) ([]*api.Item, error) {
	since := eventlog.TimeOf(m.now.Std().Add(-2 * sheet.OverdueMax))
	for _, row := range rows {
		if row.needsItem() && row.content.due != 0 {
			since = min(since, row.content.due)
		}
	}

	filter := api.ItemList{ItemFilter: api.ItemFilter{Function: &target, DueAfter: since.String()}, Order: api.OrderDue}

	found, err := readItems(ctx, m.client, filter, neighboursMax+2*len(rows))
	switch {
	case api.Is(err, api.NotFound), api.Is(err, api.Invalid): // Belfry refuses these rows
		return nil, nil
	case err != nil:
		return nil, err
	case found.Next != "":
		m.note("%q has so many items that the new rows were compared with only %d of them", target.IDOrName, len(found.Records))
	}

	var neighbours []*api.Item
	for _, item := range found.Records {
		item = m.keep(item)
		if !m.taken[item] && !isWithdrawn(item) && item.Rule.ID == "" && item.ScheduledBy == "" {
			neighbours = append(neighbours, item)
		}
	}

	slices.SortFunc(neighbours, func(a, b *api.Item) int { return cmp.Or(cmp.Compare(rankOf(a), rankOf(b)), bySoonest(a, b)) })
	return neighbours, nil
}

// rankOf is lowest for the item that a row would double: an unfinished one, and then one that has run.
func rankOf(item *api.Item) int {
	switch {
	case item == nil, item.Status == api.Canceled:
		return 2
	case item.Status.Final():
		return 1
	}
	return 0
}

// needsItem is also true if the item is canceled, since another may have restored the row.
func (r *Row) needsItem() bool {
	return r.Stored == nil || r.Stored.Status == api.Canceled && !hasBegun(r.Stored)
}

// offer gives an item to a row, unless both that and the row's own are canceled.
func (m *matcher) offer(row *Row, item *api.Item) {
	if row.Stored == nil || item.Status != api.Canceled || hasBegun(item) {
		m.take(row, item)
		row.isSame = false
	}
}

// findByKey leaves it to Belfry to refuse a taken key, if the row asks for that. An ended item frees its key for new work,
// so it stands only for a row with its due time.
func (m *matcher) findByKey(rows []*Row, neighbours []*api.Item) {
	byKey := map[string][]*api.Item{}
	for _, item := range neighbours {
		if !m.isInOtherList(item) {
			byKey[item.Key] = append(byKey[item.Key], item)
		}
	}

	for _, row := range rows {
		again := row.content.Again
		replaces := again.Replaces() || again == "" && (!m.in.Exact || m.in.List != "")

		if !row.needsItem() || row.content.Key == "" || !replaces {
			continue
		}

		for _, item := range byKey[row.content.Key] {
			hasRun := hasBegun(item) && item.RunDateTime == row.content.due
			if !m.taken[item] && (isWaiting(item) || hasRun) {
				m.offer(row, item)
				break
			}
		}
	}
}

// findTwins finds the imported items that equal their rows. A row may have gained a key.
func (m *matcher) findTwins(rows []*Row, neighbours []*api.Item) {
	twins := map[string][]*api.Item{}
	for _, item := range neighbours {
		if !m.taken[item] && !m.isInOtherList(item) && item.Batch != "" {
			content := fingerprint(item.RunDateTime, item.Data)
			twins[content] = append(twins[content], item)
		}
	}

	for _, row := range rows {
		if len(twins) == 0 || !row.needsItem() || row.content.due == 0 {
			continue
		}

		content := fingerprint(row.content.due, row.content.Data)
		candidates := twins[content]

		if n := slices.IndexFunc(candidates[:min(len(candidates), candidatesMax)], func(item *api.Item) bool { return m.isTwin(row, item) }); n >= 0 {
			m.offer(row, candidates[n])

			candidates[n] = candidates[0]
			twins[content] = candidates[1:]
		}
	}
}

// isInOtherList is false if the import names no list, since it may be the same sheet.
func (m *matcher) isInOtherList(item *api.Item) bool {
	return m.in.List != "" && isInAList(item) && !m.isInOwnList(item)
}

func (m *matcher) isTwin(row *Row, item *api.Item) bool {
	hasOtherUser := row.content.RunningUser.IDOrName == "" && item.RunningUser.ID != m.in.User && !m.isInOwnList(item)
	differs := func(c Change) bool { return c.Field != "key" || c.From != "" }

	return !hasOtherUser && !slices.ContainsFunc(differences(item, row.content, m.file.Sets), differs)
}
