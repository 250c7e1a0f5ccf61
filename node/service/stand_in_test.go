package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

// approvalsBy starts a run $r with one approval for each list of users.
func approvalsBy(lists ...string) story {
	var steps []string
	for n, users := range lists {
		steps = append(steps, `{"name":"`+strings.Repeat("w", n+1)+`","wait":{"signal":["yes"],"by":["`+strings.ReplaceAll(users, " ", `","`)+`"]}}`)
	}

	return story(`user.create {"id":"ada"}
		user.create {"id":"cleo"}
		automation.create {"name":"a","steps":[` + strings.Join(steps, ",") + `]}
		automation.run {"id":"a"} => {"id":"$r"}
		wait 1s
		`)
}

func TestTheApprovalsOfADeletedUser(t *testing.T) {
	setting.Long(t)
	const (
		bobApproves = `bob:run.signal {"id":"$r","name":"yes"}
			wait 1s
			`
		needsCleo = `bob:run.signal {"id":"$r","name":"yes"} => forbidden
			run.failures {} => {"attention":[{"kind":"stranded","reason":"approver_deleted","user":"ada","count":1,"blocked_by":"$r"}]}
			user.delete {"id":"ada","hand_over_to":"cleo"} => {"work":{"approvals":1}}
			run.failures {} => {"attention":[]}
			cleo:run.signal {"id":"$r","name":"yes"} => {"waiting":null}`
	)

	tell(t, map[string]story{
		"need attention without a successor": approvalsBy("ada") + `user.delete {"id":"ada","dry_run":true} => ={"work":{"stranded_approvals":1}}
			user.delete {"id":"ada"}
			` + needsCleo,
		"go to the successor, also later ones": approvalsBy("ada", "ada") + adaToBob + `run.get {"id":"$r"} => {"running_user":{"id":"admin"},"waiting":{"by":["bob"],"in_place_of":["ada"]}}
			` + bobApproves + bobApproves + `run.get {"id":"$r"} => {"status":"Completed","steps":[{"result":{"user":"bob"},"in_place_of":["ada"]},{"in_place_of":["ada"]}]}`,
		"stay with the other approvers": approvalsBy("ada cleo") + `user.delete {"id":"ada","hand_over_to":"bob"} => {"work":{"approvals":0,"shared_approvals":1}}
			bob:run.signal {"id":"$r","name":"yes"} => forbidden
			run.failures {} => {"attention":[]}`,
		"do not go to a successor who has approved before": approvalsBy("bob", "ada") + bobApproves +
			`user.delete {"id":"ada","hand_over_to":"bob"} => {"deleted":true,"work":{"approvals":0,"stranded_approvals":1}}
			` + needsCleo,
		"do not go to that successor later":         approvalsBy("bob", "ada") + adaToBob + bobApproves + needsCleo,
		"cost the successor their own approval":     approvalsBy("ada", "bob") + adaToBob + bobApproves + needsCleo,
		"do not let one stand-in be two of a group": approvalsBy("ada eve", "ada eve") + adaToBob + bobApproves + needsCleo,
		"do not take an early signal of the successor": approvalsBy("cleo", "ada") + `automation.update {"id":"a","steps":[{"name":"s","wait":{"for":"2s"}},{"name":"w","wait":{"signal":["yes"],"by":["ada"]}}]}
			automation.run {"id":"a"} => {"id":"$e"}
			bob:run.signal {"id":"$e","name":"yes"}
			wait 3s
			` + adaToBob + `run.get {"id":"$e"} => {"waiting":{"by":["ada"]}}`,
		"are like those of a misspelled one, which need attention after a while": approvalsBy("adda") + `run.failures {} => {"attention":[]}
			run.failures {"overdue_after":"0s"} => {"attention":[{"reason":"approver_unknown"}]}
			user.create {"id":"adda"}
			run.failures {"overdue_after":"0s"} => {"attention":[]}`,
	})
}
