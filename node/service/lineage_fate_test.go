package service

import (
	"encoding/json/v2"
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
)

const pollTask = `{"name":"p","task":{"name":"celery.chord_unlock","module":"shop"}}`

const alertRule = `rule.create {"name":"alert","subject":"belfry.feed.item.*.failed","function":"hello","after":"1h"}`

// pollFor is the envelope of a poll for the group g. It ends early, since the arguments are beside the envelope.
func pollFor(body string) string {
	return `"headers":{}},"group_id":"g","callback":` + strings.TrimSuffix(signatureOf(body), "}")
}

// secondChord is the rest of a chain as Celery 5.2 keeps it in the options of a body: the chord h of a3, with the body c1.
func secondChord() string {
	return `"chain":[{"subtask_type":"chord","options":{"task_id":"h"},"kwargs":{"header":[` + signatureOf("a3") + `],"body":` + signatureOf("c1") + `}}]`
}

// fateShapes are about the tasks that were not sent.
func fateShapes() map[string]shape {
	nested := `"headers":{"group":"g","group_index":0},"canvas":{"chord":` + signatureOf("b1", secondChord()) + `}`

	return map[string]shape{
		"a link with the id of an older task was not sent": {
			func(k *kin) {
				k.send("", "a1", chainOf("c1"))
				k.complete("a1", "b1", chainOf("a1", "c1"))
				k.fail("b1")
			},
			"a1 b1 c1", "a1 Completed | link b1 Failed | link a will_not_run | link c will_not_run",
		},
		"the rerun of a link does not name the next link again": {
			func(k *kin) {
				k.send("", "a1", chainOf("b1"))
				k.complete("a1", "b1", "")
				k.fail(k.rerun("a1"))
			},
			"a1 b1", "a1 Completed | link b1 Queued | rerun a1 Failed",
		},
		"the body of a chord will not run after it was refused": {
			func(k *kin) {
				k.must("a", "function.create", "", `{"name":"s","task":{"name":"belfry.unsent.shop","module":"shop"}}`)
				k.send("", "a1", inGroup(0, "b1"))
				k.complete("a1", "s1", "")
				k.fail("s1")
			},
			"a1 b1", "chord(1) | . member a1 Completed | .. enqueue s1 Failed | body b will_not_run",
		},
		"the body of a chord will not run after the rerun of its sender has failed too": {
			func(k *kin) {
				k.must("a", "function.create", "", `{"name":"g","task":{"name":"belfry.unsent.shop","module":"shop"}}`)
				k.send("", "a1", inGroup(0, "b1"))
				k.complete("a1", "g", "")
				k.fail("g")
				k.fail(k.rerun("g"))
			},
			"a1 b1", "chord(1) | . member a1 Completed | body g Failed | rerun g Failed | body b will_not_run",
		},
		"the body of a chord will not run after a member has ended its chain, although its poll continues": {
			func(k *kin) {
				k.must("a", "function.create", "", pollTask)
				k.send("", "p1", pollFor("c1"))
				k.send("", "a1", `"canvas":{"chain":[`+signatureOf("b1", `"group_id":"g","group_index":0,"chord":`+signatureOf("c1"))+`]}`)
				k.complete("a1", "", "")
			},
			"a1 c1", "chord(1) | . member a1 Completed | . link b will_not_run | . poll folded(1) | body c will_not_run",
		},
		"the body of a chord is to come while its client sends the members": {
			func(k *kin) {
				k.send("", "a1", inGroup(0, "b1"))
				k.complete("a1", "", "")
			},
			"a1 b1", "chord(1) | . member a1 Completed | body b to_come",
		},
		"Celery 5.2 names the rest of a chain in the body of a chord": {
			func(k *kin) {
				k.send("", "a1", nested)
				k.fail("a1")
			},
			"a1 c1", "chord(1) | . member a1 Failed | body b will_not_run | link chord(1) will_not_run | . member a will_not_run | body c will_not_run",
		},
		"such a body follows its chord": {
			func(k *kin) {
				k.send("", "a1", nested)
				k.complete("a1", "b1", `"canvas":{`+secondChord()+`}`)
			},
			"a1 b1 c1", "chord(1) | . member a1 Completed | body b1 Queued | link chord(1) to_come | . member a to_come | body c to_come",
		},
		"an alert does not continue the chain of a failed link": {
			func(k *kin) {
				k.tell(alertRule)
				k.send("", "a1", chainOf("b1"))
				k.complete("a1", "b1", "")
				k.fail("b1")
			},
			"a1 b1", "a1 Completed | link b1 Failed | . rule alert Queued",
		},
		"a task that a link enqueues does not follow the rest of its chain": {
			func(k *kin) {
				k.send("", "a1", chainOf("b1", "c1"))
				k.complete("a1", "b1", chainOf("c1"))
				k.start("b1")
				k.send("b1", "a2", "")
			},
			"a1 a2", "a1 Completed | link b1 Processing | . enqueue a2 Queued | link c to_come",
		},
		"the callback of a chain shares the fate of its last link": {
			func(k *kin) {
				k.send("", "a1", `"canvas":{"chain":[`+signatureOf("b1", `"link":[{"task":"c"}]`)+`]}`)
				k.fail("a1")
			},
			"a1 b1", "a1 Failed | link b will_not_run | . callback c will_not_run",
		},
	}
}

