package service

import (
	"cmp"
	"context"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/query"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/setting"
)

// modelItem is what a test knows of an item. Its name is its number.
type modelItem struct {
	n, minute int // it is due so many minutes after 01:00
	id        string
	function  string
	canceled  bool
}

// createModelItems creates items with the key lead/N and the data {"n": N}. Two thirds of them share one due time.
func (c *testCluster) createModelItems(count int) (all []*modelItem) {
	c.t.Helper()
	for len(all) < count {
		var bodies []string
		part := len(all)
		for n := part; n < min(part+api.ManyMax, count); n++ {
			item := &modelItem{n: n, minute: 30, id: fmt.Sprintf("sci_%026d", n*7919%100_003), function: "hello"}
			if n%3 == 0 {
				item.minute = n % 601
			}
			if n%500 == 0 {
				item.function = "rare"
			}
			all = append(all, item)
			bodies = append(bodies, fmt.Sprintf(`{"id":%q,"name":"%d","key":"lead/%[2]d","data":{"n":%[2]d},"function":%q,"run_date_time":%q}`, item.id, n, item.function, minuteAt(item.minute)))
		}
		c.must("a", "item.create_many", "", `{"items":[`+strings.Join(bodies, ",")+`]}`)
	}
	return all
}

func minuteAt(minute int) string {
	return fmt.Sprintf("2000-01-01T%02d:%02d:00Z", 1+minute/60, minute%60)
}

// pagesOf reads all pages of a list, and returns the ids. It calls between after each page but the last.
func (c *testCluster) pagesOf(verb, fields string, between func(api.Page[api.Meta])) (ids []string) {
	c.t.Helper()
	for cursor := ""; ; {
		answer, refusal := c.ask("a", verb, "", fmt.Sprintf(`{"cursor":%q,%s}`, cursor, fields))
		var page api.Page[api.Meta]
		if err := json.Unmarshal(answer, &page); refusal != nil || err != nil || page.Incomplete != "" || page.Next != "" && page.Next == cursor {
			c.t.Fatalf("%s %s: %v, %v, %s, next %q", verb, fields, refusal, err, page.Incomplete, page.Next)
		}
		for _, r := range page.Records {
			ids = append(ids, r.ID)
		}
		if cursor = page.Next; cursor == "" {
			return ids
		}
		if between != nil {
			between(page)
		}
	}
}

// idsByDue returns the ids of some items in the order of due times.
func idsByDue(all []*modelItem, fits func(*modelItem) bool) (ids []string) {
	place := func(i *modelItem) int {
		if i.canceled {
			return 10_000 - i.minute
		}
		return i.minute
	}
	for _, i := range slices.SortedFunc(slices.Values(all), func(a, b *modelItem) int { return cmp.Or(place(a)-place(b), cmp.Compare(a.id, b.id)) }) {
		if fits(i) {
			ids = append(ids, i.id)
		}
	}
	return ids
}

// A list sorts few items, and scans an index for many. Both ways have the same order, and agree with the count.
func TestLargeListsAgreeWithAModel(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "function.create", "", `{"name":"rare","code":"pass"}`)
		all := c.createModelItems(12_000)
		for _, prefix := range []string{"1", "2", "3", "4"} {
			c.must("a", "item.cancel_many", "", `{"key":"lead/`+prefix+`*"}`)
			for _, i := range all {
				i.canceled = i.canceled || strings.HasPrefix(fmt.Sprint(i.n), prefix)
			}
		}
		for filter, fits := range map[string]func(*modelItem) bool{
			`"name":"77"`:                           func(i *modelItem) bool { return strings.Contains(fmt.Sprint(i.n), "77") },
			`"function":"rare"`:                     func(i *modelItem) bool { return i.function == "rare" },
			`"function":"rare","status":"Canceled"`: func(i *modelItem) bool { return i.function == "rare" && i.canceled },
			`"key":"lead/12*"`:                      func(i *modelItem) bool { return strings.HasPrefix(fmt.Sprint(i.n), "12") },
			`"key":"lead/1"`:                        func(i *modelItem) bool { return i.n == 1 },
			`"key":"lead/*","name":"99"`:            func(i *modelItem) bool { return strings.Contains(fmt.Sprint(i.n), "99") },
			`"due_after":"` + minuteAt(31) + `","due_before":"` + minuteAt(50) + `"`: func(i *modelItem) bool { return i.minute >= 31 && i.minute < 50 },
			`"due_before":"` + minuteAt(300) + `","name":"55"`:                       func(i *modelItem) bool { return i.minute < 300 && strings.Contains(fmt.Sprint(i.n), "55") },
		} {
			want := idsByDue(all, fits)
			if got := c.pagesOf("item.list", `"order":"due","limit":37,`+filter, nil); !slices.Equal(got, want) {
				t.Errorf("%s by due time: got %d items, want %d, or the order differs", filter, len(got), len(want))
			}
			slices.Sort(want) // all were created in one millisecond
			slices.Reverse(want)
			if got := c.pagesOf("item.list", `"limit":37,`+filter, nil); !slices.Equal(got, want) {
				t.Errorf("%s: got %d items, want %d, or the order differs", filter, len(got), len(want))
			}
			if got, err := c.ask("a", "item.count", "", "{"+filter+"}"); err != nil || string(got) != fmt.Sprintf(`{"count":%d}`, len(want)) {
				t.Errorf("%s: the count is %s, %v, want %d", filter, got, err, len(want))
			}
		}

		c.checkTimelineOf(all)
		c.checkThatAScanEnds()

		// Between the pages, items move in both directions across the cursor, and end. They keep their places.
		listed := func(i *modelItem) bool { return strings.Contains(fmt.Sprint(i.n), "77") }
		open := slices.DeleteFunc(slices.Clone(all), func(i *modelItem) bool { return i.canceled || !listed(i) })
		got := c.pagesOf("item.list", `"order":"due","limit":20,"name":"77"`, func(api.Page[api.Meta]) {
			c.must("a", "item.update", "", fmt.Sprintf(`{"id":%q,"run_date_time":%q}`, open[0].id, minuteAt(0)))
			c.must("a", "item.update", "", fmt.Sprintf(`{"id":%q,"run_date_time":%q}`, open[1].id, minuteAt(700)))
			c.must("a", "item.cancel", "", fmt.Sprintf(`{"id":%q}`, open[1].id))
			c.must("a", "item.cancel", "", fmt.Sprintf(`{"id":%q}`, open[2].id))
			open = open[3:]
		})
		if want := idsByDue(all, listed); !slices.Equal(got, want) {
			t.Errorf("while items move and end: got %d items, want %d, or the order differs", len(got), len(want))
		}
		c.checkTimelineBehindMoreItems()
	})
}

