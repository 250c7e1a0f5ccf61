package service

import (
	"cmp"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/api/protocol"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/memlog"
)

// kin makes families by hand. It has the tasks a, b and c, and the function hello. A job is known by its name.
type kin struct {
	*byHand
	ids map[string]string // of the jobs, by their names
}

func withKin(t *testing.T, test func(*kin)) {
	withRunByHand(t, func(r *byHand) {
		for _, task := range []string{"a", "b", "c"} {
			r.must("a", "function.create", "", fmt.Sprintf(`{"name":%q,"task":{"name":%[1]q,"module":"shop"}}`, task))
		}
		test(&kin{byHand: r, ids: map[string]string{"hello": r.id}})
	})
}

// signatureOf is that of a task whose name is the first letter of its id.
func signatureOf(id string, options ...string) string {
	return fmt.Sprintf(`{"task":%q,"options":{%s}}`, id[:1], strings.Join(append(options, `"task_id":"`+id+`"`), ","))
}

// chainOf is the canvas of a message that these tasks follow.
func chainOf(ids ...string) string {
	var links []string
	for _, id := range slices.Backward(ids) {
		links = append(links, signatureOf(id))
	}
	return `"canvas":{"chain":[` + strings.Join(links, ",") + `]}`
}

// inGroup is the envelope of a member of the group g. With a body, that is a chord.
func inGroup(index int, body string) string {
	envelope := fmt.Sprintf(`"headers":{"group":"g","group_index":%d}`, index)
	if body == "" {
		return envelope
	}
	return envelope + `,"canvas":{"chord":` + signatureOf(body) + `}`
}

// send stores the message of a task, as a client or from the running job with a name.
func (k *kin) send(from, id, envelope string) {
	k.t.Helper()
	time.Sleep(time.Millisecond)

	k.ids[id] = fmt.Sprintf("sci_%016d", time.Now().UnixMilli())
	body := fmt.Sprintf(`{"id":%q,"name":%q,"key":"%[2]s/1","function":%q,"after":"0s","data":{"_celery":{%s}}}`,
		k.ids[id], id, id[:1], strings.TrimSuffix(`"id":"`+id+`",`+envelope, ","))

	if from == "" {
		k.must("a", "item.create", "", body)
		return
	}

	sender := &byHand{testCluster: k.testCluster, id: eventlog.RunOfItem(k.ids[from]), attempt: 1}
	sender.sends("item.create", k.ids[id], body, k.ids[id])
}

func (k *kin) job(name string) *byHand {
	return &byHand{testCluster: k.testCluster, id: k.ids[name], attempt: 1, claimed: time.Now()}
}

func (k *kin) start(name string) {
	k.t.Helper()
	(&byHand{testCluster: k.testCluster, id: k.ids[name]}).claim()
}

// complete runs a job, which sends a message unless next is "".
func (k *kin) complete(name, next, envelope string) {
	k.t.Helper()
	k.start(name)
	if next != "" {
		k.send(name, next, envelope)
	}
	k.job(name).end(command.EndedCompleted, command.Reported{Result: jsontext.Value("null")})
}

func (k *kin) fail(name string) {
	k.t.Helper()
	k.start(name)
	k.job(name).end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E", Message: "confidential"}})
}

// rerun returns the name by which the new run is known.
func (k *kin) rerun(name string) string {
	k.t.Helper()
	time.Sleep(time.Millisecond)

	k.ids[name+"'"] = k.must("a", "run.retry", "", `{"id":"`+eventlog.RunOfItem(k.ids[name])+`","repeat":true}`)
	return name + "'"
}

// failChain leaves a chain whose second link has failed.
func (k *kin) failChain() {
	k.send("", "a1", chainOf("b1", "c1", "c2"))
	k.complete("a1", "b1", chainOf("c1", "c2"))
	k.fail("b1")
}

func (k *kin) view(node, id, fields string) (view api.LineageView) {
	k.t.Helper()

	answer, err := k.ask(node, "run.family", "", fmt.Sprintf(`{"id":%q,"strong":true%s}`, id, fields))
	if err != nil || json.Unmarshal(answer, &view) != nil {
		k.t.Fatalf("the family of %s is %s: %v", id, answer, err)
	}
	return view
}

// checkIDsOpen asks for the id of each task and group that was not sent.
func (k *kin) checkIDsOpen(view api.LineageView) {
	k.t.Helper()
	for _, row := range view.Rows {
		if row.Fate != "" && row.ID != "" {
			k.view("b", row.ID, "")
		}
	}
}

