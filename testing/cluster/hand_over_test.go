package cluster_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

func TestApplyKeepsTheSuccessorOfTheUserWhoDeployed(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "user create --id root --superuser")
	r.run(0, "user create --id bob")

	r.run(0, "--user root user delete admin --hand-over-to bob --dry-run", "from admin to bob: 1 schedule", "report.py", "nothing was changed")
	r.run(0, "--user root user delete admin --hand-over-to bob", "deleted admin")

	r.run(0, "--user bob apply .", "running_user")
	r.run(0, "--user bob apply . --overwrite", "1 updated")
	r.run(0, "--user bob apply .", "3 unchanged")
	r.run(0, "--user bob -o json trigger get nightly", `"running_user":{"id":"bob"`)
}

func TestCodeThatNamesAPersonFinishesAfterTheirHandOver(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t))
	r := newRepo(t, p, nil)
	storeCode(t, p.Client(api.Admin), "refund", `import valstorm
def execute(current_user, **kwargs):
    valstorm.step(f"mail {current_user.email}", print)
    people = [current_user.id]
    answer = valstorm.wait_for("approved", by=people)
    people.remove(answer.user)
    return [current_user.email, valstorm.step("note", lambda user: user, answer.user), answer.user]
`)
	for _, user := range []string{"ada", "bob", "cleo"} {
		r.run(0, "user create --id "+user+" --email "+user+"@example.com")
	}

	r.run(0, "--user ada item create --name begun --key begun --function refund --in 0s")
	r.run(0, "--user ada item create --name later --function refund --in 1d")
	wait.Until(t, "the run waits", func() bool { return strings.Contains(r.run(0, "run list --approver ada"), "begun") })

	r.run(0, "user delete ada --hand-over-to bob")
	r.run(0, "user delete bob --hand-over-to cleo")
	p.Kill()
	p.Start()

	r.run(0, "--user cleo run signal --key begun approved")
	r.run(0, "run logs --follow begun")
	r.run(0, "-o json run get begun", `["ada@example.com","cleo","cleo"]`)

	r.run(0, "item start later")
	wait.Until(t, "the later run waits", func() bool { return strings.Contains(r.run(0, "run list --approver cleo"), "later") })
	r.run(0, "run get later", "mail cleo@example.com")
	r.run(0, "audit verify")
}

func TestARerunAfterAHandOverRepeatsNoStep(t *testing.T) {
	const book = "booked = valstorm.step('book ' + current_user.id, lambda: current_user.id)"
	r := shop(t)
	r.manifest()
	r.write("bill.py", withBody("return current_user.id"))
	r.write("expense.py", withBody(book, "raise KeyError"))
	r.run(0, "apply .")
	r.run(0, "user create --id ada")
	r.run(0, "user create --id bob")

	r.run(1, "--user ada function run expense --wait")
	r.run(0, "user delete ada --hand-over-to bob")
	r.write("expense.py", withBody(book, "return booked + ' and ' + valstorm.call('bill')"))
	r.run(0, "apply .")

	r.run(0, "run retry expense --keep-steps --wait", "ada and ada")
}
