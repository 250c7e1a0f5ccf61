package jetstream

import (
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
)

func TestOnlyACopyThatKeepsLookingDamagedIsBlamed(t *testing.T) {
	d := damageCheck{DamageCheck: eventlog.DamageCheck{After: eventlog.DamageConfirmedAfter}}
	began := time.Now()

	for _, look := range []struct {
		what    string
		second  int
		damaged string
		blamed  bool
	}{
		{"a former leader answers once after its pause", 0, "n1", false},
		{"the present leader answers", 1, "", false},
		{"the former one does so again after another pause", 60, "n1", false},
		{"another leader's copy looks damaged", 62, "n2", false},
		{"it still does", 64, "n2", true},
	} {
		if got := d.blames(look.damaged, began.Add(time.Duration(look.second)*time.Second)); got != look.blamed {
			t.Errorf("%s: blamed is %t, want %t", look.what, got, look.blamed)
		}
	}
}
