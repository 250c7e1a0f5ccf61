package service

import (
	"encoding/json/v2"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// Records of all kinds are created, found, updated, listed and removed in the same way. An update to null gives a
// field its default again.
func TestRecordsOfAllKindsWorkAlike(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.heartbeat()
		c.createFunction()
		for _, kind := range []struct{ entity, create, field, value, byDefault, remove string }{
			{"function", `{"name":"r","code":"pass","description":"first"}`, "timeout", `"9s"`, `"5m"`, "delete"},
			{"automation", `{"name":"r","steps":[{"name":"s","function":"hello"}],"description":"first"}`, "description", `"second"`, `""`, "delete"},
			{"trigger", `{"name":"r","cron_schedule":"@daily","function":"hello","description":"first"}`, "overlap", `"allow"`, `"skip"`, "delete"},
			{"item", `{"name":"r","run_date_time":"2099-01-01T00:00:00Z","function":"hello","description":"first"}`, "priority", `7`, `0`, "cancel"},
			{"user", `{"id":"ann","name":"r","description":"first"}`, "email", `"a@b.c"`, `""`, "delete"},
		} {
			read := func(verb, body string) map[string]any {
				t.Helper()
				answer, refusal := c.ask("a", kind.entity+"."+verb, "", body)
				if refusal != nil {
					t.Fatalf("%s.%s: %v", kind.entity, verb, refusal)
				}
				record := map[string]any{}
				if err := json.Unmarshal(answer, &record); err != nil {
					t.Fatal(err)
				}
				return record
			}
			created := read("create", kind.create)
			id := `"` + created["id"].(string) + `"`
			if created["description"] != "first" || created["revision"] != 1.0 {
				t.Errorf("%s.create answers %v, want revision 1 with the description", kind.entity, created)
			}
			for revision, value := range []string{kind.value, "null"} {
				want := value
				if value == "null" {
					want = kind.byDefault
				}
				read("update", `{"id":`+id+`,"`+kind.field+`":`+value+`}`)
				found := read("get", `{"name":"r"}`)
				if got, err := json.Marshal(found[kind.field]); err != nil || string(got) != want || found["revision"] != float64(revision+2) {
					t.Errorf("%s: after an update of %s to %s it is %s in revision %v, want %s in %d", kind.entity, kind.field, value, got, found["revision"], want, revision+2)
				}
			}
			if n := c.countByName("a", kind.entity)["r"]; n != 1 {
				t.Errorf("%s.list has the record %d times, want once", kind.entity, n)
			}
			for _, field := range []string{"revision", "seq"} {
				if _, refusal := c.ask("a", kind.entity+".update", "", `{"id":`+id+`,"`+field+`":9}`); !api.Is(refusal, api.Invalid) || api.FieldOf(refusal) != field {
					t.Errorf("%s.update of the field %s: error %v, want %s", kind.entity, field, refusal, api.Invalid)
				}
			}
			if _, refusal := c.ask("a", "trigger.update", "", `{"id":`+id+`,"active":null}`); kind.entity == "trigger" && (refusal == nil || api.FieldOf(refusal) != "active") {
				t.Errorf("trigger.update with active null: error %v, want one, because it could resume a trigger by accident", refusal)
			}
			long := strings.Repeat("é", api.DescriptionLengthMax+1)
			if _, refusal := c.ask("a", kind.entity+".update", "", `{"id":`+id+`,"description":"`+long+`"}`); kind.entity != "user" && (refusal == nil || api.FieldOf(refusal) != "description") {
				t.Errorf("%s.update with a long description: error %v, want one in that field", kind.entity, refusal)
			}
			read(kind.remove, `{"id":`+id+`}`)
		}
	})
}
