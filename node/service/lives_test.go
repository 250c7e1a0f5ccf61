package service

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// A deployment deletes a record and creates it again with the same id, twice, each time through another node. Each
// create can be repeated. The revisions go on, and audit.at tells each life.
func TestADeletedRecordComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b", "c")
		defer c.stop()
		c.createFunction()
		for entity, record := range map[string]struct{ id, fields string }{
			"function":   {"fun_0000000000000001", `"name":"deployed","code":"pass"`},
			"automation": {"aut_0000000000000001", `"name":"deployed","steps":[{"name":"one","function":"hello"}]`},
			"trigger":    {"sts_0000000000000001", `"name":"deployed","cron_schedule":"@yearly","function":"hello"`},
			"user":       {"ann", `"name":"deployed","restore":true`},
		} {
			create := fmt.Sprintf(`{"id":%q,%s}`, record.id, record.fields)
			get := fmt.Sprintf(`{"id":%q}`, record.id)
			var alive, dead []time.Time
			for life, node := range []string{"a", "b", "c"} {
				first, err := c.ask(node, entity+".create", "", create)
				if err != nil {
					t.Fatalf("%s, life %d: %v", entity, life+1, err)
				}
				again, err := c.ask("a", entity+".create", "", create)
				if err != nil || string(again) != string(first) {
					t.Errorf("%s, life %d: the same create again answers %s, %v, want %s", entity, life+1, again, err, first)
				}
				if got := revision(t, first); got != 2*life+1 {
					t.Errorf("%s, life %d: it begins with revision %d, want %d", entity, life+1, got, 2*life+1)
				}
				alive = append(alive, time.Now())
				shortPause()
				if life == 2 {
					break
				}
				c.must("b", entity+".delete", "", get)
				dead = append(dead, time.Now())
				shortPause()
			}
			for n, at := range slices.Concat(alive, dead) {
				then, err := c.ask("c", "audit.at", "", fmt.Sprintf(`{"id":%q,"time":%q}`, record.id, at.UTC().Format(time.RFC3339Nano)))
				switch {
				case n >= len(alive):
					if !api.Is(err, api.NotFound) {
						t.Errorf("audit.at of %s after deletion %d: %s, %v, want %s", entity, n-len(alive)+1, then, err, api.NotFound)
					}
				case err != nil || revision(t, then) != 2*n+1:
					t.Errorf("audit.at of %s in life %d: %s, %v, want revision %d", entity, n+1, then, err, 2*n+1)
				}
			}
			if events := c.auditEvents(fmt.Sprintf(`,"id":%q`, record.id)); len(events) != 5 {
				t.Errorf("%s has the events %v, want 5", entity, events)
			}
			newest := c.auditEvents(fmt.Sprintf(`,"id":%q,"newest":true`, record.id))
			if len(newest) != 5 {
				t.Errorf("%s has the newest events %v, want 5", entity, newest)
			}
		}
		c.checkLog()
	})
}

// revision returns the revision of a record.
func revision(t testing.TB, record jsontext.Value) int {
	t.Helper()
	var meta api.Meta
	if err := json.Unmarshal(record, &meta); err != nil {
		t.Fatalf("%s: %v", record, err)
	}
	return int(meta.Revision)
}

// The versions of a function go on in its next life, and all of them can be read.
func TestTheVersionsOfAFunctionGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		const id = `{"id":"fun_0000000000000001"`
		c.must("a", "function.create", "", id+`,"name":"f","code":"one"}`)
		c.must("a", "function.update", "", id+`,"code":"two"}`)
		c.must("a", "function.delete", "", id+`}`)
		c.must("a", "function.create", "", id+`,"name":"f","code":"three"}`)
		answer, refusal := c.ask("a", "function.versions", "", id+`}`)
		var versions api.FunctionVersions
		if err := json.Unmarshal(answer, &versions); refusal != nil || err != nil {
			t.Fatal(refusal, err)
		}
		var got string
		for _, v := range versions.Versions {
			got += fmt.Sprint(v.Version, v.Code, " ")
		}
		if got != "1one 2two 3three " {
			t.Errorf("the versions are %s, want one, two and three", got)
		}
	})
}

// A repetition of the request that created a record does not bring the record back. It answers as it did before.
func TestARepeatedRequestBringsNothingBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		const create = `{"id":"ann"}`
		c.must("a", "user.create", "first", create)
		c.must("a", "user.delete", "", create)
		c.must("a", "user.create", "first", create)
		if _, err := c.ask("a", "user.get", "", create); !api.Is(err, api.NotFound) {
			t.Errorf("after the repetition, user.get answers %v, want %s", err, api.NotFound)
		}
	})
}
