package record_test

import (
	"testing"

	"github.com/belfryhq/belfry/node/record"
)

func TestASummaryNamesTypedArguments(t *testing.T) {
	data := `{"order":{"__type__":"uuid","__value__":{"hex":"7c9e"}},"sum":{"__type__":"decimal","__value__":"1.10"},"to":{"id":7}}`

	if got, want := record.Summary([]byte(data)), "order: 7c9e, sum: 1.10, id: 7"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
