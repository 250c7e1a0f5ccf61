package cli

import (
	"os/exec"
	"strings"
	"testing"
)

// The script runs in bash, with a stand-in for belfry that prints its arguments. The program then gets those.
func TestBashCompletesAfterAFlag(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("bash is not installed")
	}

	_, script, _ := run(t, "completion", "bash")
	script += `exec 3>&1; belfry() { printf '%s\n' "$@" >&3; }; COMP_WORDS=(belfry "$@"); COMP_CWORD=$#; _belfry; true`

	for line, want := range map[string]string{
		"function create --file ":      "", // so the shell offers files
		"apply --dry-run ":             "",
		"-o ":                          "",
		"history --allow-unencrypted ": "show set cut",
		"--output=json history s":      "show set cut",
		"completion ":                  "bash fish zsh",
	} {
		args, err := exec.Command("bash", append([]string{"-c", script, "bash"}, strings.Split(line, " ")...)...).Output()
		if err != nil {
			t.Fatal(err)
		}

		_, out, _ := run(t, strings.Split(strings.TrimSuffix(string(args), "\n"), "\n")...)
		if got := strings.Join(strings.Fields(out), " "); got != want {
			t.Errorf("%q: got %q, want %q", line, got, want)
		}
	}
}
