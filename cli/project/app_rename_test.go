package project

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func TestASuccessorIsStoredBeforeItsOldFunctionAndItsCallers(t *testing.T) {
	caller := &Change{pair: new(pair)}
	successor := &Change{pair: new(pair)}
	old := &Change{pair: &pair{successor: successor.pair}}

	successors, renamed, others := renamesFirst([]*Change{caller, old, successor})

	got := [][]*Change{successors, renamed, others}
	if !slices.EqualFunc(got, [][]*Change{{successor}, {old}, {caller}}, slices.Equal) {
		t.Errorf("the rounds are %v", got)
	}
}

func TestARollbackKeepsTheNameThatItTakesBack(t *testing.T) {
	pruned := &record{}
	pruned.Applied = &eventlog.Applied{Pruned: true}
	back := &pair{entry: &entry{name: "bill", task: eventlog.Task{Name: "bill"}, fields: api.Fields{}}, record: pruned}

	renamed := &record{entity: eventlog.EntityFunction}
	renamed.Name = "invoice"
	renamed.Task.Name = "invoice"
	renamed.Applied = &eventlog.Applied{Project: "shop", Was: []string{"bill"}}

	m := &pairing{project: &Project{Name: "shop"}, records: &records{all: []*record{renamed}}, pairs: []*pair{back}, byID: map[string]*pair{}}
	m.addSuperseded()

	change := Change{pair: back, request: api.Fields{"name": api.JSON("bill")}}
	if got := change.formerNames(); !slices.Equal(got, []string{"invoice"}) {
		t.Errorf("the former names are %q, want invoice", got)
	}
}
