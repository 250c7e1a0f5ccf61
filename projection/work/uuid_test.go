package work_test

import (
	"testing"

	"github.com/belfryhq/belfry/projection/work"
)

// Other services have stored these keys, so a rerun after an upgrade must send the same.
func TestTheIDsThatCodeSeesNeverChange(t *testing.T) {
	for id, want := range map[string]string{
		"run_1":                   "37ddff8e-e13f-8e57-937f-d048fa323f5e",
		work.DueID("trg_1", 1000): "c98c7f67-9b1b-87e8-b3af-9c465cf92a7d",
	} {
		if got := work.UUID(id); got != want {
			t.Errorf("%s has the id %s, want %s", id, got, want)
		}
	}
}
