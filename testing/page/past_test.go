package page_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/oklog/ulid/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/node/api"
	zonedb "github.com/belfryhq/belfry/node/clock/zone"
	"github.com/belfryhq/belfry/node/cluster/broker"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/node/storage/datadir"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/natstest"
)

// past writes the log of a node in fake time. The leader's code decides each event, and past plays the executor.
type past struct {
	t     *testing.T
	log   eventlog.Log
	node  string
	zones zonedb.Database

	state *projection.State
	seq   uint64
	now   eventlog.Time

	failure *eventlog.Error // while it is set, runs fail
	lastRun string
}

// givePast replaces the log of a new node with the one that story writes. It leaves the node stopped.
func givePast(t *testing.T, process *cluster.Process, begin string, story func(*past)) {
	t.Helper()
	process.Start() // names the stream
	p := &past{t: t, state: projection.NewState()}
	p.check(process.Stop())
	p.check(os.RemoveAll(filepath.Join(process.Dir, datadir.StoreDir)))

	ctx := t.Context()
	server := must(broker.Start(ctx, broker.Config{Addr: "127.0.0.1:0", StoreDir: filepath.Join(process.Dir, "nats")}))(t)
	defer server.Stop()
	conn := must(server.NodeConn("past"))(t)
	first := must(must(jetstream.Open(ctx, conn, jetstream.Config{}))(t).Get(ctx, 1))(t)
	election := must(eventlog.Decode(first.Body))(t)[0].Data.(*eventlog.NodeElected)

	p.check(natstest.JetStream(t, conn).DeleteStream(ctx, cluster.Stream))
	p.check(jetstream.Create(ctx, conn, jetstream.Config{Replicas: 1}))
	p.log = must(jetstream.Open(ctx, conn, jetstream.Config{}))(t)
	p.node = first.Node

	p.until(begin)
	p.commit(command.Elected(p.by(eventlog.System), p.node, p.state, *election))
	story(p)
}

func (p *past) check(err error) {
	p.t.Helper()
	if err != nil {
		p.t.Fatal(err)
	}
}

func (p *past) by(user string) command.By {
	return command.By{User: user, Now: p.now, Cause: fmt.Sprint("~", p.seq), CauseIndex: -1, Zones: p.zones.Load}
}

// newID makes all ids in one partition, since a run must share that of its trigger.
func (p *past) newID(prefix string) string {
	for {
		id := ulid.MustNewDefault(p.now.Std()).String()
		if eventlog.HashPartition(id) == 1 {
			return prefix + id
		}
	}
}

func (p *past) create(user string, entity eventlog.Entity, body string) string {
	p.t.Helper()
	id := p.newID(api.Prefix(string(entity)))
	p.do(command.NewCreate(p.by(user), entity, []byte(body), id))
	return id
}

func (p *past) update(user string, entity eventlog.Entity, id, fields string) {
	p.t.Helper()
	body := command.ReadBody(fmt.Appendf(nil, `{"id": %q, %s}`, id, fields))
	p.do(command.NewUpdate(p.by(user), entity, body, p.newID(eventlog.PrefixRun)))
}

// do takes the results of a command's constructor.
func (p *past) do(c command.Command, err error) {
	p.t.Helper()
	p.check(err)
	p.commit(must(command.Decide(p.state, c))(p.t))
}

func (p *past) commit(events []eventlog.Event) {
	p.t.Helper()
	if len(events) == 0 {
		return
	}

	id := p.newID("")
	var encoded []eventlog.Encoded
	var before []uint64
	for n := range events {
		e := &events[n]
		e.ID = fmt.Sprint(id, ".", n)
		e.Source = "/belfry/" + p.node
		e.Prev = p.state.SeqOf(e)
		encoded = append(encoded, must(eventlog.Encode(e))(p.t))
		before = append(before, e.Prev)
	}
	p.check(p.log.Append(p.t.Context(), p.node, p.seq, id, eventlog.AppendCommit(nil, encoded, before)))

	p.seq++
	for n := range events {
		p.state.Evolve(&events[n], projection.At{Seq: p.seq})
	}
}

// until fires and runs all that is due up to a time in the user's zone, such as "2024-11-05 12:00".
func (p *past) until(local string) {
	p.t.Helper()
	end := eventlog.TimeOf(must(time.ParseInLocation("2006-01-02 15:04", local, p.zones.Load(zone)))(p.t))
	for {
		next, found := p.state.NextDue()
		if !found || next > end {
			p.now = end
			return
		}

		p.now = max(p.now, next)
		trigger := p.state.TakeOccurrence(p.now)
		if trigger != nil {
			p.do(command.FireTrigger{By: p.by(eventlog.System), ID: trigger.ID, Run: p.newID(eventlog.PrefixRun)}, nil)
		}

		due := p.state.TakeDue(p.now)
		if due != nil {
			p.execute(due.ID)
		}
	}
}

func (p *past) execute(run string) {
	p.t.Helper()
	p.lastRun = run
	p.do(command.ClaimJob{By: p.by(eventlog.System), ID: run, Executor: "past", Incarnation: "1", Pool: "default"}, nil)

	function := p.state.Record(eventlog.EntityFunction, p.state.Job(run).Target, true)
	report := command.Reported{FunctionVersion: command.VersionOf(function), Started: p.now.Std(), Result: []byte("null")}
	p.now += 2000
	report.Finished = p.now.Std()

	finish := command.FinishAttempt{By: p.by(eventlog.System), ID: run, Attempt: 1, Executor: "past", Incarnation: "1", Reported: report}
	if p.failure != nil {
		finish.Ending = command.EndedFailed
		finish.Error = *p.failure
	}
	p.do(finish, nil)
}
