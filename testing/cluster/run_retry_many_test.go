package cluster_test

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A node is killed while it repeats many failed runs. The request is sent again until all are repeated. Each failed
// run is repeated exactly once.
func TestRetryManySurvivesAKill(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const failures = 1000
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	failedRuns(t, c, failures)

	again := api.RetryMany{RunList: api.RunList{Status: api.Failed}}
	// The context has a deadline, so the client repeats a request that a busy node refuses.
	sameID := func() context.Context { return client.WithRequestID(wait.Context(t), "again") }
	untilKill, killed := context.WithCancel(sameID())
	defer killed()
	sent := make(chan error, 1)
	go func() {
		_, err := c.RetryRuns(untilKill, again)
		sent <- err
	}()
	wait.Until(t, "some runs are repeated", func() bool { return countRuns(t, c, api.RunList{}) > failures })
	p.Kill()
	killed()
	t.Logf("the request during the kill ended with the error %v", <-sent)
	p.Start()

	var done api.RetriedMany
	wait.Until(t, "all runs are repeated", func() bool {
		var err error
		done, err = c.RetryRuns(sameID(), again)
		return err == nil && done.Retried == done.Matched
	})
	made := countRuns(t, c, api.RunList{Batch: done.Batch})
	if done.Matched != failures || made != failures {
		t.Errorf("the answer is %+v, and there are %d new runs, want %d", done, made, failures)
	}
	cluster.Judge(t, p.Conn()) // no run is repeated twice
}

// failedRuns makes failed runs without Python: the automation waits until a time that its data lacks.
func failedRuns(t *testing.T, c *client.Client, n int) {
	t.Helper()
	name := "sequence"
	must[api.Automation](t)(c.Automations().Create(wait.Context(t), api.AutomationInput{Name: &name, Steps: []api.StepInput{{Name: &name, Wait: &api.WaitInput{Until: "{{ data.due }}"}}}}))
	const batch = 100 // with the race detector, a busy machine cannot answer for a thousand in time
	for from := 0; from < n; from += batch {
		var in api.ItemsInput
		for n := range min(batch, n-from) {
			item, err := json.Marshal(map[string]any{"name": fmt.Sprint(from + n), "run_date_time": "2020-01-01T00:00:00Z", "automation": name})
			if err != nil {
				t.Fatal(err)
			}
			in.Items = append(in.Items, jsontext.Value(item))
		}
		must[api.ItemResults](t)(c.CreateItems(wait.Context(t), in))
	}
	wait.Until(t, "all runs have failed", func() bool { return countRuns(t, c, api.RunList{Status: api.Failed}) == n })
}

func countRuns(t *testing.T, c *client.Client, filter api.RunList) int {
	t.Helper()
	return must[api.Counted](t)(c.CountRuns(wait.Context(t), filter)).Count
}
