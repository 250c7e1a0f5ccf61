package cli

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/testing/setting"
)

// A command that deletes history asks first. Each of its requests gets the next reply, and the last reply is repeated.
func TestCommandsThatDeleteHistory(t *testing.T) {
	setting.Long(t)
	const (
		limits = `"since":"2025-01-01T00:00:00Z","bytes":64424509440,"next_cut":{"before":"2026-11-24T12:00:00Z","bytes":64424509440,"all":true`
		soon   = `{"keep_bytes":"50GiB",` + limits + `,"at":"2026-11-24T12:10:00Z","soon":true}`
		byAge  = `{"keep":"90d","bytes":3221225472,"next_cut":{"before":"2026-08-26T00:00:00Z","bytes":1073741824,"soon":true}`
		excess = `{"keep_bytes":"70GiB",` + limits + `,"excess":64424509440}}`
		set    = "history set --keep-bytes 50GiB"
		asked  = `{"seq":9}`
		down   = `{"error":{"code":"timeout","message":"no answer"}}`
	)
	erasure := func(fields string) string { return `{"history":{"first_seq":1,"erasure":{` + fields + `}}}` }
	for _, test := range []struct {
		name, command, typed string
		replies              []string
		requests, status     int
		says                 []string
	}{
		{"no keeps the limits", set, "n\n", []string{soon + "}"}, 1, cmdkit.ExitFailed, []string{"within ten minutes, pruning deletes ALL history from before now, about 60 GiB", "[y/N]", "nothing was changed"}},
		{"yes sets them", set, "y\n", []string{soon + "}"}, 2, 0, []string{"[y/N]", "Belfry keeps at most 50 GiB"}},
		{"a script needs --yes", set, "", []string{soon + "}"}, 1, cmdkit.ExitUsage, []string{"ALL history", "add --yes"}},
		{"also for its first limit of size", set, "", []string{soon + `,"unlimited":true}`}, 1, cmdkit.ExitUsage, []string{"add --yes"}},
		{"and for a shorter age", "history set --keep 90d", "", []string{byAge + "}"}, 1, cmdkit.ExitUsage, []string{"add --yes"}},
		{"but not for its first age", "history set --keep 90d", "", []string{byAge + `,"unlimited":true}`}, 2, 0, []string{"about 1 GiB", "stays, about 2 GiB"}},
		{"a terminal asks for the first age", "history set --keep 90d", "n\n", []string{byAge + `,"unlimited":true}`}, 1, cmdkit.ExitFailed, []string{"[y/N]"}},
		{"a terminal asks before a later loss", set, "n\n", []string{excess}, 1, cmdkit.ExitFailed, []string{"60 GiB of the deleted history would fit", "[y/N]"}},
		{"a script is warned of it", set, "", []string{excess}, 2, 0, []string{"60 GiB of the deleted history would fit"}},
		{"a script may repeat the limits", set, "", []string{soon + `,"unchanged":true}`}, 2, 0, nil},
		{"a hold delays the cut", set + " --dry-run", "", []string{soon + `,"held":true}`}, 1, 0, []string{"nothing is deleted now; after belfry cluster resume, pruning deletes ALL"}},
		{"a limit that is exceeded later warns", "history set --keep-bytes 2TB", "", []string{`{"keep_bytes":"2TB",` + limits + "}}"}, 2, 0, []string{"when history exceeds 1.8 TiB, pruning deletes ALL history from before now"}},
		{"no erases nothing", "history cut --now", "\n", []string{down}, 0, cmdkit.ExitFailed, []string{"the history of all users", "nothing was changed"}},
		{"an erasure waits for each member", "history cut --now", "yes\n", []string{
			asked, erasure(`"seq":4,"done":["n1","n2"]`), erasure(`"seq":9,"cut_at":"2026-11-24T12:10:00Z"`), down, erasure(`"seq":9,"done":["n2"],"pending":["n1"]`), erasure(`"seq":9,"done":["n1","n2"]`),
		}, 6, 0, []string{"starts in ten minutes", "history will be pruned in 10m", "n2 is done", "still in the files of n1", "n1 is done", "erased on all members"}},
		{"an external NATS may keep the bytes", "history cut --now --yes", "", []string{asked, erasure(`"seq":9,"done":["n1"],"unchecked":true`)}, 2, 0, []string{"your NATS servers may still have it"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			b, replies := startBelfry(t), make(chan string, len(test.replies))
			for _, reply := range test.replies {
				replies <- reply
			}
			b.onRequest = func(string, []byte) string {
				select {
				case reply := <-replies:
					return reply
				default:
					return test.replies[len(test.replies)-1]
				}
			}
			var shown bytes.Buffer
			term := &terminal.Terminal{
				In: strings.NewReader(test.typed), Out: &shown, Errs: &shown, IsTerminal: func(any) bool { return test.typed != "" },
				Now: func() time.Time { return time.Date(2026, 11, 24, 12, 0, 0, 0, time.UTC) },
			}
			status := cmdkit.Report(term, execute(t.Context(), term, words("belfry "+test.command)))
			if requests := b.takeRequests(); status != test.status || len(requests) != test.requests {
				t.Errorf("got status %d after %q, want %d after %d requests: %s", status, requests, test.status, test.requests, &shown)
			}
			rest, found := shown.String(), false
			for _, text := range test.says {
				if _, rest, found = strings.Cut(rest, text); !found {
					t.Fatalf("%q is missing, or too early, in %q", text, &shown)
				}
			}
		})
	}
}

func TestAnInterruptedErasureGoesOn(t *testing.T) {
	b := startBelfry(t)
	ctx, cancel := context.WithCancel(t.Context())
	b.beforeReply = func(verb string) {
		if verb == "cluster.status" {
			cancel()
		}
	}
	var out, errs bytes.Buffer
	status := Main(ctx, words("belfry history cut --now --yes"), nil, &out, &errs)
	if status != cmdkit.ExitFailed || out.Len() > 0 || !strings.Contains(errs.String(), "interrupted, but the erasure continues") {
		t.Errorf("got status %d, output %q, standard error %q, want that the erasure continues", status, &out, &errs)
	}
}
