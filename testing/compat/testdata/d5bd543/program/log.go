package main

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/eventlog/jetstream"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// readLog stores and folds the events of an item with one step.
func readLog(ctx context.Context) {
	const id = "sci_01jxs7e8000000000000000002"
	attempt := eventlog.RunAttempt{Run: eventlog.RunOfItem(id), Attempt: 1}
	events := memlog.New(memlog.Faults{})
	state := projection.NewState()
	var seq uint64
	add := func(data eventlog.Payload) {
		e := eventlog.Event{
			ID: fmt.Sprint("e", seq), Entity: eventlog.EntityItem, Subject: id, Partition: eventlog.PartitionOf(eventlog.EntityItem, id),
			Time: 1000, Revision: seq + 1, Prev: seq, CauseIndex: -1, Data: data,
		}
		commit := eventlog.AppendCommit(nil, []eventlog.Encoded{of(eventlog.Encode(&e))}, []uint64{seq})
		must(events.Append(ctx, "n1", seq, e.ID, commit) == nil)
		seq++
		state.Evolve(&e, projection.At{Seq: seq})
	}
	all := func(*projection.Job) bool { return true }

	add(&eventlog.ItemCreated{Name: "mail", ItemSpec: eventlog.ItemSpec{RunDateTime: 500, Key: "lead/1"}})
	var waiting []string
	state.Waiting(func(job *projection.Job) { waiting = append(waiting, job.Name) })
	must(fmt.Sprint(waiting) == "[mail]" && !state.Held(state.Job(id)))
	items, next, done := state.ScanItemsWithKey("lead/", projection.Cursor{}, 1, 1, all)
	must(len(items) == 1 && next == projection.Cursor{Time: 1000, ID: id} && done)

	add(&eventlog.Claimed{RunAttempt: attempt})
	add(&eventlog.StepEnded{RunAttempt: attempt, Number: 1, Version: 1, RunStep: eventlog.RunStep{Name: "send"}})
	add(&eventlog.Completed{RunAttempt: attempt})
	must(of(eventlog.ReadJournal(ctx, events, id, seq)).Steps[0].Name == "send")
	runs, _, _ := state.ScanRuns(projection.Cursor{}, 10, 10, all)
	must(len(runs) == 1 && runs[0].Status == projection.Completed)
	place, known := state.DuePlace(state.Job(id), 1)
	must(place.Time == 500 && known)

	must(state.LoadCluster([]byte("\xa2\x01\x09\x02\x61s")) == nil) // the CBOR of {1: 9, 2: "s"}
	must(state.Highest() == 9 && state.Cluster().Seq == 9 && state.Cluster().Stream == "s")
}

func checkBackup() {
	saved := jetstream.Saved{Bytes: 6, SHA256: fmt.Sprintf("%x", sha256.Sum256([]byte("backup")))}
	must(saved.Check(strings.NewReader("backup")) == nil)
	must(errors.Is(saved.Check(strings.NewReader("broken")), jetstream.ErrNotAsSaved))
}
