package cmdkit

import (
	"context"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
)

// runLine runs a command line against one command, and returns the text of its error.
func runLine(t *testing.T, cmd Command, args ...string) string {
	t.Helper()
	cmd.Name = "do"
	cmd.Run = succeed

	app := NewApp(&terminal.Terminal{Out: io.Discard, Errs: io.Discard}, "", []Command{cmd})
	if err := Run(t.Context(), app, append([]string{"belfry", "do"}, args...)); err != nil {
		return err.Error()
	}
	return ""
}

func succeed(context.Context, *Session) error { return nil }

func TestOptionsTellAZeroValueFromAnAbsentFlag(t *testing.T) {
	type options struct {
		pool      string
		poolGiven bool
		group     *string
		limit     *int
		active    *bool
	}

	for line, want := range map[string]options{
		"":                                    {pool: "default"},
		"--pool default":                      {pool: "default", poolGiven: true},
		"--pool= --group= --limit 0 -a=false": {poolGiven: true, group: new(""), limit: new(0), active: new(false)},
	} {
		var got options
		flags := bind.Flags{
			bind.String(&got.pool, "pool", "").Default("default").Given(&got.poolGiven),
			bind.OptionalString(&got.group, "group", ""),
			bind.OptionalInt(&got.limit, "limit", ""),
			bind.OptionalBool(&got.active, "active", "").Alias("a"),
		}

		refusal := runLine(t, Command{Flags: flags}, strings.Fields(line)...)
		if refusal != "" || !reflect.DeepEqual(got, want) {
			t.Errorf("%q: got %+v and %q, want %+v", line, got, refusal, want)
		}
	}
}

func TestANewFlagOfABulkChangeIsAFilter(t *testing.T) {
	for flag, refused := range map[string]bool{"--colour": true, "--tag": true, "--note": false} {
		flags := bind.Flags{
			bind.String(new(string), "colour", ""),
			bind.Strings(new([]string), "tag", ""),
			bind.String(new(string), "note", "").NoFilter(),
		}

		refusal := runLine(t, Command{ChangesMany: true, Flags: flags}, flag, " ")
		if strings.HasPrefix(refusal, flag+" is empty") != refused {
			t.Errorf("%s: got %q, want a refusal: %v", flag, refusal, refused)
		}
	}
}

func TestOnlyATypedFlagBeforeASubcommandIsRefused(t *testing.T) {
	t.Setenv("BELFRY_TEST_FILE", "a")
	cmd := Command{
		Flags:       bind.Flags{bind.String(new(string), "file", "").Env("BELFRY_TEST_FILE"), bind.String(new(string), "python", "")},
		Subcommands: []Command{{Name: "check", Run: succeed}},
	}

	for line, want := range map[string]string{
		"check":            "",
		"--python p check": "--python has no effect before check: write belfry do check --python",
	} {
		if got := runLine(t, cmd, strings.Fields(line)...); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
