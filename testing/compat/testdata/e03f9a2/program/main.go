// Command program is a program for the release e03f9a2. It uses each function of node/client, and compiles
// with that release, too.
package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

var errEnough = errors.New("enough")

func main() {
	log.SetFlags(log.Lshortfile)
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	c := of(client.Connect(ctx, client.Config{URL: os.Args[1], User: api.Admin, Timeout: client.DefaultTimeout, Options: []nats.Option{nats.NoEcho()}}))
	defer c.Close()
	users(ctx, c)
	functions(ctx, c)
	items(ctx, c)
	triggers(ctx, c)
	automations(ctx, c)
	cluster(ctx, c)
	audit(ctx, c)
	must(of(c.DeleteFunction(ctx, api.Delete{ID: of(c.GetFunction(ctx, "hello")).ID})).Deleted)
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

// refused ends the program unless Belfry refuses a request with a code.
func refused(err error, codes ...api.Code) {
	var refusal *api.Error
	if errors.As(err, &refusal) {
		for _, code := range codes {
			if refusal.Code == code {
				return
			}
		}
	}
	_ = log.Output(2, fmt.Sprint("want the error ", codes, ", got ", err))
	os.Exit(1)
}

func users(ctx context.Context, c *client.Client) {
	ann := of(c.CreateUser(ctx, api.UserInput{ID: "ann", Name: new("Ann"), Fields: map[string]jsontext.Value{"email": []byte(`"ann@b.c"`), "seats": []byte("5")}}))
	must(ann.Email == "ann@b.c" && string(ann.Further["seats"]) == "5")
	must(of(c.GetUser(ctx, "ann")).ID == "ann")
	must(len(of(c.ListUsers(ctx, api.List{Limit: new(1)})).Records) == 1)
	must(of(c.UpdateUser(ctx, api.UserInput{ID: "ann", Name: new("Anna")})).Name == "Anna")
	must(of(c.DeleteUser(ctx, api.Delete{ID: "ann"})).Deleted)
}

func functions(ctx context.Context, c *client.Client) {
	f := of(c.CreateFunction(ctx, api.FunctionInput{Name: new("hello"), Code: new("def execute(current_user, **kwargs):\n    print('hi')\n    return kwargs\n")}))
	must(f.Version == 1 && f.Retry.MaxAttempts == 1 && f.Pool == "default")
	must(of(c.GetFunction(ctx, f.ID)).Name == "hello")
	must(len(of(c.ListFunctions(ctx, api.List{})).Records) == 1)
	must(of(c.UpdateFunction(ctx, api.FunctionInput{ID: f.ID, Description: new("says hi")})).Description == "says hi")
	must(len(of(c.FunctionVersions(ctx, "hello")).Versions) == 1)
	call := api.Call{ID: "hello", Data: []byte(`{"n":1}`), Wait: "30s"}
	must(call.Patience() == 30*time.Second)
	run := of(c.RunFunction(ctx, call))
	must(run.Status == api.Completed && run.Function.Name == "hello" && string(run.Result) == `{"n":1}`)
	must(of(c.GetRun(ctx, run.ID)).Source.Kind == "call")
	must(of(c.WaitRun(ctx, run.ID)).Status.Final())
	must(len(of(c.ListRuns(ctx, api.RunList{Status: api.Completed, Function: &api.RefInput{IDOrName: "hello"}})).Records) == 1)
	must(of(c.RunLogs(ctx, run.ID)).Lines[0].Text == "hi")
	printed := 0
	must(c.FollowRun(ctx, api.RunLogsInput{ID: run.ID, After: api.FirstOutput}, func(l api.RunLogs) error { printed += len(l.Lines); return nil }) == nil && printed == 1)
	_, err := c.CancelRun(ctx, api.Cancel{ID: run.ID})
	refused(err, api.IllegalTransition)
}

func items(ctx context.Context, c *client.Client) {
	hello := &api.RefInput{IDOrName: "hello"}
	once := client.WithRequestID(ctx, "first")
	later := of(c.CreateItem(once, api.ItemInput{Name: new("later"), RunDateTime: new("2099-01-01T00:00:00Z"), Function: hello}))
	must(of(c.CreateItem(once, api.ItemInput{Name: new("later"), RunDateTime: new("2099-01-01T00:00:00Z"), Function: hello})).ID == later.ID)
	must(later.Status == api.Queued && later.Function.Name == "hello" && later.RunDateTime.Std().Year() == 2099)
	must(of(c.GetItem(ctx, "later")).ID == later.ID)
	var queued api.ItemList
	queued.Status, queued.Function = api.Queued, hello
	must(len(of(c.ListItems(ctx, queued)).Records) == 1)
	must(of(c.UpdateItem(ctx, api.ItemInput{ID: later.ID, Priority: new(3)})).Priority == 3)
	must(of(c.CancelItem(ctx, api.Cancel{ID: later.ID, Reason: "not now"})).Status == api.Canceled)
	many := of(c.CreateItems(ctx, api.ItemsInput{Items: []jsontext.Value{[]byte(`{"name":"now","function":"hello","run_date_time":"2020-01-01T00:00:00Z"}`), []byte(`{}`)}}))
	must(many.Results[0].Item != nil && many.Results[1].Error.Code == api.Invalid)
	must(of(c.WaitItem(ctx, many.Results[0].ID)).Status == api.Completed)
}

func triggers(ctx context.Context, c *client.Client) {
	t := of(c.CreateTrigger(ctx, api.TriggerInput{Name: new("yearly"), CronSchedule: new("@yearly"), Function: &api.RefInput{IDOrName: "hello"}}))
	must(bool(t.Active) && t.Function.Name == "hello" && t.CronSchedule == "@yearly")
	must(of(c.GetTrigger(ctx, "yearly")).ID == t.ID)
	must(len(of(c.ListTriggers(ctx, api.TriggerList{Active: new(true)})).Records) == 1)
	must(of(c.UpdateTrigger(ctx, api.TriggerInput{ID: t.ID, Jitter: new("5m")})).Jitter.String() == "5m")
	must(of(c.PauseTrigger(ctx, api.Pause{ID: t.ID, Reason: "holidays"})).PauseReason == "holidays")
	must(bool(of(c.ResumeTrigger(ctx, api.Pause{ID: t.ID})).Active))
	must(of(c.RunTrigger(ctx, api.TriggerRun{ID: t.ID, Wait: "30s"})).Manual)
	must(len(of(c.PreviewTrigger(ctx, api.Preview{ID: t.ID, Count: new(3)})).Times) == 3)
	must(of(c.DeleteTrigger(ctx, api.Delete{ID: t.ID})).Deleted)
}

func automations(ctx context.Context, c *client.Client) {
	steps := []api.StepInput{{Name: new("first"), Function: &api.RefInput{IDOrName: "hello"}}}
	a := of(c.CreateAutomation(ctx, api.AutomationInput{Name: new("all"), Steps: steps}))
	var first api.Step = a.Steps[0]
	must(first.Name == "first")
	must(of(c.GetAutomation(ctx, "all")).ID == a.ID)
	must(len(of(c.ListAutomations(ctx, api.List{})).Records) == 1)
	must(of(c.UpdateAutomation(ctx, api.AutomationInput{ID: a.ID, Description: new("one")})).Description == "one")
	if _, err := c.RunAutomation(ctx, api.Call{ID: a.ID, Wait: "30s"}); err != nil {
		refused(err, api.Invalid)
	}
	must(of(c.DeleteAutomation(ctx, api.Delete{ID: a.ID})).Deleted)
}

func cluster(ctx context.Context, c *client.Client) {
	status := of(c.ClusterStatus(ctx))
	must(len(status.Nodes) == 1 && status.Limits == api.ListLimits(status.Limits.ResultBytes, status.Limits.OutputBytes))
	_, err := c.RemoveNode(ctx, "nobody")
	refused(err, api.IllegalTransition)
	_, err = c.TransferLead(ctx, "nobody")
	refused(err, api.IllegalTransition)
	within, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	_, err = c.WithPrefix("another").ClusterStatus(within)
	refused(err, api.Forbidden)
	nc := of(nats.Connect(os.Args[1]))
	defer nc.Close()
	must(len(of(client.New(nc, api.Admin).Ask(ctx, "cluster", "status", struct{}{}))) > 2)
}

func audit(ctx context.Context, c *client.Client) {
	page := of(c.AuditEvents(ctx, api.AuditEvents{Entity: "function", Limit: new(1)}))
	must(len(page.Events) == 1 && page.Next != "")
	must(len(of(c.AuditAt(ctx, api.AuditAt{Entity: "function", ID: of(c.GetFunction(ctx, "hello")).ID, Time: time.Now().Format(time.RFC3339Nano)}))) > 2)
	must(errors.Is(c.FollowAudit(ctx, api.AuditEvents{}, func(jsontext.Value) error { return errEnough }), errEnough))
	verdict := of(c.VerifyAudit(ctx, "", func(api.AuditVerdict) {}))
	must(verdict.Status == api.VerifyClean)
}
