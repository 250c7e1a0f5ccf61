package reference_test

import (
	"regexp"
	"strings"
	"testing"
)

// Belfry prints each line that the manual explains. So a search for the printed words finds it.
func TestLinesThatTheManualExplainsArePrinted(t *testing.T) {
	code := productCode(t)
	quotesMin := map[string]int{"troubleshooting.md": 5, "reference/messages.md": 100}

	for page, want := range quotesMin {
		quotes := quotedInFirstColumn(read(t, "../../node/manual/"+page))
		if len(quotes) < want {
			t.Errorf("%s explains %d lines, want at least %d", page, len(quotes), want)
		}

		for _, quote := range quotes {
			for part := range strings.SplitSeq(quote, "…") { // … stands for names, paths and numbers
				part = strings.Trim(part, " :;,()")
				if !strings.Contains(code, part) {
					t.Errorf("%s explains %q, and no code prints %q: correct the page", page, quote, part)
				}
			}
		}
	}
}

// productCode is all Go and Python code, without tests and lines of comments.
func productCode(t *testing.T) string {
	t.Helper()

	var source strings.Builder
	for _, extension := range []string{".go", ".py"} {
		for _, path := range filesBelow(t, "../..", extension) {
			if !strings.HasSuffix(path, "_test.go") {
				source.WriteString(read(t, path))
			}
		}
	}

	code := regexp.MustCompile(`(?m)^\s*(//|#).*`).ReplaceAllString(source.String(), "")
	return strings.ReplaceAll(code, `\"`, `"`)
}

// quotedInFirstColumn returns what the first column of a page's tables has in backticks.
func quotedInFirstColumn(page string) (quotes []string) {
	firstCell := regexp.MustCompile(`(?m)^\| (.*?) \|`)
	quoted := regexp.MustCompile("`([^`]+)`")

	for _, cell := range firstCell.FindAllStringSubmatch(page, -1) {
		for _, match := range quoted.FindAllStringSubmatch(cell[1], -1) {
			quotes = append(quotes, match[1])
		}
	}
	return quotes
}
