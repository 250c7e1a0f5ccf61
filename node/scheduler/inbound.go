package scheduler

import (
	"encoding/json/v2"
	"errors"
	"sync"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
)

// errorLengthMax is how many bytes are logged of an error that may quote a message.
const errorLengthMax = 200

// inbound receives what executors and other nodes send.
type inbound struct {
	cfg        *Config
	loop       *loop
	leadership *leadership
	dispatcher *dispatcher
	attempts   *attempts
	questions  *questions
	hashes     *hashes

	since time.Time // see Scheduler.WaitHeartbeats

	mu    sync.Mutex
	stops []func() // they end the subscriptions
}

// subscribe begins to receive.
func (i *inbound) subscribe() error {
	i.mu.Lock()
	defer i.mu.Unlock()

	// This comes first, since runs may follow the first heartbeat.
	stop, err := i.attempts.publisher.start(func(message uint64) {
		i.loop.post(func() { i.attempts.undelivered(message) })
	})
	if err != nil {
		return err
	}
	i.stops = append(i.stops, stop)

	i.since = time.Now()
	handlers := map[string]func(string, []byte){
		i.cfg.Prefix.HeartbeatAll(): receive(i, "heartbeat", func(from string, h *wire.Heartbeat) {
			if from == h.Name {
				i.loop.post(func() { i.dispatcher.heartbeat(*h) })
			}
		}),
		i.cfg.Prefix.ReportAll(): receive(i, "report", func(from string, reports *wire.Reports) {
			i.loop.post(func() {
				for n := range *reports {
					i.attempts.report(from, (*reports)[n].Data)
				}
			})
		}),
		i.cfg.Prefix.ScheduleAll(): receive(i, "question", func(from string, q *wire.CallbackRequest) {
			i.loop.post(func() { i.questions.ask(from, *q) })
		}),
	}
	if !i.cfg.Alone {
		handlers[i.hashes.subject("*")] = i.hashes.receive
	}
	for subject, handle := range handlers {
		stop, err := i.cfg.Bus.Subscribe(subject, handle)
		if err != nil {
			return err
		}
		i.stops = append(i.stops, stop)
	}
	return nil
}

// unsubscribe ends the subscriptions. It may be called twice.
func (i *inbound) unsubscribe() {
	i.mu.Lock()
	defer i.mu.Unlock()
	for _, stop := range i.stops {
		stop()
	}
	i.stops = nil
}

// receive decodes and checks messages of executors. It ignores and logs invalid ones.
func receive[M any, P interface {
	*M
	Check() error
}](i *inbound, kind string, handle func(from string, m P)) func(string, []byte) {
	return func(subject string, body []byte) {
		m := P(new(M))
		if _, always := any(m).(*wire.Heartbeat); !always && !i.leadership.leads.Load() {
			return // the leader takes it
		}
		from := wire.Sender(subject)
		err := json.Unmarshal(body, m)
		if h, ok := any(m).(*wire.Heartbeat); ok && err == nil && h.Version != wire.Version {
			i.cfg.Logger.Warn("an executor gets no runs, as it speaks another version of the protocol: install this node's release of Belfry there", "executor", from, "executor_version", h.Version, "node_version", wire.Version)
			return
		}
		if err == nil {
			err = m.Check()
		}
		if !wire.ValidName(from) {
			from, err = "", errors.New("the sender's name is not valid for an executor")
		}
		if err != nil {
			text := err.Error()
			i.cfg.Logger.Warn("ignored a malformed message of an executor: install this node's release of Belfry there", "executor", from, "kind", kind, "error", text[:min(len(text), errorLengthMax)])
			return
		}
		handle(from, m)
	}
}
