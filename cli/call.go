package cli

import (
	"context"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// runNow is the command that makes a run of a function, a trigger or an
// automation.
func runNow(entity, takes, usage, example string, flags []cli.Flag, build func(context.Context, *session) (any, error)) verb {
	return runEntity().started(entity, verb{name: "run", usage: usage, argument: takes, example: example, flags: flags}, build)
}

// started completes a verb of another entity that creates a run or an item, and may wait for its end.
func (n entity[R]) started(of string, v verb, build func(context.Context, *session) (any, error)) verb {
	name := v.name
	v.flags = append(v.flags,
		boolFlag("wait", "wait until it has ended, then show what it printed and its result"),
		followWaiting(),
		textFlag("wait-timeout", "wait for this `DURATION` at most"),
	)
	v.do = func(ctx context.Context, s *session) error {
		req, err := build(ctx, s)
		if err != nil {
			return err
		}
		timeout, err := waitTimeout(s.line)
		if err != nil {
			return err
		}
		raw, err := askStart(ctx, s, of, name, req)
		if err != nil {
			return err
		}
		if of == "item" {
			noteEnded(s.term, raw)
		}
		if timeout == 0 {
			return n.row(s, raw)
		}
		record, err := decode[api.Meta](raw)
		if err != nil {
			return err
		}
		if s.line.flags.Bool("test") {
			if err := stopFailedTest(ctx, s, record.ID, timeout); err != nil {
				return err
			}
		}
		return await(ctx, s, n.name, record.ID, timeout)
	}
	return v
}

// noteEnded says that an item which a create answers with has run before, because its --id was used already.
func noteEnded(term *terminal, raw jsontext.Value) {
	item, err := decode[api.Item](raw)
	if err == nil && (item.Status == api.Completed || item.Status == api.Failed) {
		term.note("%s was created before and has already run: to run it again, choose another --id", item.ID)
	}
}

func callData() cli.Flag {
	return textFlag("data", "its arguments, a `JSON` object; @FILE reads a file")
}

// callRequest is the request to run the function or automation of the argument.
func callRequest(ctx context.Context, s *session) (any, error) {
	data, err := s.line.data("data")
	if err == nil {
		err = s.line.refuseEmpty()
	}
	call := api.Call{ID: s.line.arg(), Data: data, Try: s.line.flags.Bool("try"), Key: s.line.key(), Again: s.line.flags.String("again")}
	if err == nil && s.line.flags.Bool("test") {
		return testCall(ctx, s, call)
	}
	return call, err
}

// callFlags are the flags of callRequest.
func callFlags() []cli.Flag {
	return []cli.Flag{callData(), textFlag("key", "your own `KEY` for the run: no other open item or run has it"), textFlag("again", againHelp)}
}

func runFunction(takes, example string) verb {
	return runNow("function", takes, "run it now", example, append(callFlags(),
		boolFlag("try", "it is only a try: its failure needs no attention"),
		boolFlag("test", "send a test message with a function from a template, and wait for the end"),
	), callRequest)
}

// target is the name of the function, or the automation, that a record runs.
func target(function, automation eventlog.Ref) string {
	if automation.ID != "" {
		return nameOrID(automation)
	}
	return nameOrID(function)
}
