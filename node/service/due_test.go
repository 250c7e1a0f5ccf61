package service

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// A list by due time has the open items first, those that are due soonest at the top. Then come the ended items, the
// latest first. Its pages have each item once.
func TestItemsAreListedByDueTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "user.create", "", `{"id":"ada","name":"Ada"}`)
		for _, hour := range []int{5, 2, 9, 3, 7, 4} {
			user := "admin"
			if hour%2 == 0 {
				user = "ada"
			}
			id := c.must("a", "item.create", "", fmt.Sprintf(`{"name":"at %d","run_date_time":"2000-01-01T0%d:00:00Z","function":"hello","running_user":%q}`, hour, hour, user))
			if hour > 4 {
				c.must("a", "item.cancel", "", fmt.Sprintf(`{"id":%q}`, id))
			}
		}
		list := func(filter string) string {
			t.Helper()
			var names []string
			for cursor := ""; ; {
				answer, refusal := c.ask("a", "item.list", "", fmt.Sprintf(`{"order":"due","limit":2,"cursor":%q%s}`, cursor, filter))
				var page api.Page[api.Item]
				if err := json.Unmarshal(answer, &page); refusal != nil || err != nil {
					t.Fatalf("%s: %v, %v", answer, refusal, err)
				}
				for _, i := range page.Records {
					names = append(names, strings.TrimPrefix(i.Name, "at "))
				}
				if cursor = page.Next; cursor == "" {
					return strings.Join(names, " ")
				}
			}
		}
		for filter, want := range map[string]string{
			``: "2 3 4 9 7 5", `,"status":"Queued"`: "2 3 4", `,"running_user":"Ada"`: "2 4", `,"running_user":{"id":"admin"}`: "3 9 7 5",
		} {
			if got := list(filter); got != want {
				t.Errorf("item.list by due time with %q lists %s, want %s", filter, got, want)
			}
		}
		for _, refused := range []string{`{"order":"name"}`, `{"running_user":"eve"}`} {
			_, err := c.ask("a", "item.list", "", refused)
			if field := strings.Split(refused, `"`)[1]; err == nil || api.FieldOf(err) != field || !slices.Contains([]api.Code{api.Invalid, api.NotFound}, api.AsError(err).Code) {
				t.Errorf("item.list %s: error %v, want one in the field %s", refused, err, field)
			}
		}
	})
}
