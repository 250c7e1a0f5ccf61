// Command program is a program for the release dc8552f8. It uses its limits, calendars, hooks and backups, and compiles
// with that release, too.
package main

import (
	"bytes"
	"context"
	"log"
	"os"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
)

func main() {
	log.SetFlags(log.Lshortfile)
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	c := of(client.Connect(ctx, client.Config{URL: os.Args[1]}))
	defer c.Close()

	of(c.Functions().Create(ctx, api.FunctionInput{Name: new("echo"), Code: new("def execute(current_user, **kwargs):\n    return kwargs\n")}))
	limits(ctx, c)
	records(ctx, c)
	history(ctx, c)
}

func limits(ctx context.Context, c *client.Client) {
	limit := of(c.Limits().Create(ctx, api.LimitInput{Name: new("one"), Functions: []api.RefInput{{IDOrName: "echo"}}, Concurrency: new(1)}))
	of(c.PauseLimit(ctx, api.LimitPause{ID: limit.ID, Reason: "maintenance"}))
	run := of(c.RunFunction(ctx, api.Call{ID: "echo", Data: []byte(`{"n":1}`)}))
	must(of(c.GetRun(ctx, run.ID)).Status == api.Queued)

	of(c.ResumeLimit(ctx, api.LimitPause{ID: limit.ID}))
	must(string(of(c.WaitRun(ctx, run.ID)).Result) == `{"n":1}`)
}

func records(ctx context.Context, c *client.Client) {
	calendar := of(c.Calendars().Create(ctx, api.CalendarInput{Name: new("office"), Dates: []string{"2030-01-01"}}))
	must(of(c.Calendars().Get(ctx, "office")).ID == calendar.ID)

	hook := of(c.Hooks().Create(ctx, api.HookInput{Name: new("shop"), Subject: new("shop")}))
	must(of(c.Hooks().Delete(ctx, api.Delete{ID: hook.ID})).Deleted)
}

func history(ctx context.Context, c *client.Client) {
	must(of(c.SetHistory(ctx, api.HistorySet{Keep: new(api.KeepMin)})).Keep == api.KeepMin)
	must(of(c.AuditSeal(ctx)) != "")

	var events bytes.Buffer
	of(c.SaveStream(ctx, api.BackupEvents, &events))
	must(events.Len() > 0)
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
