package service

import "testing"

func TestRunsPerWorkerRefusesWhatCannotHoldForOneRun(t *testing.T) {
	tell(t, map[string]story{
		"it has a range": `function.update {"id":"hello","runs_per_worker":-1} => invalid runs_per_worker
			function.update {"id":"hello","runs_per_worker":10001} => invalid runs_per_worker`,
		"other settings may come first": `function.update {"id":"hello","cpu_limit":"9s"}
			function.update {"id":"hello","runs_per_worker":5} => invalid runs_per_worker`,
		"other settings may come later": `function.update {"id":"hello","runs_per_worker":5} => {"runs_per_worker":5,"version":1}
			function.update {"id":"hello","cpu_limit":"9s"} => invalid cpu_limit
			function.update {"id":"hello","isolation":"fresh"} => invalid isolation
			function.update {"id":"hello","isolation":"fresh","runs_per_worker":null} => {"runs_per_worker":null}`,
		"a task must be async": createMailTask + `
			function.update {"id":"mail","runs_per_worker":5} => invalid runs_per_worker
			function.update {"id":"mail","runs_per_worker":5,"task":{"name":"shop.mail","async":true}} => {"runs_per_worker":5}
			function.update {"id":"mail","task":{"name":"shop.mail"}} => invalid task`,
	})
}