// outline has a line for each row, with a dot for each level, and ends with the gaps.
func outline(view api.LineageView) string {
	var lines []string
	for _, row := range view.Rows {
		what := cmp.Or(row.Name, row.Title, fmt.Sprintf("%s(%d)", row.Kind, row.Size))
		words := []string{strings.Repeat(".", row.Depth), row.Relation, what, string(row.Status), row.Fate}
		lines = append(lines, strings.Join(strings.Fields(strings.Join(words, " ")), " "))
	}
	return strings.Join(append(lines, view.Gaps...), " | ")
}

type shape struct {
	given func(*kin)
	ids   string // each finds the family: the names of jobs, and other ids
	want  string
}

func celeryShapes() map[string]shape {
	return map[string]shape{
		"the rest of a chain is to come while a link is unfinished": {
			func(k *kin) { k.send("", "a1", chainOf("b1", "c1")) },
			"a1 c1", "a1 Queued | link b to_come | link c to_come",
		},
		"the rest of a chain will not run after a failure": {
			(*kin).failChain,
			"a1 b1 c2", "a1 Completed | link b1 Failed | link c will_not_run | link c will_not_run",
		},
		"a rerun of the failed link continues the chain": {
			func(k *kin) {
				k.failChain()
				k.complete(k.rerun("b1"), "c1", chainOf("c2"))
			},
			"a1 b1 b1' c1 c2", "a1 Completed | link b1 Failed | rerun b1 Completed | link c1 Queued | link c to_come",
		},
		"an open rerun counts, although a later one has failed": {
			func(k *kin) {
				k.send("", "a1", chainOf("b1"))
				k.fail("a1")
				k.rerun("a1")
				k.fail(k.rerun("a1"))
			},
			"a1", "a1 Failed | rerun a1 Queued | link b to_come | rerun a1 Failed",
		},
		"a group that a client has sent has its failed members first": {
			func(k *kin) {
				k.send("", "a1", inGroup(0, ""))
				k.send("", "a2", inGroup(1, ""))
				k.fail("a2")
			},
			"a1 a2 g", "group(2) | . member a2 Failed | . member a1 Queued",
		},
		"the body of a chord will not run after a failure": {
			func(k *kin) {
				k.send("", "a1", inGroup(0, "b1"))
				k.send("", "a2", inGroup(1, "b1"))
				k.fail("a1")
			},
			"a1 a2 g b1", "chord(2) | . member a1 Failed | . member a2 Queued | body b will_not_run",
		},
		"the body of a chord follows the group, not the member that has sent it": {
			func(k *kin) {
				k.send("", "a1", inGroup(0, "b1"))
				k.send("", "a2", inGroup(1, "b1"))
				k.complete("a2", "", "")
				k.complete("a1", "b1", `"headers":{"group":"g"}`)
			},
			"a1 a2 g b1", "chord(2) | . member a1 Completed | . member a2 Completed | body b1 Queued",
		},
		"Celery 5.2 gives the members of a group no index": {
			func(k *kin) {
				k.send("", "a1", `"headers":{"group":"g"}`)
				k.send("", "a2", `"headers":{"group":"g"}`)
			},
			"a1 a2 g", "group(2) | . member a1 Queued | . member a2 Queued",
		},
		"a chain in a group is one member": {
			func(k *kin) {
				k.send("", "a1", `"canvas":{"chain":[`+signatureOf("b1", `"group_id":"g","group_index":0`)+`]}`)
				k.send("", "c1", inGroup(1, ""))
				k.complete("a1", "b1", inGroup(0, ""))
			},
			"a1 b1 c1 g", "group(2) | . member a1 Completed | . link b1 Queued | . member c1 Queued",
		},
		"an errback runs in place of a callback": {
			func(k *kin) {
				k.send("", "a1", `"canvas":{"callbacks":[{"task":"b"}],"errbacks":[{"task":"c"}]}`)
				k.start("a1")
				k.send("a1", "c1", "")
				k.job("a1").end(command.EndedFailed, command.Reported{Error: eventlog.Error{Type: "E"}})
			},
			"a1 c1", "a1 Failed | . errback c1 Queued | . callback b will_not_run",
		},
		"an encoded body hides the rest of a chain": {
			func(k *kin) {
				k.send("", "a1", `"body":"gAQ=","content_type":"application/x-python-serialize"`)
				k.fail("a1")
			},
			"a1", "a1 Failed | encoded",
		},
	}
}

