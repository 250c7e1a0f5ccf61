package python_test

import (
	"context"
	"testing"

	"github.com/belfryhq/belfry/exec/wire"
)

func TestASecretInTracestateIsDroppedAndTheItemIsStored(t *testing.T) {
	t.Parallel()
	j := job(t, execute("from valstorm.client._executor import create_in_run\ncreate_in_run({'function': 'mail'})"))
	j.Env = []string{"VENDOR_KEY"}
	j.Secrets = []wire.Secret{{Name: "VENDOR_KEY", Value: "k3j4h5g6f7d2"}}
	j.Trace = wire.Trace{Parent: "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01", State: "vendor=k3j4h5g6f7d2"}

	var got wire.Trace
	j.Schedule = func(_ context.Context, item wire.Item) (wire.CallbackResult, error) {
		got = item.Trace
		return wire.CallbackResult{Response: &wire.Response{Body: []byte(`{}`)}}, nil
	}
	completed(t, borrow(t), j, new(any))

	if want := (wire.Trace{Parent: j.Trace.Parent}); got != want {
		t.Errorf("the item has the context %v, want %v", got, want)
	}
}
