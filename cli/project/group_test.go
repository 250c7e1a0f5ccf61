package project

import (
	"encoding/json/v2"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestADeployIsSplitOnlyBetweenRecordsThatDoNotAffectEachOther(t *testing.T) {
	fields := func(text string) (f api.Fields) {
		if err := json.Unmarshal([]byte("{"+text+"}"), &f); err != nil {
			t.Fatal(err)
		}
		return f
	}
	change := func(action Action, kind eventlog.Entity, id, before, after string) *Change {
		c := &Change{Action: action, Kind: kind, ID: id, Name: id, request: fields(after)}
		if action != Create {
			c.before = &record{Meta: api.Meta{Name: id}, fields: fields(before)}
		}
		return c
	}

	changes := []*Change{
		change(Delete, "function", "gone", "", ""),
		change(Update, "limit", "late", `"functions":["gone"]`, `"functions":["joins"]`),
		change(Create, "trigger", "feeds", "", `"function":"joins"`),
		change(Delete, "rule", "wide", `"subject":["shop.>"]`, ""),
		change(Create, "rule", "narrow", "", `"subject":"*.paid"`),
		change(Create, "rule", "alone", "", `"subject":"crm.lead"`),
		change(Delete, "trigger", "old", `"function":"f","data":{"n":1}`, ""),
		change(Create, "trigger", "successor", "", `"function":"f","data":{"n":1}`),
		change(Create, "trigger", "other", "", `"function":"f","calendar":"fresh"`),
		change(Update, "trigger", "closed", `"calendar":"days"`, `"calendar":"days"`),
		change(Update, "calendar", "days", "", ""),
		change(Update, "rule", "moved", `"subject":["crm.lead"],"function":"gone"`, `"subject":"crm.lead","function":"f"`),
		change(Create, "calendar", "fresh", "", ""),
		change(Update, "limit", "from", `"functions":["f","g"]`, `"functions":["g"]`),
		change(Create, "limit", "to", "", `"functions":["f"]`),
	}

	var got []string
	for _, g := range inGroups(changes, false) {
		var ids []string
		for _, c := range g {
			ids = append(ids, c.ID)
		}
		got = append(got, strings.Join(ids, "+"))
	}

	const want = "fresh from+to wide+narrow old+successor other closed+days moved alone gone+late+feeds"
	if strings.Join(got, " ") != want {
		t.Errorf("got %v, want %s", got, want)
	}
}