func TestTheFailedCallsOfARunDoNotCountAfterItsRerun(t *testing.T) {
	withKin(t, func(k *kin) {
		k.claim()
		k.call("hello", 1, "{}")
		k.testCluster.end(k.called()[0].id, command.EndedFailed)
		k.claim()
		k.end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E"}})

		if counts := k.view("a", k.id, "").Counts; counts != (api.LineageCounts{Failed: 2}) {
			t.Errorf("before the rerun, the counts are %+v", counts)
		}

		k.rerun("hello")
		if counts := k.view("a", k.id, "").Counts; counts != (api.LineageCounts{Queued: 1}) {
			t.Errorf("after the rerun, the counts are %+v", counts)
		}
	})
}

func TestAGroupCountsItsMembersAndNotWhatTheyStart(t *testing.T) {
	withKin(t, func(k *kin) {
		k.tell(alertRule)
		for n := range 20 {
			k.send("", fmt.Sprint("a", n), inGroup(n, ""))
		}

		k.fail("a0")
		for n := 1; n < 20; n++ {
			k.complete(fmt.Sprint("a", n), fmt.Sprint("b", n), "")
		}
		for n := 1; n < 10; n++ {
			k.fail(fmt.Sprint("b", n))
		}

		view := k.view("a", "g", "")
		if group := view.Rows[0]; group.Counts != (api.LineageCounts{Failed: 1, Completed: 19}) || group.Finished == 0 {
			t.Errorf("the group is %+v", group)
		}
		if folded := view.Rows[len(view.Rows)-1]; folded.Counts != (api.LineageCounts{Completed: 12, FailedBelow: 2}) {
			t.Errorf("the folded row, which hides two failures, is %+v", folded)
		}
		if view.Counts != (api.LineageCounts{Failed: 10, Completed: 19, Queued: 20}) {
			t.Errorf("the whole family has %+v", view.Counts)
		}
	})
}

func TestPollsAreOneRowAndCountOnlyIfTheyFail(t *testing.T) {
	withKin(t, func(k *kin) {
		k.must("a", "function.create", "", pollTask)

		poll := pollFor("b1")
		k.send("", "p1", poll)
		k.send("", "a1", inGroup(0, "b1"))
		k.complete("p1", "p2", poll)

		view := k.view("a", "b1", "")
		const want = "chord(1) | . member a1 Queued | . poll folded(2) | body b to_come"
		if got := outline(view); got != want || view.Counts != (api.LineageCounts{Queued: 1}) {
			t.Fatalf("the family is\n%s with %+v, want\n%s", got, view.Counts, want)
		}

		const opened = "chord(1) | . member a1 Queued | . poll folded(2) | . poll p1 Completed | . link p2 Queued | body b to_come"
		if got := outline(k.view("a", "b1", fmt.Sprintf(`,"pages":{%q:1}`, view.Rows[2].ID))); got != opened {
			t.Errorf("with its polls, the family is\n%s, want\n%s", got, opened)
		}

		k.complete("a1", "", "")
		k.fail("p2")

		view = k.view("a", "b1", "")
		const failed = "chord(1) | . poll p1 Completed | . link p2 Failed | . member a1 Completed | body b will_not_run"
		if got := outline(view); got != failed || view.Counts != (api.LineageCounts{Failed: 1, Completed: 1}) {
			t.Errorf("after a failed poll, the family is\n%s with %+v, want\n%s", got, view.Counts, failed)
		}
	})
}

func TestATokenGetsNoFateThatDependsOnHiddenMembers(t *testing.T) {
	withKin(t, func(k *kin) {
		k.send("", "a1", inGroup(0, "c1"))
		k.send("", "b1", inGroup(1, "c1"))
		k.complete("a1", "", "")
		k.fail("b1")

		k.must("a", "user.create", "", `{"id":"vic"}`)
		token := k.must("a", "user.token_create", "", `{"id":"vic","only":["run.family"],"functions":["a"]}`)
		answer, _, err := k.nodes["a"].Ask(protocol.WithToken(k.t.Context(), token), "run.family", "vic", "", []byte(`{"id":"a1"}`))

		var view api.LineageView
		if err != nil || json.Unmarshal(answer, &view) != nil || outline(view) != "chord(1) | . member a1 Completed | token" {
			t.Errorf("the family is %s: %v", outline(view), err)
		}
	})
}
