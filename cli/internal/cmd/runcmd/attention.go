package runcmd

import (
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/cli/internal/show/terminal"
	"github.com/belfryhq/belfry/node/api"
)

// attentionText shows the work that is not being done, one paragraph for each entry.
func attentionText(view api.FailuresView) string {
	var paragraphs []string
	for _, a := range view.Attention {
		text := render.Printable(fmt.Sprintf("%s since %s: %s", a.Kind, render.Time(a.Since), a.Message)) + "\n"
		if a.Detail != "" {
			text += "  detail:  " + render.Printable(a.Detail) + "\n"
		}
		if a.Remedy != "" {
			text += "  remedy:  " + render.Printable(a.Remedy) + "\n"
		}
		if a.Remedy != "" && a.ID != "" {
			text += "  dismiss: belfry run resolve " + a.ID + "\n"
		}
		paragraphs = append(paragraphs, text)
	}

	if view.MoreAttention > 0 {
		paragraphs = append(paragraphs, fmt.Sprintf("and %d more: fix these first\n", view.MoreAttention))
	}
	if len(view.Failures) > 0 { // a blank line before their table
		paragraphs = append(paragraphs, "")
	}
	return strings.Join(paragraphs, "\n")
}

// noteAttention says what the response cannot tell, or else that it is empty.
func noteAttention(t *terminal.Terminal, view api.FailuresView) {
	if len(view.Unanswered) > 0 {
		t.Note("refused deliveries and dropped messages may be missing, as these nodes did not respond: %s", strings.Join(view.Unanswered, ", "))
	}

	switch {
	case view.AttentionIncomplete:
		t.Note("the list of blocked work is incomplete, as the backlog is too large to read: look for pauses in belfry limit list, and check that the backlog drains")
	case len(view.Failures)+len(view.Rules)+len(view.Attention)+len(view.Unanswered) == 0:
		t.Note("nothing needs attention")
	}
}
