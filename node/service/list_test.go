package service

import (
	"encoding/base64"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/memlog"
	"github.com/belfryhq/belfry/testing/setting"
)

// listPage returns a page of items. body has the fields of the request, without braces.
func (c *testCluster) listPage(node, body, cursor string) api.Page[api.Item] {
	c.t.Helper()
	answer, refusal := c.ask(node, "item.list", "", fmt.Sprintf(`{%s,"cursor":%q}`, body, cursor))
	var page api.Page[api.Item]
	if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
		c.t.Fatalf("item.list %s: %s, %v, %v", body, answer, refusal, err)
	}
	return page
}

// createAt creates items with the names PREFIX/0 to PREFIX/n-1, and returns their ids. Their due times are in another
// order than their creation.
func (c *testCluster) createAt(prefix string, n int) []string {
	c.t.Helper()
	var ids []string
	for first := 0; first < n; first += api.ManyMax {
		var items []string
		for k := first; k < min(n, first+api.ManyMax); k++ {
			due := time.Date(2001, 1, 1, 0, (k*7919)%n, 0, 0, time.UTC)
			items = append(items, fmt.Sprintf(`{"name":"%s/%d","function":"hello","run_date_time":%q}`, prefix, k, due.Format(time.RFC3339)))
		}
		answer, refusal := c.ask("a", "item.create_many", "", `{"items":[`+strings.Join(items, ",")+`]}`)
		var created struct{ Results []api.Item }
		if err := json.Unmarshal(answer, &created, json.MatchCaseInsensitiveNames(true)); refusal != nil || err != nil {
			c.t.Fatal(refusal, err)
		}
		for _, i := range created.Results {
			ids = append(ids, i.ID)
		}
	}
	return ids
}

// Items are counted and listed by a part of their name, however many have ended.
func TestEndedItemsAreFoundByNameAtAnySize(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		const ended = 7000
		c.createAt("spring", ended)
		c.cancelMany("a", "", `{"name":"spring/"}`, fmt.Sprintf(`{"matched":%d,"canceled":%d}`, ended, ended))
		c.createAt("autumn", 10)
		c.wantAnswer("a", "item.count", "", `{"name":"SPRING/"}`, fmt.Sprintf(`{"count":%d}`, ended))
		first := c.listPage("a", `"name":"spring/12"`, "") // 12, 120 to 129 and 1200 to 1299, which are among the oldest
		if rest := c.listPage("a", `"name":"spring/12"`, first.Next); len(first.Records) != 100 || len(rest.Records) != 11 || rest.Next != "" {
			t.Errorf("item.list by name has pages of %d and %d items, want 100 and 11", len(first.Records), len(rest.Records))
		}
	})
}

// A list has each item once that matches all the time, in any order. Between its pages, and at different nodes, items
// move, end and come.
func TestAListHasEachItemOnceWhileItemsChange(t *testing.T) {
	setting.Long(t)
	for _, order := range []string{"", api.OrderDue} {
		for _, status := range []string{"", string(api.Queued), string(api.Canceled)} {
			t.Run(order+" "+status, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					c := newTestCluster(t, "a", "b")
					defer c.stop()
					c.createFunction()
					const all = 120
					ids := c.createAt("item", all)
					matches := map[string]bool{} // all the time
					for n, id := range ids {
						if n%3 == 0 {
							c.must("a", "item.cancel", "", `{"id":"`+id+`"}`)
						}
						matches[id] = status == "" || n%3 == map[string]int{string(api.Canceled): 0, string(api.Queued): 1}[status]
					}
					pages, seen := 0, map[string]int{}
					for cursor, more := "", true; more; more = cursor != "" {
						shortPause()
						page := c.listPage([]string{"a", "b"}[pages%2], fmt.Sprintf(`"limit":7,"order":%q,"status":%q`, order, status), cursor)
						for _, i := range page.Records {
							seen[i.ID]++
						}
						if page.Incomplete != "" {
							t.Errorf("page %d is incomplete: %s", pages, page.Incomplete)
						}
						cursor = page.Next
						for n := 1 + 3*pages%30; n < all; n += 30 { // some move to the beginning or to the end
							due := fmt.Sprintf("200%d-01-01T00:00:%02dZ", 1+n%2*8, pages)
							c.must("a", "item.update", "", fmt.Sprintf(`{"id":%q,"run_date_time":%q}`, ids[n], due))
						}
						if n := 2 + 3*pages; n < all { // one ends
							c.must("a", "item.cancel", "", `{"id":"`+ids[n]+`"}`)
						}
						c.createAt("new", 2)
						if pages++; pages > 100 {
							t.Fatal("the list does not end")
						}
					}
					for id, always := range matches {
						if always && seen[id] != 1 || seen[id] > 1 {
							t.Errorf("item %d is listed %d times, want once", slices.Index(ids, id), seen[id])
						}
					}
				})
			})
		}
	}
}

// A cursor of an early release does not say when its list began. The list goes on, and says that it may be incomplete.
func TestAListGoesOnFromACursorOfAnEarlyRelease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.createAt("item", 9)
		for _, order := range []string{"", api.OrderDue} {
			body := fmt.Sprintf(`"limit":3,"order":%q`, order)
			first := c.listPage("a", body, "")
			text, err := base64.RawURLEncoding.DecodeString(first.Next)
			if err != nil {
				t.Fatal(err)
			}
			old := base64.RawURLEncoding.EncodeToString([]byte(strings.Join(strings.Split(string(text), ".")[:2], ".")))
			want, got := c.listPage("a", body, first.Next), c.listPage("a", body, old)
			if len(got.Records) != 3 || got.Records[0].ID != want.Records[0].ID || (got.Incomplete != "") != (order == api.OrderDue) {
				t.Errorf("order %q: the page has %d items and is incomplete: %q", order, len(got.Records), got.Incomplete)
			}
			if next := c.listPage("a", body, got.Next); len(next.Records) != 3 || next.Incomplete != "" {
				t.Errorf("order %q: the page after it has %d items and is incomplete: %q, want 3 items of a complete list", order, len(next.Records), next.Incomplete)
			}
		}
	})
}

// A page of ended items needs about one read of the log for each item, in any order: items that were created together are
// read together, and no item waits for what others write.
func TestAPageOfEndedItemsNeedsFewReads(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		var reads atomic.Int64
		c := newTestCluster(t)
		defer c.stop()
		c.start("a", memlog.Faults{BeforeRead: func() error { reads.Add(1); return nil }})
		c.heartbeat()
		c.createFunction()
		for range 20 { // each of these commits has items of all times
			for _, id := range c.createAt("item", 30) {
				c.must("a", "item.cancel", "", `{"id":"`+id+`"}`)
			}
			shortPause()
		}
		for _, order := range []string{"", api.OrderDue} {
			before := reads.Load()
			page := c.listPage("a", fmt.Sprintf(`"status":"Canceled","limit":500,"order":%q`, order), "")
			if did := reads.Load() - before; len(page.Records) != 500 || did > 600 {
				t.Errorf("order %q: %d items need %d reads of the log, want 500 items and at most 600 reads", order, len(page.Records), did)
			}
		}
	})
}