func otherShapes() map[string]shape {
	return map[string]shape{
		"a run without relatives is alone": {func(*kin) {}, "hello", "hello Queued"},
		"the calls of a step are one row, unless there is only one": {
			func(k *kin) {
				k.claim()
				k.call("hello", 1, "{}")
				k.testCluster.end(k.called()[0].id, command.EndedCompleted)
				k.claim()
				k.call("hello", 2, "{}")
				k.ids["call"] = k.called()[0].id
			},
			"hello call", "hello Queued | . call hello Completed | . call step(2) | .. call hello Queued | .. call hello Queued",
		},
		"a rule and a failure handler react to a failure": {
			func(k *kin) {
				k.tellAll(`
					function.update {"id":"a","on_failure":"hello"}
					rule.create {"name":"alert","subject":"belfry.feed.item.*.failed","function":"hello","after":"1h"}`)
				k.send("", "a1", "")
				k.fail("a1")
			},
			"a1", "a1 Failed | . handler Failure of RUN Queued | . rule alert Queued",
		},
		"a successor continues the line": {
			func(k *kin) {
				k.send("", "a1", "")
				first := k.job("a1")
				k.must("a", "function.create", "", `{"name":"mail","task":{"name":"mail","module":"shop"}}`)
				k.start("a1")
				k.ids["next"] = first.handsOn(eventlog.RunOfItem(first.id), true)
			},
			"a1 next", "a1 Completed | successor next Queued",
		},
		"a task that enqueues itself is not indented": {
			func(k *kin) {
				k.send("", "a1", "")
				k.start("a1")
				k.send("a1", "b1", "")
				k.send("a1", "a2", "")
				k.complete("a2", "a3", "")
			},
			"a1 b1 a3", "a1 Processing | . enqueue b1 Queued | enqueue a2 Completed | enqueue a3 Queued",
		},
		"a pruned parent is a gap, also after a replay from the mark": {
			func(k *kin) {
				k.send("", "a1", chainOf("b1", "c1"))
				k.complete("a1", "b1", chainOf("c1"))
				k.mark()
				k.cut()
				k.testCluster.start("c", memlog.Faults{})
				shortPause()
				k.checkStates("a", "c")
			},
			"b1 c1", "enqueue b1 Queued | link c to_come | pruned",
		},
	}
}

func TestEachMemberShowsTheSameFamily(t *testing.T) {
	for _, shapes := range []map[string]shape{celeryShapes(), fateShapes(), otherShapes()} {
		for name, shape := range shapes {
			t.Run(name, func(t *testing.T) {
				withKin(t, func(k *kin) {
					shape.given(k)
					want := strings.ReplaceAll(shape.want, "RUN", eventlog.RunOfItem(k.ids["a1"]))

					for _, name := range strings.Fields(shape.ids) {
						view := k.view("b", cmp.Or(k.ids[name], name), "")
						if got := outline(view); got != want {
							t.Errorf("the family of %s is\n%s, want\n%s", name, got, want)
						}
						if !slices.ContainsFunc(view.Rows, func(row api.LineageRow) bool { return row.Asked }) {
							t.Errorf("no row is marked as that of %s", name)
						}
						k.checkIDsOpen(view)
					}
				})
			})
		}
	}
}

func TestALongChainIsFlatAndFolded(t *testing.T) {
	withKin(t, func(k *kin) {
		var links []string
		for n := range 200 {
			links = append(links, fmt.Sprint("a", n))
		}

		k.send("", "a0", chainOf(links[1:]...))
		for n := range 20 {
			k.complete(links[n], links[n+1], chainOf(links[n+2:]...))
		}
		k.fail("a20")

		const want = "a0 Completed | link a1 Completed | folded(17) | link a19 Completed | link a20 Failed | link a will_not_run | folded(177) | link a will_not_run"
		view := k.view("a", "a0", "")
		if got := outline(view); got != want || view.Rows[6].Counts.WillNotRun != 177 {
			t.Errorf("the family is\n%s, want\n%s", got, want)
		}
	})
}

