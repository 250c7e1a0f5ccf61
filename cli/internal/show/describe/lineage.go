package describe

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

const (
	// indentMax is the depth from which rows are not indented further.
	indentMax = 10
	// memberWidthMax is the width of a title, in characters.
	memberWidthMax = 60
)

// Lineage shows a family as a table. Times count from the creation of its first member.
func Lineage(view api.LineageView) string {
	var began eventlog.Time
	for _, row := range view.Rows {
		began = min(cmp.Or(began, row.Created), cmp.Or(row.Created, began))
	}

	rows := [][]string{{"FAMILY", "STATUS", "START", "TOOK", "ID", "DETAILS"}}
	for _, row := range view.Rows {
		rows = append(rows, []string{
			memberCell(row), statusCell(row), between(began, row.Started, "+"), between(row.Started, row.Finished, ""), idCell(row),
			render.Printable(cmp.Or(row.Error, countsCell(row.Counts))),
		})
	}
	return originLine(view.Origin) + render.Align(rows)
}

func originLine(origin api.LineageOrigin) string {
	var parts []string
	add := func(words, name string) {
		if name != "" {
			parts = append(parts, words+name)
		}
	}

	add("the schedule ", render.NameOrID(origin.Trigger))
	add("the rule ", render.NameOrID(origin.Rule))
	add("for ", origin.Subject)
	add("at the webhook ", render.NameOrID(origin.Hook))
	add("the user ", render.NameOrID(origin.User))

	if parts == nil {
		return ""
	}
	return "started by " + render.Printable(strings.Join(parts, ", ")) + "\n"
}

func memberCell(row api.LineageRow) string {
	mark := "- "
	if row.Follows {
		mark = "  "
	}

	text := strings.TrimSpace(relationWords(row) + " " + render.Truncate(memberName(row), memberWidthMax))
	if row.Asked {
		text += " *"
	}
	return strings.Repeat("    ", min(row.Depth, indentMax)) + mark + render.Printable(text)
}

func memberName(row api.LineageRow) string {
	switch row.Kind {
	case "group", "chord":
		return fmt.Sprintf("%s of %d", row.Kind, row.Size)
	case "step":
		return render.Count(row.Size, "call")
	case "folded":
		if row.Relation == "poll" {
			return render.Count(row.Size, "run")
		}
		return fmt.Sprintf("%d more", row.Size)
	}
	return cmp.Or(row.Title, "a task")
}

func relationWords(row api.LineageRow) string {
	then := ""
	if row.Follows {
		then = "then "
	}

	switch row.Relation {
	case "", "member":
		return ""
	case "link", "body":
		return "then"
	case "call":
		return strings.TrimSpace("step "+render.Printable(row.Step)) + ":"
	case "rule":
		return then + "rule " + render.NameOrID(row.Rule) + ":"
	case "enqueue":
		return then + "enqueued:"
	case "handler":
		return "failure handler:"
	}
	return row.Relation + ":"
}

func statusCell(row api.LineageRow) string {
	status := cmp.Or(row.Discarded, string(row.Status))
	if row.Replaced {
		return status + ", rerun"
	}
	return cmp.Or(status, strings.ReplaceAll(row.Fate, "_", " "))
}

func idCell(row api.LineageRow) string {
	switch {
	case row.Kind == "step":
		return ""
	case row.Kind != "folded":
		return render.Printable(row.ID)
	case row.Page > 0:
		return fmt.Sprintf("page %d of %d", row.Page, row.Pages)
	}
	return "--page " + render.ShellWord(render.Printable(row.ID)+"=1")
}

func between(from, to eventlog.Time, sign string) string {
	if from == 0 || to == 0 {
		return ""
	}
	return sign + render.Span(time.Duration(max(to-from, 0))*time.Millisecond)
}

func countsCell(counts api.LineageCounts) string {
	var parts []string
	add := func(n int, word string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", n, word))
		}
	}

	add(counts.Failed, "failed")
	add(counts.Canceled, "canceled")
	add(counts.Processing, "running")
	add(counts.Queued, "queued")
	add(counts.Completed, "completed")
	add(counts.ToCome, "to come")
	add(counts.WillNotRun, "will not run")
	add(counts.FailedBelow, "failed below them")
	return strings.Join(parts, ", ")
}
