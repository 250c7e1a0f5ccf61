package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// arrange puts global flags first and the argument last, so that users may write them in any order.
func TestArrange(t *testing.T) {
	app := cmdkit.NewApp((&terminal.Terminal{}), version(), commands())
	for _, test := range []struct{ line, want string }{
		{"item list", "item list"},
		{"item list -o json", "-o json item list"},
		{"item -o json list --all", "-o json item list --all"},
		{"-o json item list", "-o json item list"},
		{"item list --output=json --limit 5", "--output=json item list --limit 5"},
		{"item cancel greet --reason late", "item cancel --reason late -- greet"},
		{"item cancel --reason late greet --user ann", "--user ann item cancel --reason late -- greet"},
		{"item create --name --wait --wait", "item create --name --wait --wait"},
		{"item create --name x --priority -5", "item create --name x --priority -5"},
		{"function get -- -o", "function get -- -o"},
		{"function get help", "function get -- help"},
		{"function create --file - --name x", "function create --file - --name x"},
		{"item get - -o json", "-o json item get -- -"},
		{"help item", "item --help"},
		{"item cancel greet --help", "item cancel --help"},
		{"", ""},
	} {
		got, err := cmdkit.Arrange(app, append([]string{"belfry"}, strings.Fields(test.line)...))
		if err != nil {
			t.Errorf("%s: %v", test.line, err)
			continue
		}
		if want := append([]string{"belfry"}, strings.Fields(test.want)...); !slices.Equal(got, want) {
			t.Errorf("%s\ngot  %v\nwant %v", test.line, got, want)
		}
	}
}

func TestCompletion(t *testing.T) {
	for _, test := range []struct {
		line string
		want []string // some of the completions
		not  string   // must not be a completion
	}{
		{"", []string{"item", "function", "up"}, "--nats"},
		{"item", []string{"create", "create-many", "cancel"}, "item"},
		{"-o json item", []string{"create"}, "item"},
		{"item list -", []string{"--status", "--output", "--help"}, "--id"},
		{"item list --s", []string{"--status"}, "list"},
		{"item create-many --", []string{"--overdue"}, "--status"},
		{"-", []string{"--nats", "--user", "--help"}, "item"},
	} {
		status, out, errs := run(t, append(strings.Fields(test.line), cmdkit.CompleteFlag)...)
		got := strings.Fields(out)
		if status != cmdkit.ExitDone || errs != "" {
			t.Errorf("%q: got status %d, standard error %q", test.line, status, errs)
		}
		for _, want := range test.want {
			if !slices.Contains(got, want) {
				t.Errorf("the completions of %q are %v, want also %s", test.line, got, want)
			}
		}
		if slices.Contains(got, test.not) || len(slices.Compact(slices.Sorted(slices.Values(got)))) != len(got) {
			t.Errorf("the completions of %q are %v, want each once and no %s", test.line, got, test.not)
		}
	}
	for _, line := range []string{"item list", "item get greet", "item list --status"} {
		if status, out, errs := run(t, append(strings.Fields(line), cmdkit.CompleteFlag)...); status != cmdkit.ExitDone || errs != "" || strings.Contains(out, "create") {
			t.Errorf("%q: got status %d, output %q, standard error %q, want no commands", line, status, out, errs)
		}
	}
	for _, shell := range []string{"bash", "zsh", "fish"} {
		if status, out, errs := run(t, "completion", shell); status != cmdkit.ExitDone || !strings.Contains(out, cmdkit.CompleteFlag) || errs != "" {
			t.Errorf("completion for %s: got status %d, output %q, standard error %q", shell, status, out, errs)
		}
	}
}
