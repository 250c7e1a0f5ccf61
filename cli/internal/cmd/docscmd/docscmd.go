// Package docscmd implements belfry docs.
package docscmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/node/manual"
)

// Command is belfry docs.
func Command() cmdkit.Command {
	return cmdkit.Command{
		Name: "docs", Usage: "search the manual, or print one of its pages",
		Argument: "[WORDS…|PAGE.md[#SECTION]]", SeveralArguments: true,
		Notes: `Without arguments, it prints the table of contents. It needs no node and no network.
To search for a flag, leave out its dashes. Each node also serves the manual at /docs.`,
		Example: `belfry docs daylight saving
belfry docs schedules.md
belfry docs reference/run-errors.md#timeout`,
		Run: run,
	}
}

func run(_ context.Context, s *cmdkit.Session) error {
	words := strings.TrimSpace(strings.Join(s.Args, " "))
	file, _, _ := strings.Cut(words, "#")

	switch {
	case words == "":
		return printPage(s, "README.md")
	case strings.HasSuffix(file, ".md") && !strings.Contains(file, " "):
		return printPage(s, words)
	default:
		return search(s, words)
	}
}

func printPage(s *cmdkit.Session, target string) error {
	text, err := manual.Read(target)
	if err != nil {
		return input.Usagef("%v: search with belfry docs WORDS, or list the pages with belfry docs", err)
	}

	if s.JSON {
		return s.Term.PrintAsJSON(map[string]string{"markdown": text})
	}
	return s.Term.Print(text)
}

func search(s *cmdkit.Session, words string) error {
	hits, err := manual.Search(words)
	if err != nil {
		return input.Usagef("%v", err)
	}

	if s.JSON {
		return s.Term.PrintAsJSON(map[string][]manual.Hit{"hits": hits})
	}
	if len(hits) == 0 {
		s.Term.Note("the manual has nothing about %.100q: try other words, or list the pages with belfry docs", words)
		return nil
	}

	var entries []string
	for _, hit := range hits {
		title := strings.TrimSuffix(hit.Title+": "+hit.Section, ": ")
		entries = append(entries, fmt.Sprintf("%s\n%s  belfry docs %s\n", title, wrap(hit.Excerpt), hit.Path))
	}
	return s.Term.Print(strings.Join(entries, "\n"))
}

// lineBytesMax keeps an excerpt within a terminal of 80 columns.
const lineBytesMax = 78

// wrap breaks a text into indented lines.
func wrap(text string) string {
	var lines strings.Builder
	line := ""
	for word := range strings.FieldsSeq(text) {
		if line != "" && len(line)+len(word) >= lineBytesMax {
			lines.WriteString(" " + line + "\n")
			line = ""
		}
		line += " " + word
	}

	if line != "" {
		lines.WriteString(" " + line + "\n")
	}
	return lines.String()
}
