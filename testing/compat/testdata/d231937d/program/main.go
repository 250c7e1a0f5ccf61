// Command program is a program for the release d231937d. It uses its secrets, drafts, ledgers and iterators, and compiles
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
	secrets(ctx, c)
	drafts(ctx, c)
	items(ctx, c)
	ledgers(ctx, c)
}

func secrets(ctx context.Context, c *client.Client) {
	must(of(c.SetSecret(ctx, api.SecretSet{Name: "SHOP_KEY", Value: "only an example"})).CreatedBy == api.Admin)
	must(len(of(c.Secrets(ctx)).Secrets) == 1)
	must(of(c.DeleteSecret(ctx, api.SecretDelete{Name: "SHOP_KEY"})).Deleted)
}

func drafts(ctx context.Context, c *client.Client) {
	run := of(c.RunDraft(ctx, api.DraftRun{ID: "echo", Code: "def execute(current_user, **kwargs):\n    return 7\n"}))
	must(string(of(c.WaitRun(ctx, run.ID)).Result) == "7")
	must(of(client.Call[api.Run](ctx, c, "run.get", map[string]string{"id": run.ID})).Status == api.Completed)
}

func items(ctx context.Context, c *client.Client) {
	item := of(c.Items().Create(ctx, api.ItemInput{Name: new("later"), RunDateTime: new("2100-01-01T00:00:00Z"), Function: &api.RefInput{IDOrName: "echo"}}))

	var listed []string
	for each, err := range c.Items().All(ctx, api.ItemList{}) {
		listed = append(listed, of(each, err).ID)
	}
	must(len(listed) == 1 && listed[0] == item.ID)

	must(of(c.StartItem(ctx, api.ItemStart{ID: "later"})).ID == item.ID)
}

func ledgers(ctx context.Context, c *client.Client) {
	trigger := of(c.Triggers().Create(ctx, api.TriggerInput{Name: new("daily"), CronSchedule: new("0 9 * * *"), Function: &api.RefInput{IDOrName: "echo"}}))
	must(of(c.TriggerLedger(ctx, api.TriggerLedger{ID: "daily"})).Trigger.ID == trigger.ID)

	var exported bytes.Buffer
	must(c.ExportLedger(ctx, api.TriggerLedger{ID: "daily"}, &exported) == nil)
	must(exported.Len() > 0)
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
