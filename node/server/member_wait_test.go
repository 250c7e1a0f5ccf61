package server_test

import (
	"context"
	"slices"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestAMemberReportsItsWaitForTheCluster(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	ctx, cancel := context.WithTimeout(t.Context(), 3*wait.Timeout)
	defer cancel()

	var reports []bool
	m := newThreeNodes(t)
	m.cfgs[0].WaitsForCluster = func(waits bool) { reports = append(reports, waits) }

	serving := m.start(ctx, 0, 1, 2)
	if want := []bool{true, false}; serving != 3 || !slices.Equal(reports, want) {
		t.Errorf("%d members serve, and the first has reported %v, want 3 and %v", serving, reports, want)
	}
}
