package python

import (
	"github.com/go-json-experiment/json"

	"github.com/belfryhq/belfry/exec/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
)

// mask masks the output and the errors of code.
type mask = secretmask.Mask

// guard keeps stored secrets out of the data that events contain. It masks them in results, whose true form the leader
// encrypts. It refuses other data that code reads later, since that code would continue with a wrong value. For the
// exception, see passOn.
type guard struct {
	mask      mask
	inherited bool   // mask also has secrets from the steps of the present run
	ofCalls   mask   // the part of mask from the results of its calls
	warned    string // the last warning of passOn, which a loop would repeat
}

func newGuard(stored storedSecrets) (g guard) {
	for name, value := range stored.all {
		g.mask.AddGuarded(name, value)
	}
	return g
}

// extend returns a mask for output that also finds all that the guard finds.
func (g guard) extend(m mask) mask { return m.With(g.mask) }

// leakError says that a run wants to store a secret.
type leakError struct {
	what, names  string
	needsUpgrade bool // it is a result, which the cluster cannot encrypt yet
}

func (e *leakError) Error() string {
	remedy := "leave the value out, and read it from os.environ where it is needed; if it is not confidential, store it with belfry variable set"
	if e.needsUpgrade {
		remedy = "upgrade all nodes, which then encrypt such results, or leave the value out"
	}
	return e.what + " contains the secret " + e.names + ", so it is not stored: " + remedy
}

func (e *leakError) outcome() wire.Outcome {
	o := failed(errorSecretInData, e.Error())
	o.Final = true
	return o
}

// check returns nil unless the JSON of data contains a secret.
func (g guard) check(what string, data any) *leakError {
	if g.mask.None() {
		return nil
	}

	encoded, _ := json.Marshal(data, lenient) // it was read with these options
	if names := g.mask.Variables(string(encoded)); names != "" {
		return &leakError{what: g.mask.Text(what), names: names}
	}
	return nil
}

// screenTrace drops a tracestate that contains a secret, such as the id of a vendor's account. It must not fail the run.
func (g guard) screenTrace(trace *wire.Trace) {
	if trace.State != "" && g.check("tracestate", trace.State) != nil {
		trace.State = ""
	}
}

// checkQuestion checks what a worker asks the leader to store during a run.
func (g guard) checkQuestion(r *response) *leakError {
	switch {
	case r.Schedule != nil:
		g.screenTrace(&r.Schedule.Trace)
		return g.check("an item that the run schedules", r.Schedule)
	case r.File != nil:
		return g.check("the name of a file", r.File.Name)
	case r.Calls != nil:
		return g.check("a call or a wait", r.Calls.Stage)
	case r.Begin != nil:
		return g.check("the name of a step", r.Begin.Name)
	}
	return nil
}

// refuseEnqueue answers a request of the Python client. The run continues, since the client may still use HTTP.
func (w *worker) refuseEnqueue(requestID string, leak *leakError) {
	refusal := w.screen().enqueueRefusal(leak)
	_ = w.send(request{Scheduled: &stepAnswer{CallbackResult: refusal, RequestID: requestID}}) // the next receive has the error
}
