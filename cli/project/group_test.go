package project

import (
	"encoding/json/v2"
	"slices"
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

func TestALargeDeployIsNotRefusedAgainAtEachPart(t *testing.T) {
	const fitting = 400

	var groups []group
	for range 5000 {
		groups = append(groups, group{new(Change)})
	}

	var accepted []group
	refusals := 0
	err := inHalves(groups, func(part []group) error {
		if len(part) > fitting {
			refusals++
			return api.Errorf(api.TooLarge, "changes", "too large")
		}

		accepted = append(accepted, part...)
		return nil
	})

	if err != nil || !slices.EqualFunc(accepted, groups, slices.Equal) {
		t.Errorf("%d of %d groups were sent in their order, with the error %v", len(accepted), len(groups), err)
	}
	if refusals != 4 { // 5,000, 2,500, 1,250 and 625
		t.Errorf("%d parts were refused, want one of each size", refusals)
	}
}
