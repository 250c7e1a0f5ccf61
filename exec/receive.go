package exec

import (
	"context"
	"encoding/json/v2"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/exec/wire"
)

// receiver handles the messages of the nodes in the order of arrival. Only its goroutine uses it, so it needs no lock.
type receiver struct {
	log            *slog.Logger
	conn           *connection
	work           *workload
	questions      *questions
	checks         *checks
	resolutions    *resolutions
	trials         *resolutions // with places of their own, as downloads take long
	reloads        *reloads
	erasures       *erasures
	logStream      *logStream // may be nil
	reporter       reporter
	heartbeatEvery time.Duration // see Config.HeartbeatEvery

	rival     rival
	joined    chan struct{} // closed once a leader has asked for our state
	nameTaken chan struct{} // closed once it is certain that another executor has our name
}

func (r *receiver) receive(ctx context.Context) {
	for {
		select {
		case msg := <-r.conn.inbox:
			if err := r.handle(msg); err != nil {
				r.log.Debug("message ignored", "subject", msg.Subject, "error", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// handle acts on a message, or returns why it ignores it. The sender gets no answer then: either
// another leader has replaced it, or it has sent the message twice.
func (r *receiver) handle(msg *nats.Msg) error {
	now := time.Now()
	verb, toExecutor := strings.CutPrefix(msg.Subject, r.conn.prefix.ExecSubject(r.conn.name, ""))
	if !toExecutor {
		return decode(msg, func(m *wire.Run) error { return r.onRun(m, now) })
	}
	if strings.HasPrefix(verb, wire.VerbLogged+".") && r.logStream != nil {
		r.logStream.onAnswer(msg)
		return nil
	}
	switch verb {
	case wire.VerbStored:
		return decode(msg, func(m *wire.Stored) error { return r.work.stored(m, now) })
	case wire.VerbAlive:
		return decode(msg, func(m *wire.Alive) error { return r.onAlive(m, now) })
	case wire.VerbAsk:
		return decode(msg, func(m *wire.Ask) error { return r.onAsk(msg, m, now) })
	case wire.VerbCancel:
		return decode(msg, func(m *wire.Cancel) error { return r.onCancel(m, now) })
	case wire.VerbRecall:
		return decode(msg, func(m *wire.Recall) error { return r.onRecall(m, now) })
	case wire.VerbScheduled:
		return decode(msg, func(m *wire.CallbackReply) error { return r.onCallbackReply(m, now) })
	case wire.VerbNameTaken:
		return decode(msg, func(m *wire.NameTaken) error { return r.onNameTaken(m, now) })
	case wire.VerbCheck:
		return decode(msg, func(m *checkRequest) error { r.checks.begin(msg, m); return nil })
	case wire.VerbResolve:
		return decode(msg, func(m *wire.Resolve) error { r.resolutions.resolve(msg, m); return nil })
	case wire.VerbTry:
		return decode(msg, func(m *wire.Try) error { r.trials.try(msg, m); return nil })
	case wire.VerbReload:
		r.reloads.begin(msg)
		return nil
	}
	return errMalformed
}

func decode[T any](msg *nats.Msg, handle func(*T) error) error {
	v := new(T)
	if json.Unmarshal(msg.Data, v) != nil {
		return errMalformed
	}
	return handle(v)
}

// onRun accepts each attempt of a message that it can.
func (r *receiver) onRun(m *wire.Run, now time.Time) (ignored error) {
	for _, run := range m.Split() {
		if err := r.work.accept(run, now); errors.Is(err, errCodeMissing) {
			r.conn.sendReports(r.reporter.report(run, wire.Outcome{Kind: wire.CodeMissing}))
		} else if err != nil {
			ignored = err
		}
	}
	return ignored
}

func (r *receiver) onCancel(m *wire.Cancel, now time.Time) error {
	reports, err := r.work.cancel(m, now)
	r.conn.sendReports(reports...)
	return err
}

func (r *receiver) onRecall(m *wire.Recall, now time.Time) error {
	reports, err := r.work.recall(m, now)
	r.conn.sendReports(reports...)
	return err
}

func (r *receiver) onAlive(m *wire.Alive, now time.Time) error {
	err := r.work.introduce(introduction{name: m.Owner, stream: m.Stream, epoch: m.Epoch}, now)
	if err != nil {
		return err
	}

	r.erasures.hear(m.Erasure)
	return nil
}

// onAsk answers with a heartbeat. It includes the effect of all messages that arrived before. A node without an epoch gets
// an answer and does not lead.
func (r *receiver) onAsk(msg *nats.Msg, m *wire.Ask, now time.Time) error {
	if m.Incarnation != "" && m.Incarnation != r.reporter.incarnation {
		return errIncarnation
	}
	var epoch uint64
	for _, n := range m.Epochs {
		epoch = max(epoch, n)
	}
	if epoch > 0 {
		if err := r.work.introduce(introduction{m.Owner, m.Stream, epoch, m.Replaces}, now); err != nil {
			return err
		}
	}
	closeOnce(r.joined)
	if msg.Reply == "" {
		return nil
	}

	// Tasks and attempts may not fit one message. A node asks for the tasks without an epoch.
	answer := r.work.describe()
	if epoch == 0 && answer.App != nil {
		answer.Attempts = nil
		answer.Progress = nil
		answer.App = answer.App.Page(m.DefinitionsFrom)
	} else {
		answer = brief(*answer)
	}
	r.conn.answer(msg, answer)
	return nil
}

// onCallbackReply passes the answer of the leader to the run that waits for it.
func (r *receiver) onCallbackReply(m *wire.CallbackReply, now time.Time) error {
	if err := r.work.hear(m.Stream, m.Incarnation, m.Epoch, now); err != nil {
		return err
	}
	r.questions.answer(m.Number, m.Answer)
	return nil
}

// onNameTaken handles the message that another executor with our name is alive.
func (r *receiver) onNameTaken(m *wire.NameTaken, now time.Time) error {
	if m.Incarnation != r.reporter.incarnation {
		return errIncarnation
	}
	found, taken := r.rival.alive(now, time.Duration(m.SilentMS)*time.Millisecond+r.heartbeatEvery)
	if found {
		r.log.Warn("another executor had this name a moment ago: if it still runs, rename one of them", "node", m.Owner)
	}
	if taken {
		closeOnce(r.nameTaken)
	}
	return nil
}

// closeOnce closes a channel unless it is closed already. Only the receiver closes these channels.
func closeOnce(c chan struct{}) {
	select {
	case <-c:
	default:
		close(c)
	}
}
