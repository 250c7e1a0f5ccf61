package service

import (
	"testing"

	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

// withRunOfAda has a queued run of ada, whose record has an e-mail address.
func withRunOfAda(t *testing.T, test func(*byHand)) {
	withApprovers(t, func(r *byHand) {
		r.tellAll(`run.cancel {"id":"$r"}
			user.update {"id":"ada","email":"ada@example.com"}`)

		run, err := r.askRun("ada", "a", "function.run", "", `{"id":"hello"}`)
		if err != nil {
			r.t.Fatal(err)
		}
		test(&byHand{testCluster: r.testCluster, id: run.ID})
	})
}

func (r *byHand) handsOver() {
	r.tell(`user.delete {"id":"ada","hand_over_to":"bob"} => {"deleted":true}`)
}

// wantCurrentUser also checks that bob is responsible for the run.
func (r *byHand) wantCurrentUser(want string) {
	r.t.Helper()
	r.tell(`run.get {"id":"$r"} => {"running_user":{"id":"bob"}}`)

	var got *projection.User
	r.look(func(st *projection.State) { got = st.CurrentUser(st.Job(r.id)) })
	if got.ID != want || want == "ada" && got.Fields["email"] == nil {
		r.t.Errorf("the code sees %s with %s, want %s", got.ID, got.Fields, want)
	}
}

func TestCallsKeepADepartedUser(t *testing.T) {
	withRunOfAda(t, func(r *byHand) {
		queued := r.startCalls("one", "a", "a")['a']
		r.handsOver()
		queued.wantCurrentUser("ada")

		nested := queued.startCalls("two", "b", "b")['b']
		nested.wantCurrentUser("ada")

		nested.raises()
		queued.raises()
		r.raises()
		nested.rerun().wantCurrentUser("ada")
	})
}

func TestOnlyARerunWithKeptWorkKeepsADepartedUser(t *testing.T) {
	withRunOfAda(t, func(r *byHand) {
		r.finishesAStep()
		r.handsOver()

		rerun := r.rerunWithSteps()
		rerun.wantCurrentUser("ada")

		r.mark()
		r.cut()
		r.start("c", memlog.Faults{})
		r.elect("c")
		r.look(func(st *projection.State) {
			if u := st.DepartedUser(&projection.Job{Runner: "ada", Live: new(projection.LiveJob)}); u != nil {
				t.Errorf("retention has left %+v", u)
			}
		})

		rerun = rerun.takeAlong()
		rerun.wantCurrentUser("ada")

		rerun.raises()
		rerun.rerun().wantCurrentUser("bob")
	})
}

func TestAQueuedRerunKeepsADepartedUser(t *testing.T) {
	withRunOfAda(t, func(r *byHand) {
		r.finishesAStep()
		rerun := r.rerunWithSteps()

		r.handsOver()
		rerun.wantCurrentUser("ada")
	})
}

func TestAnEditorChoosesNoDataForADepartedUser(t *testing.T) {
	withRunOfAda(t, func(r *byHand) {
		r.finishesAStep()
		r.handsOver()

		run, err := r.askRun("bob", "a", "run.retry", "", `{"id":"`+r.id+`","keep_steps":true,"data":{"sum":9}}`)
		if err != nil {
			r.t.Fatal(err)
		}
		(&byHand{testCluster: r.testCluster, id: run.ID}).wantCurrentUser("bob")
	})
}

func TestADeployReplacesADepartedUser(t *testing.T) {
	const left = `user.create {"id":"ada","name":"Ada L"}
		user.create {"id":"cleo"}
		` + adaToBob
	deploy := func(user string) story {
		return story(`project.deploy {"changes":[{"kind":"trigger","create":{"id":"sts_1234567890123456","name":"t","function":"hello","cron_schedule":"@yearly","running_user":"` + user + `"}}]} => `)
	}
	const asBob = `{"results":[{"record":{"running_user":{"id":"bob"}}}],"impacts":[{"message":"ada has left…"}]}`

	tell(t, map[string]story{
		"by id":   left + deploy("ada") + asBob,
		"by name": left + deploy("Ada L") + asBob,
		"with the right to act for the successor": left + "cleo:" + deploy("ada") + "forbidden changes.0.running_user",
		"but no unknown user":                     left + deploy("eve") + "not_found changes.0.running_user",
	})
}
