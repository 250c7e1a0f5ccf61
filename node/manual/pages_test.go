package manual_test

import (
	"html"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/manual"
	"github.com/belfryhq/belfry/node/manual/search"
)

func rendered(t *testing.T, page *search.Page) string {
	t.Helper()
	var out strings.Builder
	if err := page.WriteHTML(&out, func(target string) string { return target }); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestEachGuideIsInTheContentsAndHasKeywords(t *testing.T) {
	contents := string(load(t).Page(search.Contents).Source)
	for _, page := range pages(t, "*.md") {
		if page.Name == search.Contents {
			continue
		}

		if !strings.Contains(contents, "]("+page.Name+".md)") {
			t.Errorf("README.md does not list %s.md", page.Name)
		}
		if len(page.Keywords) == 0 {
			t.Errorf("%s.md has no line <!-- keywords: … -->", page.Name)
		}
	}
}

func TestEdgeCasesComeLast(t *testing.T) {
	for _, page := range pages(t, "*.md") {
		parts := slices.DeleteFunc(page.Sections, func(s search.Section) bool { return s.Level != 2 })
		at := slices.IndexFunc(parts, func(s search.Section) bool { return s.Heading == "Edge cases" })
		if at >= 0 && at != len(parts)-1 {
			t.Errorf("%s.md has %q after its edge cases", page.Name, parts[at+1].Heading)
		}
	}
}

// The renderer drops HTML, so a placeholder such as <name> outside of code would vanish.
func TestPagesHaveNoHTMLButComments(t *testing.T) {
	for _, page := range pages(t, "*.md", "reference/*.md") {
		dropped := strings.Count(rendered(t, page), "<!-- raw HTML omitted -->")
		if comments := strings.Count(string(page.Source), "<!--"); dropped > comments {
			t.Errorf("%s.md has %d HTML tags: put them into backticks", page.Name, dropped-comments)
		}
	}
}

func TestHighlightingKeepsEachBlockOfCodeAsItIs(t *testing.T) {
	blocks := regexp.MustCompile("(?ms)^```\\w*\n(.*?)^```$")
	tags := regexp.MustCompile("<[^>]*>")

	for _, page := range pages(t, "*.md", "reference/*.md") {
		shown := html.UnescapeString(tags.ReplaceAllString(rendered(t, page), ""))
		for _, block := range blocks.FindAllStringSubmatch(string(page.Source), -1) {
			if !strings.Contains(shown, block[1]) {
				t.Errorf("%s.md does not show\n%s", page.Name, block[1])
			}
		}
	}
}

func TestPagesUseStandardTermsAndKeepNoDiary(t *testing.T) {
	code := regexp.MustCompile("(?s)<code.*?</code>")
	dialect := regexp.MustCompile(`(?i)\b(anew|mend(s|ed)?|(open|closed) Belfry|NATS of (your|its) own|ready functions?|the judge)\b`)
	diary := regexp.MustCompile(`\b(e03f9a2|1c2c33a|d5bd543|dc8552f8|d231937d|20fb4002|15a0530d|Test[A-Z][a-z]+[A-Z]\w+)\b`)

	for _, page := range pages(t, "*.md", "reference/*.md") {
		found := dialect.FindAllString(code.ReplaceAllString(rendered(t, page), ""), -1)
		found = append(found, diary.FindAllString(string(page.Source), -1)...)
		if len(found) > 0 {
			t.Errorf("%s.md has %q: use the glossary's terms, and version numbers", page.Name, found)
		}
	}
}

// Guides print the labels of the web UI in bold, and nothing else.
func TestBoldWordsAreLabelsOfTheWebUI(t *testing.T) {
	var source strings.Builder
	ui := os.DirFS("../web/ui/src")
	err := fs.WalkDir(ui, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}

		text, err := fs.ReadFile(ui, name)
		source.Write(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	// The web UI puts these labels together.
	composed := strings.NewReplacer(
		"Send “approved”…", "Send “{name}”…",
		"Send “declined”…", "Send “{name}”…",
		"Slack…", "{titleOf(template)}…",
		"Switch to UTC", `Switch to {showsUTC.value ? "local time" : "UTC"}`,
	)

	bold := regexp.MustCompile(`<strong>(.*?)</strong>`)
	for _, page := range pages(t, "*.md") {
		for _, found := range bold.FindAllStringSubmatch(rendered(t, page), -1) {
			if label := html.UnescapeString(found[1]); !strings.Contains(source.String(), composed.Replace(label)) {
				t.Errorf("%s.md names the label %q, which the web UI does not have", page.Name, label)
			}
		}
	}
}

func TestTheFirstPageAndConceptsHaveTheSameChoiceOfCode(t *testing.T) {
	table := regexp.MustCompile(`(?m)(^\|.*\n)+`)
	first := table.FindString(read(t, "README.md"))
	concepts := table.FindString(read(t, "concepts.md#choose-a-kind-of-code"))

	if first == "" || first != concepts {
		t.Errorf("README.md has the table\n%s\nbut concepts.md has\n%s", first, concepts)
	}
}

func read(t *testing.T, target string) string {
	t.Helper()
	text, err := manual.Read(target)
	if err != nil {
		t.Errorf("%s: %v", target, err)
	}
	return text
}
