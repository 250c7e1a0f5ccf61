package reference_test

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/access"
	"github.com/belfryhq/belfry/node/api"
)

var update = flag.Bool("update", false, "update the tables in the documents")

// The tables in the documents have all verbs, fields, events and errors of the code. To update them, run
// go test ./testing/reference -update.
func TestTablesOfTheReference(t *testing.T) {
	const apiGuide, eventGuide = "../../node/api/README.md", "../../eventlog/README.md"
	type table struct{ name, guide, table string }
	tables := []table{
		{"api", apiGuide, codes()},
		{"roles", apiGuide, roles()},
		{"events", eventGuide, events()},
	}
	for _, r := range records() {
		tables = append(tables, table{r.kind, apiGuide, r.table()})
	}
	for _, r := range tables {
		text, err := os.ReadFile(r.guide)
		if err != nil {
			t.Fatal(err)
		}
		mark := "<!-- reference: " + r.name + " -->\n"
		before, rest, found := strings.Cut(string(text), mark)
		_, after, ended := strings.Cut(rest, "<!-- end -->")
		if !found || !ended {
			t.Fatalf("%s lacks the marks %s … <!-- end -->", r.guide, strings.TrimSpace(mark))
		}
		now := before + mark + "\n" + r.table + "\n<!-- end -->" + after
		switch {
		case now == string(text):
		case *update:
			if err := os.WriteFile(r.guide, []byte(now), 0o644); err != nil {
				t.Fatal(err)
			}
		default:
			t.Errorf("table %s in %s differs from the code: run make generate, and check the change", r.name, r.guide)
		}
	}
}

// roles returns the table of verbs, grouped by the roles that may ask for them.
func roles() string {
	rows := map[string][]string{}
	for _, operation := range api.Operations() {
		var allowed []string
		for _, role := range append(access.Assignable(), access.Superuser) {
			if role.May(operation.Name) {
				allowed = append(allowed, role.String())
			}
		}

		head := strings.Join(allowed, ", ")
		rows[head] = append(rows[head], operation.Name)
	}

	heads := slices.Sorted(maps.Keys(rows))
	slices.SortStableFunc(heads, func(a, b string) int { return strings.Count(b, ",") - strings.Count(a, ",") })

	var b strings.Builder
	b.WriteString("| roles | verbs |\n|---|---|\n")
	for _, head := range heads {
		slices.Sort(rows[head])
		fmt.Fprintf(&b, "| %s | `%s` |\n", head, strings.Join(rows[head], "` `"))
	}
	return b.String()
}

// codes returns the table of all error codes.
func codes() string {
	meanings := map[api.Code]string{
		api.Invalid:             "the request is wrong; `field` names the wrong field",
		api.InvalidCron:         "the schedule is wrong; the message says which field, and at which byte",
		api.InvalidTime:         "a time has the wrong form, or is out of range",
		api.InvalidCode:         "Python cannot compile the code, or it lacks `execute(current_user, **kwargs)`",
		api.Unauthorized:        "the token is missing, wrong, expired or deleted",
		api.UnknownUser:         "the caller does not exist",
		api.Forbidden:           "your [role](#roles) does not allow it",
		api.NotFound:            "there is no such record; also for a record that the request refers to",
		api.AlreadyExists:       "the id, the key or the unique name is taken",
		api.Ambiguous:           "several records have this name: give an id",
		api.Conflict:            "it was changed after `if_revision`, another run of the trigger has not ended, the function is in another limit, or you used the request id for another request",
		api.InUse:               "an active trigger, an open item or run, a rule, a hook, a limit or an automation refers to it",
		api.IllegalTransition:   "its status does not allow it",
		api.UpgradePending:      "it needs a newer release on all nodes. The message names those that are older or down: see [upgrade](../upgrade.md#a-cluster)",
		api.PackagesUnavailable: "the [dependencies](#packages) of a function cannot be resolved or installed: they do not exist, they conflict, the index does not answer, or uv is missing",
		api.Resolving:           "an executor still resolves or installs the [dependencies](#packages) of a function: send the same request again; nothing was stored",
		api.TooLarge:            "data, code or request beyond a limit of `cluster.status`",
		api.Internal:            "a defect in Belfry; nothing was stored, and the node's log has the details",
		api.Unavailable:         "try again; nothing was stored",
		api.Timeout:             "the outcome is unknown: repeat with the same request id",
	}
	var b strings.Builder
	b.WriteString("| code | status | meaning |\n|---|---|---|\n")
	for _, code := range api.Codes() {
		meaning := meanings[code]
		if meaning == "" {
			meaning = "MISSING"
		}
		fmt.Fprintf(&b, "| `%s` | %d | %s |\n", code, code.Status(), meaning)
	}
	return b.String()
}

// fieldsOf lists the fields of a struct that JSON has. With own it leaves out fields of embedded structs that other records
// share.
func fieldsOf(of any, own bool) []reflect.StructField {
	if of == nil {
		return nil
	}
	var list []reflect.StructField
	t := reflect.TypeOf(of)
	for _, f := range reflect.VisibleFields(t) {
		from := t.Field(f.Index[0])
		shared := from.Anonymous && !strings.HasSuffix(from.Type.Name(), "Spec")
		if nameOf(f) != "" && (!own || !shared) {
			list = append(list, f)
		}
	}
	return list
}

func nameOf(f reflect.StructField) string {
	name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return name
}

// events returns the table of all event types.
func events() string {
	byEntity, order := map[eventlog.Entity][]string{}, []eventlog.Entity{}
	for _, typ := range eventlog.Types() {
		entity := typ.Entity()
		if byEntity[entity] == nil {
			order = append(order, entity)
		}
		byEntity[entity] = append(byEntity[entity], strings.TrimPrefix(string(typ), "belfry."+string(entity)+"."))
	}
	var b strings.Builder
	b.WriteString("| type | verbs |\n|---|---|\n")
	for _, entity := range order {
		fmt.Fprintf(&b, "| `belfry.%s.` | `%s` |\n", entity, strings.Join(byEntity[entity], "` `"))
	}
	return b.String()
}
