// Command program is a program for the release d5bd543. It uses its rules, keys and steps, and compiles with that
// release, too.
package main

import (
	"context"
	"log"
	"os"
	"time"

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

const approval = `import valstorm

def execute(current_user, n, **data):
    doubled = valstorm.step("double", lambda: 2 * n)
    answer = valstorm.wait_for("approved", "declined", timeout="1d")
    valstorm.sleep("1d")
    return [doubled, answer.name, answer.data, valstorm.call("echo", {"n": n}), valstorm.call_each("echo", [{"n": 0}])]
`

func main() {
	log.SetFlags(log.Lshortfile)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	readLog(ctx)
	checkBackup()
	c := of(client.Connect(ctx, client.Config{URL: os.Args[1]}))
	defer c.Close()
	of(c.Functions().Create(ctx, api.FunctionInput{Name: new("echo"), Code: new("def execute(current_user, **kwargs):\n    return kwargs\n")}))
	must(len(of(c.FunctionTemplates(ctx)).Templates) >= 3)
	rules(ctx, c)
	steps(ctx, c)
	automation(ctx, c)
}

func rules(ctx context.Context, c *client.Client) {
	r := of(c.Rules().Create(ctx, api.RuleInput{
		Name: new("follow up"), Subject: eventlog.Subjects{"lead.created"}, When: new("event.id > 0"), Key: new("lead/{{ event.id }}"), After: new("1d"),
		Function: &api.RefInput{IDOrName: "echo"}, CancelOn: []eventlog.CancelOn{{Subject: eventlog.Subjects{"lead.closed"}}},
	}))
	must(of(c.TestRule(ctx, api.RuleTest{RuleInput: api.RuleInput{ID: r.ID}, Event: []byte(`{"id":7}`)})).Item.Key == "lead/7")

	created := api.Message{Subject: "lead.created", ID: "first", Data: []byte(`{"id":1}`)}
	must(len(of(c.SendMessage(ctx, created)).Created) == 1)
	must(of(c.SendMessage(ctx, created)).Repeated)
	must(of(c.Items().Count(ctx, api.ItemList{ItemFilter: api.ItemFilter{Key: "lead/*"}})).Count == 1)
	sent := of(c.SendMessages(ctx, api.Messages{Messages: []jsontext.Value{
		[]byte(`{"subject":"lead.created","data":{"id":2}}`), []byte(`{"subject":"lead.closed","data":{"id":1}}`),
	}})).Results
	must(len(sent[0].Created) == 1 && len(sent[1].Canceled) == 1)

	must(!bool(of(c.PauseRule(ctx, api.Pause{ID: r.ID})).Active))
	r = of(c.ResumeRule(ctx, api.Pause{ID: r.ID}))
	must(r.Created == 2 && r.Canceled == 1 && r.Open == 1)
	must(of(c.Rules().Delete(ctx, api.Delete{ID: r.ID})).Deleted)
}

func steps(ctx context.Context, c *client.Client) {
	of(c.Functions().Create(ctx, api.FunctionInput{Name: new("approval"), Code: new(approval)}))
	run := of(c.RunFunction(ctx, api.Call{ID: "approval", Key: "approval/1", Data: []byte(`{"n":2}`)}))
	of(c.SignalRun(ctx, api.Signal{Key: "approval/1", Name: "approved", Data: []byte(`{"note":"fine"}`)}))
	for run.Waiting == nil || run.Waiting.Kind != eventlog.StepSleep {
		time.Sleep(10 * time.Millisecond)
		run = of(c.GetRun(ctx, run.ID))
	}
	must(of(c.CountRuns(ctx, api.RunList{Waiting: true})).Count == 1)
	of(c.SkipWait(ctx, api.Skip{ID: run.ID, Step: run.Waiting.Step}))
	run = of(c.WaitRun(ctx, run.ID))
	must(string(run.Result) == `[4,"approved",{"note":"fine"},{"n":2},[{"n":0}]]`)
	run = of(c.GetRun(ctx, run.ID))
	must(len(run.Steps) == 5 && run.Steps[1].Signal == "approved" && run.Steps[2].Skipped)
	must(of(c.CountRuns(ctx, api.RunList{CalledBy: run.ID})).Count == 2)
}

func automation(ctx context.Context, c *client.Client) {
	echo := &api.RefInput{IDOrName: "echo"}
	a := of(c.Automations().Create(ctx, api.AutomationInput{Name: new("drip"), Steps: []api.StepInput{
		{Name: new("pause"), Wait: &api.WaitInput{For: "1s"}},
		{Name: new("reply"), Wait: &api.WaitInput{Signal: []string{"replied"}, Timeout: "1d"}},
		{Name: new("thanks"), When: new("steps.reply.result?.name == 'replied'"), Function: echo, Each: new("data.to"), Data: []byte(`{"to":"{{ item }}"}`)},
		{Name: new("reminder"), When: new("steps.reply.result == nil"), Function: echo},
	}}))
	must(time.Duration(a.Steps[0].Wait.For) == time.Second)
	run := of(c.RunAutomation(ctx, api.Call{ID: a.ID, Data: []byte(`{"to":["ann"]}`)}))
	of(c.SignalRun(ctx, api.Signal{ID: run.ID, Name: "replied"}))
	must(string(of(c.WaitRun(ctx, run.ID)).Result) == `[{"to":"ann"}]`)
	must(of(c.GetRun(ctx, run.ID)).Steps[3].Status == api.Skipped)
}

// of returns a result, and ends the program if there is an error.
func of[T any](result T, err error) T {
	if err != nil {
		_ = log.Output(2, err.Error())
		os.Exit(1)
	}
	return result
}

func must(right bool) {
	if !right {
		_ = log.Output(2, "the answer is wrong")
		os.Exit(1)
	}
}
