package api_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// Stored schedules are found by this id.
func TestTheIDOfAKeyNeverChanges(t *testing.T) {
	const want = "sts_KCBNUWRFQKHWQU2IKWISR5REEOTPHHB6F"
	if got := api.TriggerID("customer/42/digest"); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
