package family

import (
	"slices"

	"github.com/belfryhq/belfry/node/api"
)

// A response shows a part of the tree. Each member divides its room, in rows, among what it shows, so no depth of nesting
// makes the response grow. Room does not depend on the open pages, so a page moves no other row.
const (
	roomOfFamily = 200
	roomOfPage   = 300
	// entriesMax is how many lines below a member, or how many members of a line, need no folding.
	entriesMax = 12
	// failedMax is how many failed entries stay in view if the others are folded.
	failedMax = 8
	// samplesMax is how many other lines do.
	samplesMax = 3
	// rowsMax keeps a response within the size of a message.
	rowsMax = 1000
)

// folder writes the rows of a tree.
type folder struct {
	*tree
	pages   map[string]int
	asked   *member // nil if it was not sent
	askedID string
	family  Family
}

// lines writes the lines below a member.
func (f *folder) lines(of *member, depth, room int) {
	var all []*line
	var polls []*member
	for _, l := range slices.Concat(of.lines, f.unsentCallbacks(of)) {
		if f.onlyPolls(l) {
			polls = append(polls, l.members...)
		} else {
			all = append(all, l)
		}
	}

	shown, folded := chooseLines(all, room)
	for _, l := range shown {
		f.line(l, depth, room/len(shown))
	}

	if len(folded) > 0 {
		f.foldLines(folded, of, depth)
	}
	if len(polls) > 0 {
		f.stretch(polls, api.LineageRow{ID: of.id + "/polls", Depth: depth, Relation: byPoll})
	}
}

// onlyPolls says that a line has polls, and nothing that counts or that the request names.
func (f *folder) onlyPolls(l *line) bool {
	return l.members[0].relation == byPoll && l.sum.counts == api.LineageCounts{} && !slices.Contains(l.members, f.asked)
}

// foldLines writes the folded lines below a member.
func (f *folder) foldLines(folded []*line, of *member, depth int) {
	var sum summary
	for _, l := range folded {
		sum.addFolded(l.work, l.sum)
	}

	from, to := f.fold(api.LineageRow{ID: of.id + "/below", Depth: depth, Size: len(folded)}, sum)
	for _, l := range folded[from:to] {
		f.line(l, depth, roomOfPage/(to-from))
	}
}

// chooseLines keeps the failed lines in view, then those that run, and always the one that the request names.
func chooseLines(all []*line, room int) (shown, folded []*line) {
	if len(all) <= min(entriesMax, room) {
		return all, nil
	}

	keeps := map[*line]bool{}
	keep := func(most int, isWanted func(*line) bool) {
		for _, l := range all {
			if len(keeps) < most && isWanted(l) {
				keeps[l] = true
			}
		}
	}

	keep(min(failedMax, room), func(l *line) bool { return l.sum.counts.Failed > 0 })
	keep(min(len(keeps)+samplesMax, room), func(l *line) bool { return l.sum.counts.Processing > 0 })
	keep(min(samplesMax, room), func(*line) bool { return true })
	keep(len(all), func(l *line) bool { return l.members[0].isPinned })

	for _, l := range all {
		if keeps[l] {
			shown = append(shown, l)
		} else {
			folded = append(folded, l)
		}
	}
	return shown, folded
}

// line writes the members of a line, and folds the stretches between those that matter.
func (f *folder) line(l *line, depth, room int) {
	members := f.withUnsent(l)
	keeps := f.chooseMembers(members, room)

	parents := 0
	for n, m := range members {
		if keeps[n] && len(m.lines) > 0 {
			parents++
		}
	}

	for n := 0; n < len(members); n++ {
		if keeps[n] {
			f.member(members[n], depth, n > 0, (room-1)/max(parents, 1))
			continue
		}

		size := slices.Index(keeps[n:], true)
		f.stretch(members[n:n+size], api.LineageRow{ID: members[n-1].id + "/after", Depth: depth, Follows: true})
		n += size - 1
	}
}

// chooseMembers keeps both ends of a line in view, and each member that matters with its neighbours.
func (f *folder) chooseMembers(members []*member, room int) []bool {
	last := len(members) - 1
	keeps := make([]bool, len(members))
	keeps[0] = true
	keeps[last] = true

	failed := 0
	for n, m := range members {
		isUrgent := m.sum.counts.Failed+m.sum.counts.Canceled+m.sum.open > 0 && failed < min(failedMax, room/3)
		if isUrgent {
			failed++
		}

		leadsToAsked := m.isPinned && !slices.ContainsFunc(m.next, func(next *member) bool { return next.isPinned })
		if isUrgent || leadsToAsked || len(members) <= min(entriesMax, room) {
			keeps[max(n-1, 0)] = true
			keeps[n] = true
			keeps[min(n+1, last)] = true
		}
	}

	for n := 1; n < last; n++ {
		keeps[n] = keeps[n] || keeps[n-1] && keeps[n+1] // a folded row would take its place
	}
	return keeps
}

// stretch writes a folded part of a line.
func (f *folder) stretch(members []*member, row api.LineageRow) {
	var sum summary
	for _, m := range members {
		sum.addFolded(m.work, m.sum)
	}

	row.Size = len(members)
	from, to := f.fold(row, sum)
	for _, m := range members[from:to] {
		f.member(m, row.Depth, true, roomOfPage/(to-from))
	}
}

// addFolded adds the work of a folded entry. It counts the other failures that the entry hides apart from that work.
func (s *summary) addFolded(work, all summary) {
	work.counts.FailedBelow = all.counts.Failed - work.counts.Failed
	s.add(work)
}

// fold writes a folded row, and returns which of its entries the request wants to see.
func (f *folder) fold(row api.LineageRow, sum summary) (from, to int) {
	row.Kind = kindFolded
	row.Pages = (row.Size + api.LineagePageSize - 1) / api.LineagePageSize
	row.Page = min(f.pages[row.ID], row.Pages) // it may have shrunk
	sum.describe(&row)

	if !f.write(row, nil) || row.Page == 0 {
		return 0, 0
	}

	from = (row.Page - 1) * api.LineagePageSize
	return from, min(from+api.LineagePageSize, row.Size)
}

func (f *folder) member(m *member, depth int, follows bool, room int) {
	row, job := f.rowOf(m)
	row.Depth = depth
	row.Follows = follows
	row.Asked = m == f.asked || f.asked == nil && m.id == f.askedID

	if f.write(row, job) {
		f.lines(m, depth+1, max(room, 0))
	}
}
