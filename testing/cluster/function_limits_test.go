package cluster_test

import (
	"reflect"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// A function has the default limits or those of its create and updates, also after a restart of the node.
func TestTheLimitsOfAFunction(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t)
	p.Start()
	c := p.Client(api.Admin)
	code := "def execute(current_user, **kwargs):\n    return 1\n"
	processes, files := 8, 64
	in := api.FunctionInput{
		ID: "fun_0000000000000000limits", Name: new("limits"), Code: &code, Isolation: new("fresh"), Sandbox: new("none"), CPULimit: new("90s"),
		ProcessLimit: &processes, FileLimit: &files, OutputLimit: new("64KiB"), Env: &[]string{"API_KEY"},
	}
	check := func(when string, got api.Function, err error, want api.Function) {
		t.Helper()
		if err != nil {
			t.Fatal(when, err)
		}
		want.Meta, want.Code, want.Version, want.Description = got.Meta, code, 1, ""
		want.Timeout, want.MemoryLimit, want.Retry, want.OnExecutorLoss, want.Pool = got.Timeout, got.MemoryLimit, got.Retry, got.OnExecutorLoss, got.Pool
		want.SecretNote = want.Note
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s: the function is %+v, want %+v", when, got, want)
		}
	}
	defaults := api.Function{FunctionSpec: eventlog.FunctionSpec{Isolation: "warm", ProcessLimit: 64, FileLimit: 256, OutputLimit: 1 << 20, Env: []string{}}}
	check("created without limits", create(t, c, "plain", code), nil, defaults)
	want := api.Function{FunctionSpec: eventlog.FunctionSpec{Isolation: "fresh", Sandbox: "none", CPULimit: 90e9, ProcessLimit: 8, FileLimit: 64, OutputLimit: 64 << 10, Env: []string{"API_KEY"}}}
	want.Note = "API_KEY has no value in pool default, so runs fail: store it under Secrets in the web UI, or with belfry secret set API_KEY, or belfry variable set API_KEY VALUE if it is not confidential"
	for _, when := range []string{"created", "created again"} {
		got, err := c.Functions().Create(t.Context(), in)
		check(when, got, err, want)
	}
	other := in
	other.Env = &[]string{"OTHER"}
	if _, err := c.Functions().Create(t.Context(), other); err == nil {
		t.Error("a second create with the same id and another env succeeds, want an error")
	}
	want.Isolation, want.CPULimit, want.Env = "warm", 0, []string{}
	want.Note = ""
	got, err := c.Functions().Update(t.Context(), api.FunctionInput{ID: in.ID, Isolation: new("warm"), CPULimit: new("0s"), Env: &[]string{}})
	check("updated", got, err, want)
	p.Kill()
	p.Start()
	c = p.Client(api.Admin)
	got, err = c.Functions().Get(t.Context(), "limits")
	check("after a restart", got, err, want)
	got, err = c.Functions().Get(t.Context(), "plain")
	check("after a restart", got, err, defaults)
	cluster.Judge(t, p.Conn())
}
