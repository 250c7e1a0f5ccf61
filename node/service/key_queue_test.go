package service

import (
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// createQueueRule creates a rule for the queue of the key k. Its name is its subject.
func (c *testCluster) createQueueRule(name string) {
	c.must("a", "rule.create", "", fmt.Sprintf(`{"name":%q,"subject":%[1]q,"key":"k","again":"add","one_at_a_time":true,"function":"hello"}`, name))
}

// enqueue sends messages in one request, and returns the ids of their items.
func (c *testCluster) enqueue(subjects ...string) (items []string) {
	c.t.Helper()
	var sent api.SentMany
	answer, err := c.ask("a", "message.send_many", "", `{"messages":[{"subject":"`+strings.Join(subjects, `"},{"subject":"`)+`"}]}`)
	if err != nil || json.Unmarshal(answer, &sent) != nil {
		c.t.Fatalf("send_many answers %s, %v", answer, err)
	}

	for _, result := range sent.Results {
		items = append(items, result.Created[0].Item)
	}
	shortPause()
	return items
}

func TestAKeyAddressesTheHeadOfItsQueue(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.createQueueRule("a")
		queue := c.enqueue(slices.Repeat([]string{"a"}, 11)...)

		for range 13 { // new items reuse the numbers
			head := queue[0]
			c.wantPart("b", "item.get", `{"key":"k"}`, `"id":"`+head)
			c.wantPart("a", "run.signal", `{"key":"k","name":"approved"}`, eventlog.Suffix(head))
			c.wantPart("a", "run.cancel", `{"key":"k"}`, eventlog.Suffix(head))
			queue = append(queue[1:], c.enqueue("a")...)
		}
	})
}

func TestHeldNamesThePausedHeadOfAQueue(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.createQueueRule("a")
		c.createQueueRule("b")
		queue := c.enqueue("b", "a", "a")
		c.must("a", "rule.pause", "", `{"id":"b"}`)

		c.wantHeld("item", queue[0], "paused")
		c.wantHeld("item", queue[1], "one_at_a_time")
		c.wantPart("b", "item.get", `{"id":"`+queue[2]+`"}`, `"behind":"`+queue[0])
	})
}

func TestABulkRerunQueuesInOrderAndLeavesRoomForMessages(t *testing.T) {
	setting.Long(t)
	withAStandby(t, func(c *testCluster) {
		c.createQueueRule("a")
		failed := c.enqueue(slices.Repeat([]string{"a"}, 251)...)
		for _, item := range failed {
			c.finish(item, command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Final: true}})
			time.Sleep(time.Millisecond)
		}

		c.wantPart("a", "run.retry_many", `{"status":"Failed"}`, `"retried":250`)
		c.wantRefusal("run.retry", `{"id":"`+eventlog.RunOfItem(failed[250])+`"}`, api.TooLarge, "", "is full")
		last := c.enqueue("a")[0]

		for _, item := range failed[:250] {
			c.wantPart("a", "run.cancel", `{"key":"k"}`, `"retry_of":"`+eventlog.RunOfItem(item))
		}
		c.wantPart("a", "item.get", `{"key":"k"}`, `"id":"`+last)
	})
}

// failHeads fails the first runs of the queue, and returns them in that order.
func (c *testCluster) failHeads(count int) (runs []api.Run) {
	c.t.Helper()
	for range count {
		var head api.Run
		answer, err := c.ask("a", "run.get", "", `{"key":"k"}`)
		if err != nil || json.Unmarshal(answer, &head) != nil {
			c.t.Fatalf("run.get answers %s, %v", answer, err)
		}

		c.finish(head.ID, command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Final: true}})
		runs = append(runs, head)
	}
	return runs
}

func TestEachBulkRerunKeepsTheOrderOfAQueue(t *testing.T) {
	for _, deletesRule := range []bool{false, true} {
		withAStandby(t, func(c *testCluster) {
			c.createQueueRule("a")
			var order []string
			for _, item := range c.enqueue(slices.Repeat([]string{"a"}, 12)...) {
				c.finish(item, command.FinishAttempt{Ending: command.EndedFailed, Reported: command.Reported{Final: true}})
				order = append(order, eventlog.RunOfItem(item))
				time.Sleep(time.Millisecond)
			}
			if deletesRule {
				c.must("a", "rule.delete", "", `{"id":"a"}`)
			}

			for round := range 3 { // the reruns of one request have the same time, and random ids
				c.wantPart("a", "run.retry_many", `{"status":"Failed"}`, `"retried":12`)
				for n, rerun := range c.failHeads(len(order)) {
					if rerun.RetryOf != order[n] {
						c.t.Fatalf("rule deleted: %v, round %d: place %d has the rerun of %q, want %s", deletesRule, round, n, rerun.RetryOf, order[n])
					}
					order[n] = rerun.ID
				}

				c.must("a", "run.retry", "", `{"id":"`+order[round]+`"}`) // it keeps its place
				order[round] = c.failHeads(1)[0].ID
			}
		})
	}
}

// keyedRun returns the only run of the queue. It is a rerun, since byHand drives no items.
func (c *testCluster) keyedRun() *byHand {
	c.createQueueRule("a")
	item := c.enqueue("a")[0]
	c.complete(item)
	return (&byHand{testCluster: c, id: eventlog.RunOfItem(item)}).rerun()
}

func TestTheRerunOfACallQueuesUnderTheKeyOfItsCaller(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		var call *byHand
		r.keyedRun().failsInACall(func(middle *byHand) { call = middle.failsInACall((*byHand).raises) })

		before := r.enqueue("a")[0]
		first := call.rerun()
		after := r.enqueue("a")[0]
		r.wantPart("b", "run.get", `{"id":"`+first.id+`"}`, `"behind":"`+before)
		r.testCluster.complete(before)
		r.wantPart("b", "item.get", `{"id":"`+after+`"}`, `"behind":"`+first.id)

		r.mark()
		first.raises()
		r.testCluster.complete(after)
		r.cut()

		second := first.rerun()
		first.rerun().tell(`run.get {"id":"$r"} => {"held":{"behind":"` + second.id + `"}}`)
	})
}
