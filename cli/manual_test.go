//go:build !windows

package cli

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

func TestTheCommandsInTheManualExist(t *testing.T) {
	guides, _ := filepath.Glob(manualDir + "/*.md") // the patterns are valid
	reference, _ := filepath.Glob(referenceDir + "/*.md")
	app := cmdkit.NewApp(&terminal.Terminal{}, version(), commands())

	checked := 0
	for _, file := range slices.Concat([]string{"../README.md"}, guides, reference) {
		for _, args := range commandsIn(app, readText(t, file)) {
			checked++
			if err := checkCommand(app, args); err != nil {
				t.Errorf("%s: %s: %v", file, strings.Join(args, " "), err)
			}
		}
	}

	if checked < 300 {
		t.Errorf("found %d commands in the manual, want at least 300", checked)
	}
}

func TestWrongCommandsInAPageAreFound(t *testing.T) {
	app := cmdkit.NewApp(&terminal.Terminal{}, version(), commands())

	for page, wantWrong := range map[string]int{
		"Use `belfry item lst`, not `belfry item list --status`.":                       1,
		"`belfry COMMAND --help`, `belfry up --oidc-…` and `belfry: no such flag --x`":  0,
		"```sh\nbelfry item list \\\n  --wrong 1\n```":                                  1,
		"1. In a list:\n   ```sh\n   X=1 belfry up --wrong\n   ```":                     1,
		"```sh\nID=\"$(belfry item list --wrong | jq --arg a b)\" && belfry nope\n```":  2,
		"```sh\nsudo -u belfry belfry nope\nkubectl -n belfry exec n -- belfry no\n```": 2,
		"```sh\ndocker run -p 1:1 belfry up --wrong # don't --worry\n```":               1,
		"```sh\nbelfry item create --data '{\n\"a\": \"|\"}' --wrong > out 2>&1\n```":   1,
		"```console\n$ belfry item list\nbelfry prints --this\n$ belfry item nope\n```": 1,
		"```python\nbelfry = Client()\n```":                                             0,
	} {
		wrong := 0
		for _, args := range commandsIn(app, page) {
			if checkCommand(app, args) != nil {
				wrong++
			}
		}

		if wrong != wantWrong {
			t.Errorf("found %d wrong commands in %q, want %d", wrong, page, wantWrong)
		}
	}
}

var (
	fencedBlock = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")
	codeSpan    = regexp.MustCompile("`([^`\n]+)`")
	typedLine   = regexp.MustCompile(`(?m)^ *\$ ((?:.*\\\n)*.*)`)
	substituted = regexp.MustCompile(`\$\(([^()]*)\)`)
	shellToken  = regexp.MustCompile(`#.*|\d?[<>]+&?[ \t]*[^\s()|;&]*|[\n|;&()]|(?:'[^']*'|"(?:[^"\\]|\\.)*"|\\.|[^\s|;&()<>])+`)
	unquoted    = strings.NewReplacer(`'`, "", `"`, "")

	// A page may leave out a flag's value, and may write a placeholder such as COMMAND or … for a command or the end of a flag.
	abbreviated = regexp.MustCompile(`^\S+ needs a value|^there is no command "[a-z -]* [^a-z ]+"|^there is no flag --[a-z-]*…`)
)

// commandsIn returns the belfry commands in the sh blocks, console blocks and code spans of a page.
func commandsIn(app *cli.App, page string) (found [][]string) {
	var scripts []string
	for _, block := range fencedBlock.FindAllStringSubmatch(page, -1) {
		switch block[1] {
		case "sh":
			scripts = append(scripts, block[2])
		case "console":
			scripts = append(scripts, submatches(typedLine, block[2])...)
		}
	}
	scripts = append(scripts, submatches(codeSpan, fencedBlock.ReplaceAllString(page, ""))...)

	for _, script := range scripts {
		for _, words := range simpleCommands(script) {
			if start := programIndex(app, words); start >= 0 {
				found = append(found, words[start:])
			}
		}
	}
	return found
}

func submatches(pattern *regexp.Regexp, text string) (all []string) {
	for _, found := range pattern.FindAllStringSubmatch(text, -1) {
		all = append(all, found[1])
	}
	return all
}

// simpleCommands splits a script into the words of its commands, without comments and redirections.
func simpleCommands(script string) (all [][]string) {
	script = strings.ReplaceAll(script, "\\\n", " ")
	for _, inner := range submatches(substituted, script) {
		all = append(all, simpleCommands(inner)...)
	}

	var words []string
	for _, token := range shellToken.FindAllString(substituted.ReplaceAllString(script, "VALUE")+"\n", -1) {
		switch first := strings.TrimLeft(token, "012") + " "; {
		case strings.ContainsAny(token[:1], "\n|;&()"):
			all = append(all, words)
			words = nil
		case token[0] != '#' && !strings.ContainsAny(first[:1], "<>"):
			words = append(words, unquoted.Replace(token))
		}
	}
	return all
}

// programIndex returns where the program belfry stands in a command, or -1. The word is also the name of a user, a service
// or a namespace, so after other words it counts only where a program is likely.
func programIndex(app *cli.App, words []string) int {
	for n, word := range words {
		if filepath.Base(word) != "belfry" || n+1 == len(words) {
			continue
		}
		if n == 0 {
			return n
		}

		before := words[n-1]
		isAssignment := n == 1 && strings.Contains(before, "=")
		isValue := strings.HasPrefix(before, "-")
		if isAssignment || slices.Contains([]string{"--", "sudo", "belfry"}, before) && word == "belfry" || !isValue && app.Command(words[n+1]) != nil {
			return n
		}
	}
	return -1
}

func checkCommand(app *cli.App, args []string) error {
	_, err := cmdkit.Arrange(app, args)
	if err == nil || abbreviated.MatchString(err.Error()) {
		return nil
	}
	return err
}
