package query

import (
	"cmp"
	"context"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/record"
	"github.com/belfryhq/belfry/projection"
)

// readAheadMax bounds the data and results, in bytes, of the jobs that wait to be written into a page.
const readAheadMax = 4 * api.PageBytesMax

// ListItems answers item.list.
func (rd *Reader) ListItems(ctx context.Context, by Caller, in api.ItemList) (Page, error) {
	return rd.listItems(ctx, by, in, nil)
}

func (rd *Reader) listItems(ctx context.Context, by Caller, in api.ItemList, text *textSearch) (Page, error) {
	partialName := ""
	if in.Partial { // the search tests the name, since it can stop at any job
		partialName = in.Name
		in.Name = ""
	}

	s, err := rd.selectListedItems(ctx, by, in)
	if err != nil {
		return Page{}, err
	}
	l, err := rd.newJobList(ctx, by, in.List, in.Where, text)
	if err == nil && partialName != "" {
		l.search.named, err = rd.nameTest(ctx, by, partialName)
	}
	if err != nil {
		return Page{}, err
	}
	if in.Order != "" && in.Order != api.OrderDue {
		return Page{}, api.Errorf(api.Invalid, "order", "%q is not an order: use %q, or leave it out for the newest first", in.Order, api.OrderDue)
	}
	l.show = func(found hit, st *projection.State) record.Record {
		item := record.Item(found.job, st)
		item.About = record.Summary(item.Data)
		item.DataFrom = found.job.Live.DataFrom
		item.Batch = batchOfItem(found.job)
		item.Match = found.match
		item.LatestRerun = latestRerun(st, found.job)
		if in.Brief {
			abridgeItem(item)
		}
		return item
	}
	if in.Order == "" {
		return l.read(ctx, s, func(v *snapshot) ordered { return v.newestFirst(s, l.page.last.Cursor) })
	}
	last := &l.page.last
	early, complete := last.began == 0 && last.ID != "", true
	answer, err := l.read(ctx, s, func(v *snapshot) ordered {
		last.began = cmp.Or(last.began, v.Seq())
		d := dueOrder{v: v, after: *last}
		kept := max(last.began+1, v.begins.Seq) - 1 // earlier moves have ended with history, and so may their items
		d.moved, complete = v.MovedSince(kept, movesMax)
		complete = complete && kept == last.began
		return d.of(s)
	})
	if early || !complete {
		answer.Incomplete = incompleteOrder
	}
	return answer, err
}

// ListRuns answers run.list.
func (rd *Reader) ListRuns(ctx context.Context, by Caller, in api.RunList) (Page, error) {
	return rd.listRuns(ctx, by, in, nil)
}

func (rd *Reader) listRuns(ctx context.Context, by Caller, in api.RunList, text *textSearch) (Page, error) {
	f, err := rd.selectRuns(ctx, by, in)
	if err != nil {
		return Page{}, err
	}
	l, err := rd.newJobList(ctx, by, in.List, in.Where, text)
	if err != nil {
		return Page{}, err
	}
	if in.Order != "" && in.Order != api.OrderOldest {
		return Page{}, api.Errorf(api.Invalid, "order", "%.50q is not an order: use %q, or leave it out for the newest first", in.Order, api.OrderOldest)
	}
	l.withCalled = in.TopLevel
	l.show = func(found hit, st *projection.State) record.Record {
		run := record.Run(found.job, st)
		run.About = record.Summary(run.Data)
		run.DataFrom = found.job.Live.DataFrom
		run.Match = found.match
		run.LatestRerun = latestRerunOrCall(st, found.job, found.repeatedCall)
		if found.job.RunSince() == 0 { // run.get would not find the id of its future run
			run.ID = found.job.ID
			run.CreatedDate = found.job.Created
		}
		if !in.Data {
			run.Data = nil
		}
		if in.Brief {
			abridgeRun(run)
		}
		return run
	}
	return l.read(ctx, f.all, func(v *snapshot) ordered { return v.inOrder(f.in(v), l.page.last.Cursor, in.Order != "") })
}

// countCalled adds to the record of a run how many runs it has called.
func (v *snapshot) countCalled(run *api.Run) {
	if run.HasSteps {
		for e := range v.all(selection{runs: true}.calledBy(run.ID)) {
			if run.Called.Runs++; e.Status == projection.Failed {
				run.Called.Failed++
			}
		}
	}
}

