package cluster_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// The command asks for a dry run first. With the id of the change, that would be a conflict.
func TestHistorySetCanBeRepeatedWithItsRequestID(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	for range 2 {
		mustRun(t, p, "--request-id", "once", "history", "set", "--keep", "90d")
	}
}
