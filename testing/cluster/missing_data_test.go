package cluster_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestCommandsWarnOfMissingData(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	const file = `# /// script
# [[tool.belfry.trigger]]
# name = "yearly"
# cron_schedule = "@yearly"
# active = false
# data = {%s}
# ///
def execute(current_user, %s, **kwargs): pass
`
	r := newRepo(t, start(cluster.New(t)), map[string]string{"belfry.toml": `project = "shop"`, "mail.py": fmt.Sprintf(file, "", "to")})
	r.run(0, "apply . --dry-run", `mail.py:6: the function mail needs "to"`)
	r.run(0, "apply .", `needs "to"`)

	r.write("mail.py", fmt.Sprintf(file, "text = 1", "text"))
	if out := r.run(0, "apply . --dry-run") + r.run(0, "apply ."); strings.Contains(out, "needs") {
		t.Errorf("code and data change together, but apply warns: %s", out)
	}

	r.write("items.json", `[{"name":"j","function":"mail","run_date_time":"2099-01-01T00:00:00Z"}]`)
	for _, line := range []string{
		"trigger create --name other --function mail --cron @yearly",
		`trigger update other --data {"a":1}`,
		"item create --name i --function mail --in 1d",
		"item create-many " + filepath.Join(r.dir, "items.json"),
		`rule create --name r --subject a --function mail --data {"a":1}`,
	} {
		r.run(0, line, `the function mail needs "text"`)
	}

	r.write("mail.py", fmt.Sprintf(file, "text = 1", "text, cc"))
	r.run(0, "apply .", `"cc": add that to the data of the trigger "yearly"`, `the schedule "other"`)
}