// CountItems answers item.count.
func (rd *Reader) CountItems(ctx context.Context, by Caller, in api.ItemList) (api.Counted, error) {
	s, err := rd.selectListedItems(ctx, by, in)
	if err != nil {
		return api.Counted{}, err
	}
	return rd.countJobs(ctx, by, in.Cursor, in.Where, func(*snapshot) selection { return s })
}

// CountRuns answers run.count.
func (rd *Reader) CountRuns(ctx context.Context, by Caller, in api.RunList) (api.Counted, error) {
	f, err := rd.selectRuns(ctx, by, in)
	if err != nil {
		return api.Counted{}, err
	}
	return rd.countJobs(ctx, by, in.Cursor, in.Where, func(v *snapshot) selection { return f.in(v) })
}

func (rd *Reader) countJobs(ctx context.Context, by Caller, from string, where *api.Where, of func(*snapshot) selection) (answer api.Counted, _ error) {
	search, err := rd.newSearch(ctx, by, where)
	if err != nil {
		return answer, err
	}
	if len(search.where) == 0 {
		err = rd.query(ctx, by, func(v *snapshot) {
			s := of(v)
			answer.Count, answer.HistorySince = v.count(s), v.historySince(s)
		})
		return answer, err
	}
	after, err := parseCursor(from)
	if err != nil {
		return answer, err
	}
	err = rd.query(ctx, by, func(v *snapshot) {
		s := of(v)
		answer.HistorySince = v.historySince(s)
		for range search.hits(ctx, v, v.newestFirst(s, after.Cursor)) {
			answer.Count++
		}
	})
	if answer.Searched = search.searched; search.stopped {
		answer.Next = cursor{Cursor: search.last}.String()
	}
	return answer, err
}

// jobList makes a page of items or runs.
type jobList struct {
	reader     *Reader
	by         Caller
	page       *page
	search     *search
	show       func(hit, *projection.State) record.Record
	withCalled bool // count the runs that each run has called

	// The jobs that are read and not written yet.
	hits  []hit
	bytes int
}

func (rd *Reader) newJobList(ctx context.Context, by Caller, in api.List, where *api.Where, text *textSearch) (l *jobList, err error) {
	l = &jobList{reader: rd, by: by}
	if l.page, err = newPage(in); err != nil {
		return nil, err
	}
	l.search, err = rd.newSearch(ctx, by, where)
	if err != nil {
		return nil, err
	}

	l.search.text = text
	l.search.isFirst = in.Cursor == ""
	return l, nil
}

// read makes the page from a snapshot.
func (l *jobList) read(ctx context.Context, s selection, of func(*snapshot) ordered) (Page, error) {
	var unwritten error
	var since eventlog.Time
	err := l.reader.query(ctx, l.by, func(v *snapshot) { unwritten, since = l.fill(ctx, v, of(v)), v.historySince(s) })
	answer := l.page.answer()
	answer.Searched, answer.HistorySince = l.search.searched, since
	if l.search.text != nil {
		answer.Incomplete = l.search.text.incomplete
	}
	return answer, cmp.Or(err, unwritten)
}

// fill reads jobs until the page is full, or the search has reached its bound.
func (l *jobList) fill(ctx context.Context, v *snapshot, of ordered) error {
	p, beyond := l.page, false
	for found := range l.search.hits(ctx, v, of) {
		beyond = len(p.records)+len(l.hits) == p.limit
		if beyond {
			break
		}
		l.hits = append(l.hits, found)
		l.bytes += found.job.Size()
		if l.bytes > readAheadMax {
			if err := l.write(ctx, v); err != nil || p.more {
				return err
			}
		}
	}
	err := l.write(ctx, v)
	if l.search.stopped && !p.more {
		p.last.Cursor = l.search.last
	}
	p.more = p.more || beyond || l.search.stopped
	return err
}

// write adds the jobs that are read to the page.
func (l *jobList) write(ctx context.Context, v *snapshot) error {
	for n, found := range l.hits { // this may read many calls, so it does not hold the state's lock
		l.hits[n].repeatedCall = repeatedCall(v.works().Runs, found.job)
	}

	records := make([]record.Record, len(l.hits))
	err := l.reader.Read(ctx, l.by, func(st *projection.State) {
		now := l.reader.present(st)
		for n, found := range l.hits {
			records[n] = now.complete(l.show(found, st))
		}
	})
	for n := 0; err == nil && n < len(records); n++ {
		if l.withCalled {
			v.countCalled(records[n].(*api.Run))
		}
		err = l.page.add(records[n], l.hits[n].at)
	}
	l.hits = nil
	l.bytes = 0
	return err
}