// checkTimelineOf compares the timeline with the queued items. Both rows begin at the first of them, also if that is later.
func (c *testCluster) checkTimelineOf(all []*modelItem) {
	c.t.Helper()
	for _, until := range []int{0, 300} {
		due, next := 0, map[string]int{"hello": 1000, "rare": 1000}
		for _, i := range all {
			if i.canceled {
				continue
			}
			if next[i.function] = min(next[i.function], i.minute); i.minute < until {
				due++
			}
		}
		answer, refusal := c.ask("a", "run.timeline", "", fmt.Sprintf(`{"until":%q}`, minuteAt(until)))
		var view api.TimelineView
		if err := json.Unmarshal(answer, &view); err != nil || refusal != nil || view.DueItems != due || view.Due != due || len(view.Rows) != 2 {
			c.t.Fatalf("the timeline until minute %d has %d due items in %d rows, %v, want %d in 2", until, view.DueItems, len(view.Rows), refusal, due)
		}
		for _, row := range view.Rows {
			if got, want := row.Next.Std().UTC().Format(time.RFC3339), minuteAt(next[row.Function.Name]); got != want {
				c.t.Errorf("%s starts next at %s, want %s", row.Function.Name, got, want)
			}
		}
	}
}

// checkTimelineBehindMoreItems adds a large function whose items all follow those of a larger one. The scan by due time
// ends before them, and the row must still begin at the first.
func (c *testCluster) checkTimelineBehindMoreItems() {
	c.t.Helper()
	c.must("a", "function.create", "", `{"name":"late","code":"pass"}`)
	for _, minute := range []int{902, 900, 901, 903, 904, 905} {
		item := fmt.Sprintf(`{"name":"late","function":"late","run_date_time":%q}`, minuteAt(minute))
		c.must("a", "item.create_many", "", `{"items":[`+strings.Repeat(item+",", 849)+item+`]}`)
	}
	answer, refusal := c.ask("a", "run.timeline", "", fmt.Sprintf(`{"function":"late","until":%q}`, minuteAt(0)))
	var view api.TimelineView
	if err := json.Unmarshal(answer, &view); err != nil || refusal != nil || len(view.Rows) != 1 || view.Rows[0].Next.Std().UTC().Format(time.RFC3339) != minuteAt(900) {
		c.t.Errorf("the timeline is %s, %v, want one row that starts at %s", answer, refusal, minuteAt(900))
	}
}

// checkThatAScanEnds ends a request during a long scan. The caller must not get a part as the whole answer.
func (c *testCluster) checkThatAScanEnds() {
	c.t.Helper()
	ctx, cancel := context.WithCancel(c.t.Context())
	defer cancel()
	found, err := c.leader.changer.reader.EachQueued(ctx, query.Caller{User: api.Admin, Verb: "item.list"}, api.ItemFilter{}, false, func(*projection.Job, func() string) bool {
		cancel()
		return true
	})
	if !api.Is(err, api.Unavailable) {
		c.t.Errorf("a scan that outlasts its request finds %d items, %v, want %s", found.Count, err, api.Unavailable)
	}
}
