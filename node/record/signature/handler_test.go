package signature_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/record/signature"
)

func TestWhichHandlersTakeTheData(t *testing.T) {
	task := func(parameters string) signature.Signature {
		return signature.Of(&eventlog.FunctionSpec{Task: eventlog.Task{Name: "t", Signature: parameters}})
	}

	for parameters, fits := range map[string]bool{
		"a, b=1": true, "**data": true, "a, c=2, **data": true,
		"": false, "a": false, "a, b": false, "error, **data": false, "request, exc, traceback": false,
	} {
		if got := signature.HandlerWarning("f", task("a: int, b=1"), "h", task(parameters)); (got == "") != fits {
			t.Errorf("(%s): got %q, want a warning: %t", parameters, got, !fits)
		}
	}

	for _, code := range []string{"from shop import execute", "@wrap\ndef execute(current_user, error): pass"} {
		if got := signature.HandlerWarning("f", task("a"), "h", signature.Read(code)); got != "" {
			t.Errorf("%q: got %q, want no warning", code, got)
		}
	}
}
