package service

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestWhereSelectsByTheData(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		names := map[string]string{}
		for name, data := range map[string]string{
			"number": `{"id":5,"email":"ann@example.com"}`, "text": `{"id":"5","email":"bob@example.com"}`, "float": `{"id":5.0}`, "longer": `{"id":"5.0","ids":5}`,
			"nested": `{"a":{"x":[1]},"customer":{"id":5,"vip":true,"note":null}}`, "dotted": `{"customer.id":5}`, "list": `{"tags":["a","b"],"lines":[{"sku":1},{"sku":2}]}`,
			"long": `{"id":9007199254740993}`, "escaped": `{"to":"Zo\u00eb"}`, "empty": `{}`,
		} {
			names[c.must("a", "item.create", "", fmt.Sprintf(`{"name":%q,"data":%s,%s}`, name, data, inAnHour))] = name
			names[c.must("a", "function.run", "", fmt.Sprintf(`{"id":"hello","data":%s}`, data))] = name
		}
		for where, want := range map[string]string{
			`{"email":"ann@example.com"}`: "number", `{"email":"ann"}`: "", `{"email":"ANN@example.com"}`: "",
			`{"id":5}`: "float number text", `{"id":"5"}`: "float number text", `{"id":5,"email":"bob@example.com"}`: "text",
			`{"customer.id":5}`: "dotted nested", `{"customer":5}`: "", `{"customer.vip":true}`: "nested", `{"customer.note":null}`: "nested",
			`{"tags":"b"}`: "list", `{"lines.sku":2}`: "list", `{"to":"Zoë"}`: "escaped",
			`{"id":9007199254740993}`: "long", `{"id":9007199254740992}`: "", `{"id":"005"}`: "",
		} {
			for _, entity := range []string{"item", "run"} {
				var got []string
				for _, id := range c.pagesOf(entity+".list", `"limit":1,"where":`+where, nil) {
					got = append(got, names[id])
				}
				if slices.Sort(got); strings.Join(got, " ") != want {
					t.Errorf("%s.list where %s: got %q, want %q", entity, where, got, want)
				}
				if answer, err := c.ask("a", entity+".count", "", `{"where":`+where+`}`); err != nil || string(answer) != fmt.Sprintf(`{"count":%d,"searched":10}`, len(got)) {
					t.Errorf("%s.count where %s: got %s, %v, want %d of 10", entity, where, answer, err, len(got))
				}
			}
		}
	})
}

// A role that may not see the data could guess it. A change of many records must not ignore the filter.
func TestWhereIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"vic"}`)
		c.must("a", "user.set_role", "", `{"id":"vic","role":"viewer"}`)
		for _, verb := range []string{"item.list", "item.count", "run.list", "run.count"} {
			if _, err := c.askAs("vic", "a", verb, `{"where":{"id":5}}`); !api.Is(err, api.Forbidden) {
				t.Errorf("%s as a viewer: got %v, want %s", verb, err, api.Forbidden)
			}
			for _, where := range []string{`"id=5"`, `{"":5}`, `{"customer":{"id":5}}`, `{"a":1,"b":1,"c":1,"d":1,"e":1,"f":1,"g":1,"h":1,"i":1,"j":1,"k":1}`} {
				if _, err := c.ask("a", verb, "", `{"where":`+where+`}`); !api.Is(err, api.Invalid) || api.FieldOf(err) != "where" {
					t.Errorf("%s where %s: got %v, want %s", verb, where, err, api.Invalid)
				}
			}
		}
		for _, verb := range []string{"item.cancel_many", "item.update_many", "run.cancel_many", "run.retry_many"} {
			if _, err := c.ask("a", verb, "", `{"name":"x","where":{"id":5}}`); !api.Is(err, api.Invalid) || api.FieldOf(err) != "where" {
				t.Errorf("%s: got %v, want %s", verb, err, api.Invalid)
			}
		}
	})
}

// One request searches only some records, and says where to go on. Together the requests find each match once.
func TestWhereSearchesInParts(t *testing.T) {
	setting.Long(t)
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.createFunction()
		c.must("a", "function.create", "", `{"name":"rare","code":"pass"}`)
		all := c.createModelItems(api.WhereRecordsMax + 10)
		slices.SortFunc(all, func(a, b *modelItem) int { return strings.Compare(b.id, a.id) })
		for _, item := range all[api.WhereRecordsMax-1:][:2] { // the last of the first part, and the first of the second
			where := fmt.Sprintf(`"where":{"n":%d}`, item.n)
			var searched []int
			got := c.pagesOf("item.list", where, func(page api.Page[api.Meta]) { searched = append(searched, page.Searched) })
			if !slices.Equal(got, []string{item.id}) || !slices.Equal(searched, []int{api.WhereRecordsMax}) {
				t.Errorf("%s: got %v after pages that searched %v, want %s after one full search", where, got, searched, item.id)
			}
		}

		for _, order := range []string{"", api.OrderDue} {
			filter := fmt.Sprintf(`"name":"1999","order":%q`, order)
			parts := 1
			got := c.pagesOf("item.list", filter+`,"partial":true`, func(api.Page[api.Meta]) { parts++ })
			if want := c.pagesOf("item.list", filter, nil); !slices.Equal(got, want) || parts != 2 {
				t.Errorf("%s: a partial list has %v in %d parts, want %v in 2", filter, got, parts, want)
			}
		}

		var whole api.Counted
		for parts := 1; parts == 1 || whole.Next != ""; parts++ {
			answer, refusal := c.ask("a", "item.count", "", fmt.Sprintf(`{"where":{"n":%d},"cursor":%q}`, all[len(all)-1].n, whole.Next))
			var part api.Counted
			if err := json.Unmarshal(answer, &part); err != nil || refusal != nil || part.Searched > api.WhereRecordsMax || parts > 2 {
				t.Fatalf("part %d of the count: %s, %v", parts, answer, refusal)
			}
			whole = api.Counted{Count: whole.Count + part.Count, Searched: whole.Searched + part.Searched, Next: part.Next}
		}
		if want := (api.Counted{Count: 1, Searched: len(all)}); whole != want {
			t.Errorf("the parts of the count add up to %+v, want %+v", whole, want)
		}
	})
}
