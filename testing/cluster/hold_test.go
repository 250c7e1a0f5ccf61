package cluster_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// A node on hold stays ready, so that a load balancer lets the operator in, and says everywhere that it holds.
func TestANodeSaysThatItIsOnHold(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	p.Args = append(p.Args, "--hold")
	p.Start()
	wantHold := func(held bool) {
		t.Helper()
		const advice = "belfry cluster resume"
		if status, body := readyz(t, p); status != http.StatusOK || strings.Contains(body, advice) != held {
			t.Errorf("held is %v, and /readyz answers %d %s", held, status, body)
		}
		if out, _, status := p.Belfry("cluster", "status", "--check"); strings.Contains(out, advice) != held || (status == 1) != held {
			t.Errorf("held is %v, and cluster status --check ends with %d:\n%s", held, status, out)
		}
		if _, body := fetch(t, p, "/metrics"); strings.Contains(body, "\nbelfry_held 1\n") != held {
			t.Errorf("held is %v, and belfry_held says otherwise", held)
		}
	}
	wantHold(true)
	mustRun(t, p, "cluster", "resume", "--overdue", "run")
	wantHold(false)
	mustRun(t, p, "audit", "verify")
}
