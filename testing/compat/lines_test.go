package compat_test

import (
	"bytes"
	"maps"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
)

func joined(lines []string) []byte { return []byte(strings.Join(lines, "\n") + "\n") }
func split(text []byte) []string   { return strings.Split(strings.TrimSpace(string(text)), "\n") }

// run runs a command line in this process.
func run(t *testing.T, words ...string) (out string, ok bool) {
	var stdout, stderr bytes.Buffer
	cluster.HideLogin()
	status := cli.Main(t.Context(), words, strings.NewReader(""), &stdout, &stderr)
	return stdout.String(), status == 0
}

var (
	helpCommand = regexp.MustCompile(`(?m)^   ([a-z][a-z0-9-]*)((?:, [a-z0-9-]+)*)  `)
	helpFlag    = regexp.MustCompile(`--?[a-z][a-z0-9-]*(?: [A-Z][A-Z_]*)?`)
)

// commands lists all commands with their flags, as the help shows them: belfry item create --name NAME.
func commands(t *testing.T, words ...string) (lines []string) {
	line := strings.Join(append([]string{"belfry"}, words...), " ")
	help, ok := run(t, append(strings.Fields(line), "--help")...)
	if !ok {
		t.Fatalf("%s --help fails", line)
	}
	lines = []string{line}
	before, options, _ := strings.Cut(help, "\nOptions ")
	for option := range strings.Lines(options) {
		if names, _, found := strings.Cut(strings.TrimSpace(option), "  "); found {
			for _, flag := range helpFlag.FindAllString(names, -1) {
				lines = append(lines, line+" "+flag)
			}
		}
	}
	_, subcommands, _ := strings.Cut(before, "\nCommands:")
	subcommands, _, _ = strings.Cut(subcommands, "\nExample:")
	for _, c := range helpCommand.FindAllStringSubmatch(subcommands, -1) {
		lines = append(lines, commands(t, append(slices.Clone(words), c[1])...)...)
		for alias := range strings.SplitSeq(strings.TrimPrefix(c[2], ", "), ", ") {
			if alias != "" {
				lines = append(lines, line+" "+alias)
			}
		}
	}
	return slices.Compact(lines)
}

// understood says whether the program takes a command line that its help does not show, such as one with a deprecated flag.
func understood(t *testing.T, line string) bool {
	words := strings.Fields(line)
	if words[0] != "belfry" {
		return false
	}
	if last := len(words) - 1; strings.HasPrefix(words[last-1], "-") {
		words = append(words[:last-1], words[last-1]+"=7") // a text, and a number, but not a boolean
	}
	last := len(words) - 1
	_, ok := run(t, slices.Insert(words, last, "--help")...)
	return ok
}

// verbs lists the requests that Belfry answers.
func verbs() (lines []string) {
	all := api.Verbs()
	for _, entity := range slices.Sorted(maps.Keys(all)) {
		for _, verb := range all[entity] {
			lines = append(lines, "request "+entity+"."+verb)
		}
	}
	return lines
}

// pythonNames lists what functions can import: valstorm.run.id, valstorm.schedule(function), valstorm.schedule(at=).
func pythonNames(t *testing.T) []string {
	list := exec.Command("python3", "testdata/names.py")
	list.Env = append(os.Environ(), "PYTHONPATH=../../exec/python/shim", "PYTHONDONTWRITEBYTECODE=1")
	out, err := list.CombinedOutput()
	if err != nil {
		t.Fatalf("testdata/names.py: %v: %s", err, out)
	}
	return split(out)
}
