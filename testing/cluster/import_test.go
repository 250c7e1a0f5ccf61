package cluster_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// An imported crontab is applied as it is. Its commands get what cron gives them, and its triggers wait.
func TestAnImportedCrontabRuns(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"secrets": "API_TOKEN=hunter2\n",
		"crontab": "API_TOKEN=hunter2\nHOME=/usr\nTO = 'Ann \"A\"'\n" +
			`* * * * * echo "$TO in $(pwd) at $(date +\%z) has ${#API_TOKEN}"; cat%one%two` + "\n*/90 0 * * fri-sun ls /missing\n@reboot true\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	p := cluster.New(t, "--secrets-file", filepath.Join(dir, "secrets"))
	p.Start()
	project := filepath.Join(dir, "jobs")
	for _, step := range []struct {
		args   []string
		status int
		want   string
	}{
		{[]string{"import", "crontab", filepath.Join(dir, "crontab"), "--to", project, "--time-zone", "Asia/Tokyo"}, 0, "echo.py"},
		{[]string{"apply", project}, 0, ""},
		{[]string{"trigger", "count", "--active=false", "--time-zone", "Asia/Tokyo"}, 0, "2\n"},
		{[]string{"trigger", "run", "echo", "--wait"}, 0, "Ann \"A\" in /usr at +0900 has 7\none\ntwo\n"},
		{[]string{"function", "run", "ls", "--wait"}, 1, "No such file"},
	} {
		if out, errs, status := p.Belfry(step.args...); status != step.status || !strings.Contains(out+errs, step.want) {
			t.Fatalf("%v ends with %d, want %d and %q:\n%s%s", step.args, status, step.status, step.want, out, errs)
		}
	}
}
