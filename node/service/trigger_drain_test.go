package service

import "testing"

func TestAManualRunLeavesTheDueTimeThatWaitsForADrain(t *testing.T) {
	const (
		waits = `cluster.drain {}
			trigger.create {"name":"t","function":"hello","cron_schedule":"5 0 0 * * *"}
			wait 10s
			`
		dayRuns = `
			cluster.drain {"undo":true}
			wait 1s
			trigger.update {"id":"t","cron_schedule":"@daily","dry_run":true} => {"seam":{"last":"2000-01-01T00:00:05…"}}`
	)
	tell(t, map[string]story{
		"it is refused":          waits + `trigger.run {"id":"t"} => conflict` + dayRuns,
		"with overlap, both run": waits + `trigger.run {"id":"t","overlap":"allow"} => {"status":"Queued"}` + dayRuns,
	})
}
