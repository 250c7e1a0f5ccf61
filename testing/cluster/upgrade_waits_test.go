package cluster_test

import (
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/wait"
)

// waitingCode has a result of a step, a call, a wait, and a signal that comes early.
const waitingCode = `import os
import valstorm

def execute(current_user, **data):
    drawn = valstorm.step("draw", lambda: os.urandom(8).hex())
    echoed = valstorm.call("echo", {"drawn": drawn})
    answer = valstorm.wait_for("approved")
    return [echoed == {"drawn": drawn}, answer.name, valstorm.wait_for("early").data]
`

const waitingSteps = `[
  {"name": "first", "function": "echo", "data": {"n": 1}},
  {"name": "answer", "wait": {"signal": ["approved"], "timeout": "25000d"}},
  {"name": "last", "when": "steps.answer.result.name == 'approved'", "function": "echo", "data": {"n": "{{ steps.first.result.n + 1 }}"}}
]`

// beginWaits leaves a function, an automation and the item of a rule waiting.
// They wait for 68 years, so that stored data stays valid.
func (u *upgrade) beginWaits(p *cluster.Process) {
	u.t.Helper()
	for _, command := range [][]string{
		{"function", "create", "--name", "echo", "--file", tempFile(u.t, "echo.py", "def execute(current_user, **data):\n    return data\n")},
		{"function", "create", "--name", "waits", "--file", tempFile(u.t, "waits.py", waitingCode)},
		{"automation", "create", "--name", "waits", "--steps", waitingSteps},
		{"function", "run", "waits", "--key", "function"},
		{"automation", "run", "waits", "--key", "automation"},
		{"run", "signal", "--key", "function", "early", "--data", `{"n":3}`},
		{"rule", "create", "--name", "alarm", "--subject", "down", "--key", "alarm", "--after", "25000d", "--function", "echo", "--cancel-on", "up"},
		{"message", "send", "down"},
	} {
		mustRun(u.t, p, command...)
	}
	client := p.Client(api.Admin)
	wait.Until(u.t, "both runs wait for their signal", func() bool {
		page, err := client.ListRuns(u.t.Context(), api.RunList{Waiting: true})
		return err == nil && len(page.Records) == 2 && len(page.Records[0].Waiting.Signals) > 0 && len(page.Records[1].Waiting.Signals) > 0
	})
}

// endWaits wants that what beginWaits has left goes on in the present program.
func (u *upgrade) endWaits(p *cluster.Process) {
	u.t.Helper()
	if !u.steps {
		return
	}
	client := p.Client(api.Admin)
	for key, want := range map[string]string{"function": `[true,"approved",{"n":3}]`, "automation": `{"n":2}`} {
		run := must[api.Run](u.t)(client.SignalRun(wait.Context(u.t), api.Signal{Key: key, Name: "approved"}))
		if run = must[api.Run](u.t)(client.WaitRun(wait.Context(u.t), run.ID)); string(run.Result) != want {
			u.t.Errorf("the %s that waited is %s with %s %v, want %s", key, run.Status, run.Result, run.Error, want)
		}
	}
	if sent := must[api.Sent](u.t)(client.SendMessage(wait.Context(u.t), api.Message{Subject: "up"})); len(sent.Canceled) != 1 {
		u.t.Errorf("the rule cancels %v, want the item that waited", sent.Canceled)
	}
}
