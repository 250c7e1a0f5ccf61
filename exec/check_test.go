package exec_test

import (
	"context"
	"encoding/json/v2"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// check asks the executor to check code. The answer arrives on the channel.
func (h *harness) check(code string) <-chan wire.Checked {
	h.t.Helper()
	answers := make(chan wire.Checked, 1)
	inbox := h.nc.NewInbox()
	sub, err := h.nc.Subscribe(inbox, func(m *nats.Msg) {
		var c wire.Checked
		if err := json.Unmarshal(m.Data, &c); err != nil {
			h.t.Error(err)
		}
		answers <- c
	})
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(func() { _ = sub.Unsubscribe() })
	data, err := json.Marshal(wire.Check{Name: "f", Code: code})
	if err != nil {
		h.t.Fatal(err)
	}
	if err := h.nc.PublishRequest(wire.DefaultPrefix.ExecSubject(name, wire.VerbCheck), inbox, data); err != nil {
		h.t.Fatal(err)
	}
	h.settle()
	return answers
}

// The answer to a check names the error in the code, or says why the code cannot be checked.
func TestCheckAnswers(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1}, func(h *harness) {
		h.runtime.onCheck = func(_ context.Context, code string) (*wire.CodeError, error) {
			switch code {
			case "bad":
				return &wire.CodeError{Message: "no", Line: 2, Column: 3}, nil
			case "broken":
				return nil, errors.New("no Python")
			}
			return nil, nil
		}
		if c := <-h.check("good"); c.Error != nil || c.Unavailable != "" {
			t.Errorf("good code: got %+v, want no error", c)
		}
		if c := <-h.check("bad"); c.Error == nil || *c.Error != (wire.CodeError{Message: "no", Line: 2, Column: 3}) {
			t.Errorf("bad code: got %+v, want the error with its position", c)
		}
		if c := <-h.check("broken"); c.Unavailable != "no Python" {
			t.Errorf("a broken runtime: got %+v, want its error", c)
		}
	})
}

func TestSlowChecksDoNotDelayRuns(t *testing.T) {
	inBubble(t, exec.Config{Slots: 1, CheckMax: 3 * time.Second}, func(h *harness) {
		h.runtime.onCheck = func(ctx context.Context, _ string) (*wire.CodeError, error) {
			<-ctx.Done()
			return nil, context.Cause(ctx)
		}
		var waiting []<-chan wire.Checked
		for range 64 {
			waiting = append(waiting, h.check("slow"))
		}
		if c := <-h.check("one more"); !strings.Contains(c.Unavailable, "too many checks") {
			t.Errorf("got %+v for one check too many, want it refused", c)
		}
		h.send(h.run("r1", 100))
		h.complete("r1")
		h.wantReport(wire.Completed)
		h.sleep(3 * time.Second)
		for _, answer := range waiting {
			if c := <-answer; !strings.Contains(c.Unavailable, "no time") {
				t.Errorf("got %+v for a slow check, want it to run out of time", c)
			}
		}
	})
}
