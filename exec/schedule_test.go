package exec_test

import (
	"context"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec"
	"github.com/belfryhq/belfry/exec/wire"
)

// schedulingHarness has a running attempt of "r1" whose code schedules items.
type schedulingHarness struct {
	*harness
	questions chan *nats.Msg      // questions to the leader
	results   chan scheduleResult // what schedule returned to the code
}

// scheduleResult is what the code gets from schedule.
type scheduleResult struct {
	answer wire.CallbackResult
	err    error
}

// inSchedulingBubble runs a test in simulated time.
func inSchedulingBubble(t *testing.T, test func(h *schedulingHarness)) {
	inBubble(t, exec.Config{Slots: 4}, func(base *harness) {
		h := &schedulingHarness{base, make(chan *nats.Msg, 16), make(chan scheduleResult, 1)}
		if _, err := h.nc.ChanSubscribe(wire.DefaultPrefix.ScheduleAll(), h.questions); err != nil {
			t.Fatal(err)
		}
		h.send(h.run("r1", 100))
		test(h)
	})
}

// schedule schedules an item as the code of r1 does. The result arrives on the channel results.
func (h *schedulingHarness) schedule(ctx context.Context, item wire.Item) {
	h.t.Helper()
	callbacks := h.runtime.call("r1").callbacks
	go func() {
		answer, err := callbacks.Schedule(ctx, item)
		h.results <- scheduleResult{answer, err}
	}()
	h.settle()
}

// newQuestions returns the questions to the leader since its last call.
func (h *schedulingHarness) newQuestions() (all []wire.CallbackRequest) {
	h.t.Helper()
	h.settle()
	for {
		select {
		case msg := <-h.questions:
			var m wire.CallbackRequest
			h.decode(msg.Data, &m)
			if wire.Sender(msg.Subject) != name || msg.Subject != wire.DefaultPrefix.ScheduleSubject(name, m.Partition) {
				h.t.Errorf("got a question on the subject %s", msg.Subject)
			}
			all = append(all, m)
		default:
			return all
		}
	}
}

// answer answers a question with the id of an item, as the leader does. change may change the answer before.
func (h *schedulingHarness) answer(q wire.CallbackRequest, id string, change func(*wire.CallbackReply)) {
	h.t.Helper()
	m := wire.CallbackReply{
		Stream: q.Stream, Incarnation: q.Incarnation, Partition: q.Partition, Epoch: 10, Number: q.Number,
		Answer: wire.CallbackResult{ID: id},
	}
	if change != nil {
		change(&m)
	}
	h.publish(wire.DefaultPrefix.ExecSubject(name, wire.VerbScheduled), m)
}

// isWaiting says whether the code still waits for its answer.
func (h *schedulingHarness) isWaiting() bool { return len(h.results) == 0 }

func item(name string) wire.Item {
	return wire.Item{Name: name, Function: jsontext.Value(`"f"`), After: "1s"}
}

// A question is repeated until the leader answers it.
func TestAQuestionIsRepeatedUntilItIsAnswered(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		h.schedule(h.t.Context(), item("next"))
		first := h.newQuestions()
		if len(first) != 1 || first[0].Run != "r1" || first[0].Attempt != 1 || first[0].Item.Name != "next" {
			t.Fatalf("got questions %+v, want one of r1 for the item next", first)
		}
		h.sleep(2 * wire.ReportEvery)
		again := h.newQuestions()
		if len(again) < 1 || fmt.Sprint(again[0]) != fmt.Sprint(first[0]) {
			t.Fatalf("got repeated questions %+v, want %+v", again, first[0])
		}
		for why, change := range map[string]func(*wire.CallbackReply){
			"another stream":      func(m *wire.CallbackReply) { m.Stream = "other" },
			"another incarnation": func(m *wire.CallbackReply) { m.Incarnation = "other" },
			"a past epoch":        func(m *wire.CallbackReply) { m.Epoch = 9 },
		} {
			h.answer(first[0], "sci_wrong", change)
			h.wantIgnored(why, 1)
		}
		h.answer(first[0], "sci_other", func(m *wire.CallbackReply) { m.Number++ })
		if !h.isWaiting() {
			t.Fatalf("got %+v from the answer to another question", <-h.results)
		}
		h.answer(first[0], "sci_1", nil)
		if got := <-h.results; got.err != nil || got.answer.ID != "sci_1" {
			t.Errorf("got %+v, want the item sci_1", got)
		}
		h.sleep(2 * wire.ReportEvery)
		if more := h.newQuestions(); len(more) > 0 {
			t.Errorf("got questions %+v after the answer, want none", more)
		}
	})
}

// A repeated answer to one question does not answer the next one, even if both are for the same item.
func TestALateAnswerDoesNotAnswerTheNextQuestion(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		h.schedule(h.t.Context(), item("next"))
		first := h.newQuestions()[0]
		h.answer(first, "", func(m *wire.CallbackReply) { m.Answer.Error = &wire.CallbackError{Code: "not_found"} })
		if got := <-h.results; got.answer.Error == nil || got.answer.Error.Code != "not_found" {
			t.Fatalf("got %+v, want the error not_found", got)
		}
		h.schedule(h.t.Context(), item("next"))
		h.answer(first, "", func(m *wire.CallbackReply) { m.Answer.Error = &wire.CallbackError{Code: "not_found"} })
		if !h.isWaiting() {
			t.Fatalf("got %+v from the answer to the question before", <-h.results)
		}
		h.answer(h.newQuestions()[0], "sci_1", nil)
		if got := <-h.results; got.answer.ID != "sci_1" {
			t.Errorf("got %+v, want the item sci_1", got)
		}
	})
}

func TestAQuestionEndsWithItsRun(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		why := errors.New("the run is over")
		ctx, cancel := context.WithCancelCause(h.t.Context())
		h.schedule(ctx, item("next"))
		cancel(why)
		if got := <-h.results; !errors.Is(got.err, why) {
			t.Errorf("got %+v, want the error %v", got, why)
		}
		h.newQuestions()
		if h.sleep(2 * wire.ReportEvery); len(h.newQuestions()) > 0 {
			t.Error("the question was repeated after the end of its run")
		}
	})
}

func TestLimitsOfWhatARunSchedules(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		for what, i := range map[string]wire.Item{
			"a long name": item(string(make([]byte, wire.ScheduleBytesMax))),
			"much data":   {Name: "n", Function: jsontext.Value(`"f"`), After: "1s", Data: make(jsontext.Value, wire.DataBytesMax+1)},
		} {
			h.schedule(h.t.Context(), i)
			if got := <-h.results; got.answer.Error == nil || got.answer.Error.Code != "too_large" {
				t.Errorf("%s: got %+v, want the error too_large", what, got)
			}
		}
		if q := h.newQuestions(); len(q) > 0 {
			t.Errorf("got %d questions for items that are too large, want none", len(q))
		}
		for n := range wire.ScheduledItemsMax + 1 {
			h.schedule(h.t.Context(), item(fmt.Sprint(n)))
			if n < wire.ScheduledItemsMax {
				h.answer(h.newQuestions()[0], "sci_1", nil)
			}
			if got := <-h.results; (got.answer.Error != nil) != (n == wire.ScheduledItemsMax) {
				t.Fatalf("item %d: got %+v, want an error only after %d items", n, got, wire.ScheduledItemsMax)
			}
		}
		h.schedule(h.t.Context(), item("7")) // the same item again does not count
		h.answer(h.newQuestions()[0], "sci_1", nil)
		if got := <-h.results; got.answer.Error != nil {
			t.Errorf("the same item again: got %+v, want no error", got)
		}
	})
}