func TestThePagesOfAFoldedGroupHaveEachOtherMemberOnce(t *testing.T) {
	withKin(t, func(k *kin) {
		const size = 2*api.LineagePageSize + 10
		for n := range size {
			k.send("", fmt.Sprint("a", n), inGroup(n, ""))
		}
		k.fail("a77")

		view := k.view("a", "a99", "")
		const want = "group(110) | . member a77 Failed | . member a0 Queued | . member a1 Queued | . member a99 Queued | . folded(106)"
		if got := outline(view); got != want || view.Counts != (api.LineageCounts{Failed: 1, Queued: size - 1}) {
			t.Fatalf("the family is\n%s with %+v, want\n%s", got, view.Counts, want)
		}

		fold := view.Rows[len(view.Rows)-1]
		seen := map[string]int{"a77": 1, "a0": 1, "a1": 1, "a99": 1}
		for page := 1; page <= fold.Pages; page++ {
			for _, row := range k.view("a", "a99", fmt.Sprintf(`,"pages":{%q:%d}`, fold.ID, page)).Rows[len(view.Rows):] {
				seen[row.Name]++
			}
		}

		for n := range size {
			if times := seen[fmt.Sprint("a", n)]; times != 1 {
				t.Errorf("the member %d has %d rows, want 1", n, times)
			}
		}
	})
}

func TestAnEndlessAncestryIsBounded(t *testing.T) {
	withKin(t, func(k *kin) {
		k.send("", "a0", "")
		for n := range api.LineageDistanceMax + 1 {
			k.complete(fmt.Sprint("a", n), fmt.Sprint("a", n+1), "")
		}

		const want = "enqueue a1 Completed | folded(998) | enqueue a1000 Completed | enqueue a1001 Queued | distance"
		if view := k.view("a", "a1001", ""); outline(view) != want || view.Origin != (api.LineageOrigin{}) {
			t.Errorf("the family is\n%s from %+v, want\n%s", outline(view), view.Origin, want)
		}
	})
}

func TestAFamilyNamesItsOrigin(t *testing.T) {
	tell(t, map[string]story{
		"a user": `function.run {"id":"hello"} => {"id":"$r"}
			run.family {"id":"$r"} => {"origin":{"user":{"id":"admin"},"rule":null}}`,
		"a schedule": `trigger.create {"name":"t","cron_schedule":"@daily","function":"hello"}
			trigger.run {"id":"t"} => {"id":"$r"}
			run.family {"id":"$r"} => {"origin":{"trigger":{"name":"t"}}}`,
		"a rule, whose subject a viewer does not see": `rule.create {"name":"r","subject":"order.*","function":"hello"}
			message.send {"subject":"order.4711"} => {"created":[{"item":"$i"}]}
			run.family {"id":"$i"} => {"origin":{"rule":{"name":"r"},"subject":"order.4711","user":{"id":"admin"}}}
			user.set_role {"id":"bob","role":"viewer"}
			bob:run.family {"id":"$i"} => {"origin":{"rule":{"name":"r"},"subject":null}}`,
		"bad requests": `run.family {} => invalid id
			run.family {"id":"nothing"} => not_found id
			run.family {"id":"run_0000000000000000"} => not_found id
			run.family {"id":"x","pages":{"a":0}} => invalid pages
			run.family {"id":"x","pages":{"1":1,"2":1,"3":1,"4":1,"5":1,"6":1,"7":1,"8":1,"9":1}} => invalid pages`,
	})
}

func TestAFamilyShowsOnlyWhatItsReaderMaySee(t *testing.T) {
	withKin(t, func(k *kin) {
		k.failChain()
		k.tellAll(`
			user.create {"id":"vic"}
			user.set_role {"id":"vic","role":"viewer"}
			vic:run.family {"id":"a1"} => {"rows":[{"title":"a"},{"title":"b","error":null},{"title":"c"},{}],"hidden":["rows.error"]}`)

		token := k.must("a", "user.token_create", "", `{"id":"vic","only":["run.family"],"functions":["a"]}`)
		ask := func(id string) (view api.LineageView, err error) {
			answer, _, err := k.nodes["a"].Ask(protocol.WithToken(k.t.Context(), token), "run.family", "vic", "", []byte(`{"id":"`+id+`"}`))
			if err != nil {
				return view, err
			}
			err = json.Unmarshal(answer, &view)
			return view, err
		}

		if view, err := ask("a1"); outline(view) != "a1 Completed | token" || view.Counts.Failed != 0 {
			t.Errorf("a token for the first link gets %s with %+v: %v", outline(view), view.Counts, err)
		}
		if _, err := ask(k.ids["b1"]); !api.Is(err, api.Forbidden) {
			t.Errorf("a token for another function gets %v, want forbidden", err)
		}
	})
}
