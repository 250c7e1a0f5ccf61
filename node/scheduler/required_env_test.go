package scheduler

import (
	"slices"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestAnOlderExecutorGetsTheOptionalNamesThatHaveAValue(t *testing.T) {
	e := new(executor)
	e.variables = []string{"IN_FILE", "OTHER"}

	got := e.requiredEnv([]string{"NEW", "STORED?", "IN_FILE?", "DELETED?"}, []wire.Secret{{Name: "STORED"}})
	if want := []string{"IN_FILE", "NEW", "STORED"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
