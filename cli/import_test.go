package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

func importInto(t *testing.T, dir, crontab string, flags ...string) (status int, output string) {
	t.Helper()
	var out bytes.Buffer
	status = mainOnTestDay(t, append([]string{"import", "crontab", "-", "--to", dir}, flags...), strings.NewReader(crontab), &out, &out)
	return status, out.String()
}

func textsIn(t *testing.T, dir string) map[string]string {
	t.Helper()
	entries, _ := os.ReadDir(dir) // a missing directory has no files
	texts := map[string]string{}
	for _, entry := range entries {
		text, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if err != nil {
			t.Fatal(err)
		}
		texts[entry.Name()] = string(text)
	}
	return texts
}

func TestImportOverwritesNothingAndRepeatsNothing(t *testing.T) {
	t.Setenv("TZ", ":/usr/share/zoneinfo/Asia/Tokyo")
	dir := filepath.Join(t.TempDir(), "My Jobs")
	status, output := importInto(t, dir, "\ufeff@daily root /srv/a/backup.sh\r\n", "--system")
	first := textsIn(t, dir)
	if status != cmdkit.ExitDone || first["belfry.toml"] != "project = \"my-jobs\"\n" || !strings.Contains(first["backup.py"], `time_zone = "Asia/Tokyo"`) ||
		!strings.Contains(output, "belfry up --read /srv/a\n") || !strings.Contains(output, "runs this as root") {
		t.Fatalf("status %d, files %q, output:\n%s", status, first, output)
	}
	edited := map[string]string{"belfry.toml": "project = \"mine\"\n", "backup.py": first["backup.py"] + "# edited\n"}
	for name, text := range edited {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for range 2 { // the new line comes first, and wants the name of the old one
		status, output = importInto(t, dir, "@hourly /srv/b/backup.sh\n@daily /srv/a/backup.sh\n", "--time-zone", "Europe/Berlin")
		got := textsIn(t, dir)
		if status != cmdkit.ExitDone || len(got) != 3 || got["belfry.toml"] != edited["belfry.toml"] || got["backup.py"] != edited["backup.py"] || !strings.Contains(got["backup-2.py"], "Europe/Berlin") {
			t.Fatalf("status %d, files %q, output:\n%s", status, got, output)
		}
	}
}

func TestImportWritesNothingAfterAFault(t *testing.T) {
	for crontab, want := range map[string]string{
		"@daily a\n0 25 * * * b\n":     "belfry: standard input:2: hour: 25 is out of range: use 0 to 23\n",
		"@daily a\nCRON_TZ=berlin\n":   "belfry: standard input:2: there is no time zone \"berlin\": did you mean Europe/Berlin?\n",
		"# no crontab for ann\nA=1 \n": "belfry: standard input has no line with a command: give a crontab, such as the output of crontab -l\n",
	} {
		dir := filepath.Join(t.TempDir(), "jobs")
		status, output := importInto(t, dir, crontab, "--time-zone", "UTC")
		if _, err := os.Stat(dir); status != cmdkit.ExitUsage || output != want || err == nil {
			t.Errorf("%q: got status %d and %q, want %q and no directory", crontab, status, output, want)
		}
	}
}

func TestASecondCrontabTakesNothingOfTheProject(t *testing.T) {
	dir := t.TempDir()
	manifest := "project = 'x'\n[[trigger]]\nname = 'sync'\nfunction = 'backup'\n"
	if err := os.WriteFile(filepath.Join(dir, "belfry.toml"), []byte(manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	importInto(t, dir, "SITE=a\nDB_PASSWORD=a\n@daily backup.sh\n", "--time-zone", "UTC")
	_, output := importInto(t, dir, "SITE=b\nDB_PASSWORD=b\n@daily backup.sh\n@daily sync\n", "--time-zone", "UTC")
	got := textsIn(t, dir)
	if !strings.Contains(got["backup-2.py"], `"SITE": "b"`) || got["sync-2.py"] == "" || strings.Count(output, "also read DB_PASSWORD") != 1 {
		t.Errorf("files %q, output:\n%s", got, output)
	}
}

func TestImportCanBeToldThatThereAreNoUsers(t *testing.T) {
	dir := t.TempDir()

	status, output := importInto(t, dir, "@daily monitored /usr/bin/backup\n", "--time-zone", "UTC", "--system=false")

	if status != cmdkit.ExitDone || strings.Contains(output, "--system") || !strings.Contains(textsIn(t, dir)["monitored.py"], "monitored /usr/bin/backup") {
		t.Errorf("status %d, output:\n%s", status, output)
	}
}

func TestImportQuotesTheDirectoryInItsHint(t *testing.T) {
	_, output := importInto(t, filepath.Join(t.TempDir(), "Ann's jobs"), "@daily date\n", "--time-zone", "UTC")
	if !strings.HasSuffix(output, `Ann'\''s jobs'`+"\n") {
		t.Errorf("a shell cannot read the hint:\n%s", output)
	}
}
