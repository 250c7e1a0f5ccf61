package exec_test

import (
	"strconv"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

func clientRequest(n int) wire.Item {
	return wire.Item{Name: strconv.Itoa(n), Operation: "item.create", RequestID: strconv.Itoa(n), Data: []byte("{}")}
}

func (h *schedulingHarness) wantRefusal(code string) {
	h.t.Helper()
	if got := (<-h.results).answer.Error; got == nil || got.Code != code {
		h.t.Errorf("got the error %+v, want %s", got, code)
	}
}

func TestARunEnqueuesMoreThanItMaySchedule(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		for n := range wire.ScheduledItemsMax + 1 {
			h.schedule(h.t.Context(), clientRequest(n))
			if !h.isWaiting() {
				h.t.Fatalf("request %d has ended with %+v", n, <-h.results)
			}

			h.answer(h.newQuestions()[0], "", func(m *wire.CallbackReply) { m.Answer.Response = new(wire.Response) })
			<-h.results
		}
	})
}

func TestRetriesEndBeforeTheLeaderForgetsARequestID(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		began := time.Now()
		h.schedule(h.t.Context(), clientRequest(1))

		for h.isWaiting() {
			if time.Since(began) > 10*time.Minute {
				h.t.Fatal("the executor still sends the request")
			}
			h.sleep(10 * wire.ReportEvery)
			h.newQuestions()
		}
		h.wantRefusal("timeout")
	})
}

func TestRetriesEndAtTheTimeoutOfTheClient(t *testing.T) {
	inSchedulingBubble(t, func(h *schedulingHarness) {
		request := clientRequest(1)
		request.TimeoutMS = 2000
		h.schedule(h.t.Context(), request)

		h.sleep(3 * time.Second)
		if h.isWaiting() {
			h.t.Fatal("the executor still sends the request")
		}
		h.wantRefusal("timeout")
	})
}
