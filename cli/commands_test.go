package cli

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/manual"
)

func TestTheHelpListsEachCommandInOrderBelowItsCategory(t *testing.T) {
	var want []string
	for _, cmd := range commands() {
		if cmd.Category == "" {
			t.Errorf("belfry %s has no category: give it one in commands.go", cmd.Name)
		}

		heading := " " + cmd.Category
		if !slices.Contains(want, heading) {
			want = append(want, heading)
		}
		want = append(want, "   "+cmd.Name)
	}

	headingOrName := regexp.MustCompile(`(?m)^ \w.*|^   \w+`)
	for _, word := range []string{"--help", "help"} {
		_, help, _ := run(t, word)
		_, list, _ := strings.Cut(help, "Commands:")
		list, _, _ = strings.Cut(list, "Kinds of code")

		if got := headingOrName.FindAllString(list, -1); !slices.Equal(got, want) {
			t.Errorf("belfry %s lists\n%q, want\n%q", word, got, want)
		}
	}
}

func TestTheHelpNamesTheKindsOfCodeOfTheManual(t *testing.T) {
	const choice = "concepts.md#choose-a-kind-of-code"
	table, err := manual.Read(choice)
	if err != nil {
		t.Fatal(err)
	}

	kinds := regexp.MustCompile(`(?m)^\|[^|]*\| \[(.*?)\]`).FindAllStringSubmatch(table, -1)
	if len(kinds) == 0 {
		t.Fatalf("%s has no table with the kinds in its second column", choice)
	}

	_, help, _ := run(t, "--help")
	_, shown, _ := strings.Cut(strings.ToLower(help), choice)
	for _, kind := range kinds {
		if !strings.Contains(shown, "\n   "+strings.ToLower(kind[1])+" ") {
			t.Errorf("the help does not list %q after %s", kind[1], choice)
		}
	}
}
