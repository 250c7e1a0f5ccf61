package cli

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// functionTemplates is the command that shows the ready functions.
func functionTemplates(example string) verb {
	columns := []column[api.FunctionTemplate]{
		{"NAME", func(t api.FunctionTemplate) string { return t.Name }},
		{"NEEDS", func(t api.FunctionTemplate) string { return strings.Join(t.Env, ",") }},
		{"DESCRIPTION", func(t api.FunctionTemplate) string { return t.Description }},
	}
	return verb{
		name: "templates", usage: "list the ready functions that send messages to people, or print the code of one", argument: "[NAME]", example: example,
		do: func(ctx context.Context, s *session) error {
			if s.line.arg() == "" {
				return askAndPrint(ctx, s, "function", "templates", api.TemplatesInput{}, func(all api.FunctionTemplates) error {
					return s.term.print(table(columns, all.Templates, true))
				})
			}
			t, err := templateNamed(ctx, s.conn, s.line.arg())
			switch {
			case err != nil:
				return err
			case s.line.json():
				return s.term.printAsJSON(t)
			}
			return s.term.print(t.Code)
		},
	}
}

// templateNamed asks Belfry for a ready function. With "" it returns the first one.
func templateNamed(ctx context.Context, conn *connection, name string) (t api.FunctionTemplate, err error) {
	c, err := conn.client(ctx)
	if err != nil {
		return t, err
	}
	all, err := c.FunctionTemplates(ctx)
	if err != nil {
		return t, err
	}
	var names []string
	for _, t := range all.Templates {
		if name == "" || strings.EqualFold(t.Name, name) {
			return t, nil
		}
		names = append(names, t.Name)
	}
	return t, api.Errorf(api.NotFound, "", "there is no template %q: use one of %s", name, strings.Join(names, ", "))
}

// createFunction is function create. With --template, a ready function has the fields whose flags are not given.
func createFunction(n entity[api.Function]) verb {
	v := n.create(func(ctx context.Context, s *session, record map[string]any) error {
		name := s.line.flags.String("template")
		if name == "" {
			if missing := slices.IndexFunc(n.required(), func(flag string) bool { return !s.line.flags.IsSet(flag) }); missing >= 0 {
				return usagef("create needs --%s: see belfry function create --help", n.required()[missing])
			}
			return nil
		}
		t, err := templateNamed(ctx, s.conn, name)
		given := maps.Clone(record)
		maps.Copy(record, map[string]any{"name": t.Name, "description": t.Description, "code": t.Code, "env": t.Env, "retry": t.Retry})
		maps.Copy(record, given)
		return err
	})
	v.required = nil
	v.flags = append(v.flags, textFlag("template", "begin with the ready function `NAME`: slack, email, email-to or webhook. Other flags replace its fields"))
	return v
}

// noteTemplate says what a function from a template needs next.
func noteTemplate(s *session, f api.Function) {
	if s.line.flags.String("template") == "" {
		return
	}
	if len(f.Env) > 0 {
		s.term.note("it needs %s in the --secrets-file of its executor, which reads the file when it starts, and at belfry cluster reload", strings.Join(f.Env, ", "))
	}
	s.term.note("send a test message with: belfry function run %q --test", f.Name)
}

// testCall is the request that sends a test message. All ready functions take the same data, so a copy may have any name.
func testCall(ctx context.Context, s *session, call api.Call) (api.Call, error) {
	if call.Data != nil {
		return call, usagef("--test and --data are both given: keep one")
	}
	t, err := templateNamed(ctx, s.conn, "")
	call.Data, call.Try = t.Test, true
	return call, err
}

// stopFailedTest waits for the first attempt of a test, and cancels the run if that has failed. Else a person would wait for
// all retries, such as when the executor lacks a secret.
func stopFailedTest(ctx context.Context, s *session, run string, timeout time.Duration) error {
	waiting, stop := context.WithTimeout(ctx, timeout)
	defer stop()
	first, err := followRun(waiting, s, api.RunLogsInput{ID: run, Attempt: new(1), After: api.FirstOutput}, func(eventlog.LogLine) error { return nil })
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("the test has not ended within %v: see belfry run get %s", timeout, run)
	}
	if err != nil {
		return fmt.Errorf("the test has not ended: see belfry run get %s: %w", run, err)
	}
	if first.Error == nil {
		return nil
	}
	if c, err := s.conn.client(ctx); err == nil && first.Status != api.Failed {
		_, _ = c.Ask(ctx, "run", "cancel", api.Cancel{ID: run, Reason: "the test has failed"}) // if it goes on, it only sends a test
	}
	return fmt.Errorf("the test has failed: %s: %s", first.Error.Type, first.Error.Message)
}
