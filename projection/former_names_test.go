package projection

import (
	"strconv"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
)

func TestAFormerNameIsFoundWithoutListingAllFunctions(t *testing.T) {
	s := NewState()
	create := func(name string, was ...string) {
		created := &eventlog.FunctionCreated{Name: name}
		created.Applied = &eventlog.Applied{Was: was}
		s.Evolve(&eventlog.Event{Entity: eventlog.EntityFunction, Subject: "fun_" + name, Data: created}, At{Seq: 1})
	}

	var found []Record
	find := func() { found = s.FormerlyNamed("bill", eventlog.EntityFunction, eventlog.EntityAutomation) }

	create("charge", "bill")
	create("post", "mail")
	amongFew := testing.AllocsPerRun(100, find)

	for n := range 1000 {
		create(strconv.Itoa(n))
	}
	if amongMany := testing.AllocsPerRun(100, find); amongMany > amongFew {
		t.Errorf("the search allocates %v times among many functions, and %v times among two", amongMany, amongFew)
	}
	if len(found) != 1 || found[0].Header().Name != "charge" {
		t.Errorf("found %v, want charge", found)
	}

	s.Evolve(&eventlog.Event{Entity: eventlog.EntityFunction, Subject: "fun_charge", Data: &eventlog.Deleted{}}, At{Seq: 2})
	find()
	if len(found) != 0 {
		t.Errorf("found %v after the deletion", found)
	}
}
