package cli

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/testing/setting"
)

// controls clear the screen in two ways, and reverse the text after them in two ways.
const (
	controls       = "\x1b[2J\u009b2J\u202e\u2067"
	controlsInJSON = `\u001b[2J` + "\u009b2J\u202e\u2067"
)

var (
	activeCharacter = regexp.MustCompile(`[\x{1b}\x{80}-\x{9f}\x{202a}-\x{202e}\x{2066}-\x{2069}]`)
	// textMember matches a member of JSON whose value is a string, but no time, duration or number.
	textMember = regexp.MustCompile(`"(\w+)":"[^"\d](?:[^"\\]|\\.)*"`)
)

// withControls adds the controls to the strings of a response, except those that steer a command.
func withControls(response string) string {
	return textMember.ReplaceAllStringFunc(response, func(member string) string {
		name := textMember.FindStringSubmatch(member)[1]
		if slices.Contains([]string{"id", "next", "status", "state", "code", "run", "run_id", "item"}, name) {
			return member
		}
		return strings.TrimSuffix(member, `"`) + controlsInJSON + `"`
	})
}

func TestNoCommandPrintsTheControlsOfAResponse(t *testing.T) {
	setting.Long(t)
	b := startBelfry(t)
	canned := &fakeBelfry{t: t, replies: map[string]int{}}
	b.onRequest = func(verb string, request []byte) string { return withControls(canned.reply(verb, request)) }

	escaped := 0
	for _, args := range transcriptCommands(t) {
		canned.takeRequests()

		printed := transcribeOutput(t, args)

		if activeCharacter.MatchString(printed) {
			t.Errorf("belfry %s prints %q", strings.Join(args, " "), printed)
		}
		escaped += strings.Count(printed, `\u202e`)
	}

	if escaped == 0 {
		t.Error("the controls have reached no command")
	}
}

func TestNoCommandPrintsTheControlsOfItsArguments(t *testing.T) {
	app := cmdkit.NewApp(&terminal.Terminal{}, version(), commands())
	walk(app.Commands, nil, func(_ *cli.Command, path []string) {
		status, out, errs := run(t, append(slices.Clone(path), "--x"+controls)...)

		if status != cmdkit.ExitUsage || activeCharacter.MatchString(out+errs) {
			t.Errorf("belfry %v: got status %d, %q and %q", path, status, out, errs)
		}
	})
}

func TestAPipeGetsTheExactValueOfAVariable(t *testing.T) {
	startBelfry(t).onRequest = func(string, []byte) string { return `{"variables":[{"name":"A","value":"a\n` + controlsInJSON + `"}]}` }

	_, out, errs := run(t, "variable", "get", "A")

	if want := "a\n" + controls + "\n"; out != want {
		t.Errorf("got %q and %q, want %q", out, errs, want)
	}
}

// transcriptCommands lists the commands of all transcripts that print responses as text or JSON.
func transcriptCommands(t *testing.T) (all [][]string) {
	files, _ := filepath.Glob("testdata/*.txt") // the pattern is valid
	others := regexp.MustCompile(`^ (rehearse|variable get)| --csv| <`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}

		for line := range strings.Lines(string(text)) {
			command, found := strings.CutPrefix(line, "$ belfry")
			if found && !others.MatchString(command) {
				all = append(all, words(command))
			}
		}
	}
	return all
}

// transcribeOutput runs a command, and returns both of its streams. It interrupts a command that the controls keep waiting.
func transcribeOutput(t *testing.T, args []string) string {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()

	var out, errs bytes.Buffer
	testDay := time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC)
	term := &terminal.Terminal{In: strings.NewReader(""), Out: &out, Errs: &errs, Now: func() time.Time { return testDay }, IsTerminal: terminal.IsTerminal}
	cmdkit.Report(term, execute(ctx, term, append([]string{"belfry"}, args...)))
	return out.String() + errs.String()
}
