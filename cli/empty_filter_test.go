package cli

import (
	"slices"
	"strings"
	"testing"

	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

func TestEveryBulkCommandRefusesEveryEmptyFilter(t *testing.T) {
	setting.Long(t)
	b := startBelfry(t)
	tried := 0

	walk(cmdkit.NewApp(new(terminal.Terminal), version(), commands()).Commands, nil, func(c *cli.Command, path []string) {
		switch {
		case c.Name == "backfill":
			path = append(path, "report", "--from", "30d")
		case c.Name == "replay":
			path = append(path, "lead")
		case c.Name == "update-many":
			path = append(path, "--function", "mail", "--by", "1h")
		case api.OperationOf(strings.ReplaceAll(strings.Join(path, "."), "-", "_")).Has(api.TraitBulk):
			path = append(path, "--function", "mail")
		default:
			return
		}

		for _, flag := range c.Flags {
			name := flag.Names()[0]
			if !cmdkit.TakesValue(flag) || slices.Contains([]string{"reason", "at", "by", "time-zone"}, name) {
				continue
			}

			for _, empty := range []string{"", " \t"} {
				tried++
				args := slices.Concat(path, []string{"--" + name, empty})
				status, _, errs := run(t, args...)
				if requests := b.takeRequests(); status != cmdkit.ExitUsage || !strings.Contains(errs, "--"+name+" is empty") || len(requests) > 0 {
					t.Errorf("%q: got status %d, %q and the requests %q", args, status, errs, requests)
				}
			}
		}
	})

	if tried < 100 {
		t.Errorf("the test has tried only %d command lines", tried)
	}
}

func TestBulkCommandsRefuseAFlagInPlaceOfAValue(t *testing.T) {
	b := startBelfry(t)
	for line, refused := range map[string]bool{
		"item cancel-many --yes --function f --reason --dry-run":           true,
		"item cancel-many --yes --function f --reason --help":              true,
		"item cancel-many --yes --function f --reason -o=json":             true,
		"run cancel-many --yes --status Queued --reason --function=f":      true,
		"item cancel-many --yes --status Queued --request-id --function=f": true,
		"run retry-many --yes --function f --request-id --keep-steps":      true,
		"trigger backfill report --from 30d --request-id --dry-run":        true,
		"item cancel-many --yes --function f --reason --obsolete--":        false,
		"item update-many --yes --function f --by -1h":                     false,
	} {
		_, _, errs := run(t, words(line)...)
		requests := b.takeRequests()
		if strings.Contains(errs, "needs a value") != refused || (len(requests) == 0) != refused {
			t.Errorf("%s: got %q and the requests %q", line, errs, requests)
		}
	}
}
