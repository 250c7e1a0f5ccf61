package cluster_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// mailCode fails without an address, and takes a minute if the address is "all".
const mailCode = `import time

def execute(current_user, to=None, **kwargs):
    print("sending to", to)
    if to is None:
        raise ValueError("nobody to send to")
    if to == "all":
        time.sleep(60)
    return to
`

// A run that has ended can be repeated with the same or with other data. It may have failed or completed, and a
// trigger, an item or a call may have started it.
func TestRetryOfARun(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	create(t, c, "mail", mailCode)
	ref, data := &api.RefInput{IDOrName: "mail"}, []byte(`{"list":"customers"}`)
	trigger := must[api.Trigger](t)(c.Triggers().Create(t.Context(), api.TriggerInput{Name: new("nightly"), CronSchedule: new("@yearly"), Function: ref, Data: data}))
	item := must[api.Item](t)(c.Items().Create(t.Context(), api.ItemInput{Name: new("once"), RunDateTime: new("2020-01-01T00:00:00Z"), Function: ref, Data: data}))
	item = must[api.Item](t)(c.WaitItem(t.Context(), item.ID))
	for name, of := range map[string]string{
		"nightly": must[api.Run](t)(c.RunTrigger(t.Context(), api.TriggerRun{ID: trigger.ID, Wait: "1m"})).ID,
		"once":    item.Run,
		"mail":    must[api.Run](t)(c.RunFunction(t.Context(), api.Call{ID: "mail", Data: data, Wait: "1m"})).ID,
	} {
		was := must[api.Run](t)(c.GetRun(t.Context(), of))
		if was.Status != api.Failed || string(was.Data) != string(data) {
			t.Fatalf("the run of %s is %+v, want Failed with the data %s", name, was, data)
		}
		failed := must[api.Run](t)(c.RetryRun(t.Context(), api.Call{ID: of, Wait: "1m"}))
		done := must[api.Run](t)(c.RetryRun(t.Context(), api.Call{ID: failed.ID, Data: []byte(`{"to":"ann"}`), Wait: "1m"}))
		again := must[api.Run](t)(c.RetryRun(t.Context(), api.Call{ID: done.ID, Wait: "1m", Repeat: true}))
		if failed.Status != api.Failed || failed.Name != name || failed.RetryOf != of || string(failed.Data) != string(data) {
			t.Errorf("the repeated run of %s is %+v, want Failed, with the same data and a link to the first run", name, failed)
		}
		for _, r := range []api.Run{done, again} {
			if r.Status != api.Completed || string(r.Result) != `"ann"` || r.Name != name {
				t.Errorf("the run of %s, repeated with other data, is %+v, want Completed with the result ann", name, r)
			}
		}
	}
	checkUnfinishedRun(t, c)
	cluster.Judge(t, p.Conn())
}

// checkUnfinishedRun checks that a run in Processing can be read and canceled, but not repeated.
func checkUnfinishedRun(t *testing.T, c *client.Client) {
	t.Helper()
	run := must[api.Run](t)(c.RunFunction(t.Context(), api.Call{ID: "mail", Data: []byte(`{"to":"all"}`)}))
	wait.Until(t, "run.get returns the run with its output so far", func() bool {
		run = must[api.Run](t)(c.GetRun(t.Context(), run.ID))
		return run.Status == api.Processing && len(run.Logs) == 1 && strings.Contains(run.Logs[0].Text, "sending to all")
	})
	var refused *api.Error
	if _, err := c.RetryRun(t.Context(), api.Call{ID: run.ID}); !errors.As(err, &refused) || refused.Code != api.IllegalTransition {
		t.Errorf("run.retry of a run in Processing is answered %v, want illegal_transition", err)
	}
	run = must[api.Run](t)(c.CancelRun(t.Context(), api.Cancel{ID: run.ID, Reason: "too many"}))
	if run.Status != api.Canceled || run.CanceledBy != api.Admin || run.CancelReason != "too many" {
		t.Errorf("the canceled run is %+v, want Canceled by admin with the reason", run)
	}
}
