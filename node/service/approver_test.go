package service

import (
	"encoding/json/jsontext"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/testing/setting"
)

// waitForUsers lets the run begin an attempt that ends in a wait for the signal yes of some users.
func (r *byHand) waitForUsers(step string, by ...string) {
	r.t.Helper()
	r.claim()
	r.steps++
	r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: step, Kind: eventlog.StepWaitFor, Signals: []string{"yes"}, By: by}})
}

func withApprovers(t *testing.T, test func(*byHand)) {
	withRunByHand(t, func(r *byHand) {
		r.must("a", "user.create", "", `{"id":"ada"}`)
		r.must("a", "user.create", "", `{"id":"bob"}`)
		test(r)
	})
}

// flood sends large signals as bob, and then small ones, until the run has no room for more of his.
func (r *byHand) flood() {
	by := command.By{User: "bob", Now: bySystem().Now, CauseIndex: -1}
	for _, data := range []jsontext.Value{jsontext.Value(`"` + strings.Repeat("x", 60_000) + `"`), nil} {
		for r.do(command.SignalRun{By: by, Request: api.Signal{ID: r.id, Name: "yes", Data: data}}) == nil {
			continue
		}
	}
	r.tell(`bob:run.signal {"id":"$r","name":"yes"} => too_large`)
}

func TestOnlyTheSignalOfANamedUserEndsAWait(t *testing.T) {
	withApprovers(t, func(r *byHand) {
		r.waitForUsers("manager", "eve", "ada")
		r.tell(`run.get {"id":"$r"} => {"revision":3,"waiting":{"by":["eve","ada"]}}`)
		r.tell(`bob:run.signal {"id":"$r","name":"yes"} => forbidden`)
		r.tell(`bob:run.signal {"id":"$r","name":" yes ","step":"manager"} => forbidden`)
		r.tell(`run.signal {"id":"$r","name":"yes"} => forbidden`)
		r.tell(`run.get {"id":"$r"} => {"revision":3}`)
		r.tell(`bob:run.signal {"id":"$r","name":"other"} => {"signals":["other"]}`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"waiting":null,"steps":[{"result":{"user":"ada"}}]}`)
	})
}

func TestEarlySignalsOfOthersNeitherEndAWaitNorBlockIt(t *testing.T) {
	withApprovers(t, func(r *byHand) {
		r.tell(`bob:run.signal {"id":"$r","name":"yes"} => {"signals":["yes"]}`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"signals":["yes","yes"]}`)
		r.waitForUsers("1", "ada")
		r.waitForUsers("2", "ada")
		r.tell(`run.get {"id":"$r"} => {"waiting":{"step":"2"},"signals":["yes"]}`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"waiting":null}`)
		r.waitFor("3", "yes")
		r.tell(`run.get {"id":"$r"} => {"signals":null,"steps":[{"result":{"user":"ada"}},{"result":{"user":"ada"}},{"result":{"user":"bob"}}]}`)
	})
}

func TestManySignalsOfOthersCrowdOutNoApproval(t *testing.T) {
	setting.Long(t)
	withApprovers(t, func(r *byHand) {
		r.withKey("k")
		next := r.schedule("k")
		r.flood()
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"id":"$r"}`)
		next.waitForUsers("w", "ada")
		r.end(command.EndedCompleted, command.Reported{Result: jsontext.Value("1")})
		r.tell(`run.get {"key":"k"} => {"key":"k~2","waiting":null,"steps":[{"result":{"user":"ada"}}]}`)
	})
}

func TestAWaitWithWrongApproversFailsItsStep(t *testing.T) {
	for name, by := range map[string][]string{"none": {}, "an invalid id": {"Ada L"}, "too many": strings.Fields(strings.Repeat("ada ", api.ApproversMax+1))} {
		t.Run(name, func(t *testing.T) {
			withRunByHand(t, func(r *byHand) {
				r.waitForUsers("w", by...)
				r.tell(`run.get {"id":"$r"} => {"waiting":null,"steps":[{"error":{"type":"InvalidStep"}}]}`)
			})
		})
	}
}

func TestAnAutomationNamesItsApprovers(t *testing.T) {
	const create = `automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":["eve","{{ data.manager }}"]}}]} => {"steps":[{"wait":{"by":["eve","{{ data.manager }}"]}}]}
		`
	tell(t, map[string]story{
		"by id and by expression": create + `automation.run {"id":"a","data":{"manager":"bob"}} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"waiting":{"by":["eve","bob"]}}
			run.signal {"id":"$r","name":"yes"} => forbidden
			bob:run.signal {"id":"$r","name":"yes"} => {"waiting":null}`,
		"by a list": create + `automation.run {"id":"a","data":{"manager":["bob","ada"]}} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"waiting":{"by":["eve","bob","ada"]}}`,
		"an empty list fails the step": `automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":["{{ data.all }}"]}}]} => {"name":"a"}
			automation.run {"id":"a","data":{"all":[]}} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Failed","steps":[{"error":{"type":"InvalidStep"}}]}`,
		"a missing value fails the step": create + `automation.run {"id":"a"} => {"id":"$r"}
			wait 1s
			run.get {"id":"$r"} => {"status":"Failed","steps":[{"error":{"type":"InvalidStep"}}]}`,
		"wrong ones are refused": `
			automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":"ada"}}]} => invalid steps.0.wait.by
			automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":[]}}]} => invalid steps.0.wait.by
			automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":["ada@example.com"]}}]} => invalid steps.0.wait.by
			automation.create {"name":"a","steps":[{"name":"w","wait":{"signal":["yes"],"by":["{{ nothing }}"]}}]} => invalid steps.0.wait.by
			automation.create {"name":"a","steps":[{"name":"w","wait":{"for":"1d","by":["ada"]}}]} => invalid steps.0.wait.by`,
	})
}

