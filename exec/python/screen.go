package python

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/exec/secretmask"
	"github.com/belfryhq/belfry/exec/wire"
)

// screen checks what a run stores for secrets, and warns in the output of that run.
type screen struct {
	mask  mask
	guard guard
	out   *output
}

// screen returns that of the present run.
func (w *worker) screen() screen { return screen{w.mask, w.guard, w.proc.pipes.out} }

// warn adds a warning to the run's output if a value contains secrets. It does not mask them there,
// because the caller or the next function needs the value.
func (s screen) warn(what, value string) {
	if names := s.mask.Variables(value); names != "" {
		s.out.warn(what + " contains the value of " + names + " and is stored with it: leave out what is secret")
	}
}

// screenDone takes stored secrets out of what the end of an attempt stores, and warns of other secrets there.
func (s screen) screenDone(spec *wire.RunSpec, done *wire.Outcome) {
	if done.Wait != nil {
		s.guard.screenTrace(&done.Wait.Trace)
	}

	leak := cmp.Or(s.guard.check("a call or a wait", done.Wait), s.maskOutcome(spec, done))
	if leak != nil {
		*done = leak.outcome()
	}

	s.warn("the result", string(done.Result))
	s.warnOfCalls(done.Wait)
}

// warnOfCalls warns of secrets in the data of a wait, which may be nil.
func (s screen) warnOfCalls(wait *wire.Wait) {
	if wait == nil {
		return
	}

	var data []byte
	for _, call := range wait.Calls {
		data = append(data, call.Data...)
	}
	s.warn("the data of the call "+strconv.Quote(wait.Name), string(data))
}

// explain puts the last line on standard error in front of Python's message if a program or a script has failed. That
// message has only a command or an exit status, and lists show the beginning.
func (s screen) explain(answer response) {
	e := answer.Done.Error
	if e == nil {
		return
	}
	line := ""
	message := e.Message
	if e.Type == errorProgram {
		line = cmp.Or(s.mask.Text(answer.Stderr), s.out.lastOfPrograms())
	} else if _, err := strconv.Atoi(message); err == nil && e.Type == errorExit {
		line = s.out.lastError()
		message = "exit status " + message
	}
	line = strings.TrimSpace(line)
	if line != "" {
		e.Message = cut(line, errorLineBytesMax) + " (" + message + ")"
	}
}

// maskOutcome masks the result of a run. It refuses a secret if the leader would give a caller the masked result.
func (s screen) maskOutcome(spec *wire.RunSpec, done *wire.Outcome) *leakError {
	done.Unmasked = nil                                                                          // forged
	if s.guard.mask.None() || len(done.Result) > wire.ResultBytesMax || !done.Result.IsValid() { // bounded refuses the last two
		return nil
	}

	done.Result, done.Unmasked = s.guard.maskResult(done.Result)
	if done.Unmasked == nil {
		return nil
	}

	names := namesOf(done.Unmasked.Secrets)
	if !spec.EncryptsResults && spec.Source.Kind == "call" {
		return &leakError{what: "the result for the caller", names: names, needsUpgrade: true}
	}

	s.out.warn("the result contains the secret " + names + ", so Belfry shows " + secretmask.Masked +
		" in its place: if the value is not confidential, store it with belfry variable set")
	return nil
}

// enqueueRefusal answers a request of the Python client that contains a stored secret.
func (s screen) enqueueRefusal(leak *leakError) wire.CallbackResult {
	s.out.warn("the client enqueues the secret " + leak.names + ": leave the value out, since readers of an item see its data")
	return wire.CallbackResult{Error: &wire.CallbackError{Code: "forbidden", Message: leak.Error()}}
}
