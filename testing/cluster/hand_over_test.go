package cluster_test

import (
	"testing"

	"github.com/belfryhq/belfry/testing/setting"
)

func TestApplyKeepsTheSuccessorOfTheUserWhoDeployed(t *testing.T) {
	setting.Long(t)
	r := nightly(t)
	r.run(0, "user create --id root --superuser")
	r.run(0, "user create --id bob")

	r.run(0, "--user root user delete admin --hand-over-to bob --dry-run", "from admin to bob: 1 trigger", "report.py", "nothing was changed")
	r.run(0, "--user root user delete admin --hand-over-to bob", "deleted admin")

	r.run(0, "--user bob apply .", "running_user")
	r.run(0, "--user bob apply . --overwrite", "1 updated")
	r.run(0, "--user bob apply .", "3 unchanged")
	r.run(0, "--user bob -o json trigger get nightly", `"running_user":{"id":"bob"`)
}