// withApprover gives ada and bob a role. The run has SECRET in its key, its output and the result of a step, and waits for ada.
func withApprover(t *testing.T, role string, test func(r, other *byHand)) {
	withApprovers(t, func(other *byHand) {
		for _, user := range []string{"ada", "bob"} {
			other.must("a", "user.set_role", "", `{"id":"`+user+`","role":"`+role+`"}`)
		}
		other.waitForUsers("finance", "bob")
		r := &byHand{testCluster: other.testCluster, id: other.must("a", "function.run", "", `{"id":"hello","key":"SECRET","data":{"amount":80}}`)}
		r.tell(`run.signal {"id":"$r","name":"SECRET","data":"SECRET"} => {"id":"$r"}`)
		r.waitFor("first", "SECRET")
		r.claim()
		r.end(command.EndedWaiting, command.Reported{Wait: command.WaitRequest{Name: "manager", Kind: eventlog.StepWaitFor, Signals: []string{"yes"}, By: []string{"ada"}}}, "SECRET")
		test(r, other)
	})
}

func TestAnApproverOfAnyRoleSeesTheDataAndAnswers(t *testing.T) {
	for _, role := range []string{"none", "viewer", "sender"} {
		t.Run(role, func(t *testing.T) {
			withApprover(t, role, func(r, _ *byHand) {
				r.tell(`ada:run.list {"approver":"ada"} => {"records":[{"id":"$r"}]}`)
				r.tell(`ada:run.get {"id":"$r"} => {"data":{"amount":80},"waiting":{"step":"manager","signals":["yes"],"by":["ada"]},"hidden":["key","steps"]}`)
				r.tell(`bob:run.signal {"id":"$r","name":"yes"} => forbidden`)
				signal := `{"id":"` + r.id + `","name":"yes","step":"manager"}`
				for _, ask := range [][2]string{{"run.list", `{"approver":"ada"}`}, {"run.get", `{"id":"` + r.id + `"}`}, {"run.signal", signal}, {"run.signal", signal}} {
					answer, _, err := r.nodes["b"].Ask(r.t.Context(), ask[0], "ada", ask[0], []byte(ask[1]))
					if err != nil || !strings.Contains(string(answer), r.id) || strings.Contains(string(answer), "SECRET") {
						r.t.Errorf("%s answers %s, %v, want the run without SECRET", ask[0], answer, err)
					}
				}
				r.tell(`run.get {"id":"$r"} => {"waiting":null,"signals":null,"steps":[{},{"result":{"user":"ada"}}]}`)
				r.tell(`ada:run.list {"approver":"ada"} => {"records":[]}`)
			})
		})
	}
}

func TestAnApproverWithoutARoleGetsNothingElse(t *testing.T) {
	withApprover(t, "none", func(r, other *byHand) {
		for _, ask := range []string{
			`run.signal {"id":"$r","name":"other"}`, `run.signal {"key":"SECRET","name":"yes"}`, `run.get {"key":"SECRET"}`, `run.get {"id":"run_missing"}`,
			`run.logs {"id":"$r"}`, `run.skip {"id":"$r"}`, `run.cancel {"id":"$r"}`, `function.get {"name":"hello"}`,
			`run.list {}`, `run.list {"approver":"bob"}`, `run.list {"approver":"ada","data":true}`,
		} {
			r.tell("ada:" + ask + " => forbidden")
		}
		other.tell(`ada:run.get {"id":"$r"} => forbidden`)
		other.tell(`ada:run.signal {"id":"$r","name":"yes"} => forbidden`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => {"id":"$r"}`)
		r.tell(`ada:run.get {"id":"$r"} => forbidden`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => forbidden`)
		r.waitFor("of any sender", "yes")
		r.tell(`ada:run.get {"id":"$r"} => forbidden`)
		r.tell(`ada:run.signal {"id":"$r","name":"yes"} => forbidden`)
	})
}

func TestAViewerSeesNoDataOfARunThatWaitsForAnother(t *testing.T) {
	withApprover(t, "viewer", func(r, _ *byHand) {
		r.tell(`bob:run.get {"id":"$r"} => {"data":null,"waiting":{"by":["ada"],"signals":null}}`)
	})
}
