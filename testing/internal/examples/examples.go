// Package examples reads the examples of the manual, for the tests that run them.
//
//   - A console block has commands after "$ ", each followed by what it prints. Tests type them on a new node.
//   - An sh block has commands that need more than a new node. Tests check their commands and flags.
//   - A block is a file if the line before it ends like this: Save this as `report.py`:
package examples

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// Dir returns the directory of the manual, for a test in any directory of the repository.
func Dir(t testing.TB) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}

	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		manual := filepath.Join(dir, "node", "manual")
		if _, err := os.Stat(manual); err == nil {
			return manual
		}
	}

	t.Fatal("node/manual is missing: run the test inside the repository")
	return ""
}

// Guides returns the file names of the pages outside the reference.
func Guides(t testing.TB) (names []string) {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(Dir(t), "*.md"))
	if err != nil || len(paths) == 0 {
		t.Fatal("the manual has no pages", err)
	}

	for _, path := range paths {
		names = append(names, filepath.Base(path))
	}
	return names
}

// Page returns the text of a page, such as "rules.md".
func Page(t testing.TB, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(Dir(t), name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// Block is a fenced block of code.
type Block struct {
	Language string
	Text     string
	File     string // under which the reader saves it, or ""
}

var fenced = regexp.MustCompile("(?m)(?: as `([^`\n]+)`:\n\n)?^( *)```(\\w*)\n((?s:.*?))^ *```$")

// Blocks returns the blocks of a text in their order. A block in a list loses its indentation.
func Blocks(text string) (blocks []Block) {
	for _, found := range fenced.FindAllStringSubmatch(text, -1) {
		block := Block{File: found[1], Language: found[3]}
		for line := range strings.Lines(found[4]) {
			block.Text += strings.TrimPrefix(line, found[2])
		}

		blocks = append(blocks, block)
	}
	return blocks
}

// InLanguage returns the texts of the blocks in one language.
func InLanguage(text, language string) (texts []string) {
	for _, block := range Blocks(text) {
		if block.Language == language {
			texts = append(texts, block.Text)
		}
	}
	return texts
}

// Command is a command of a console block.
type Command struct {
	Line   string // has line breaks if the page continues it with a backslash
	Output string // both streams, as the page shows them; "" if the page leaves them out
}

// Commands returns the commands of a block that begin with "$ ".
func (b Block) Commands() (commands []Command) {
	for line := range strings.Lines(b.Text) {
		typed, isNew := strings.CutPrefix(line, "$ ")
		last := len(commands) - 1

		switch {
		case isNew:
			commands = append(commands, Command{Line: strings.TrimSpace(typed)})
		case last < 0:
		case strings.HasSuffix(commands[last].Line, `\`):
			commands[last].Line += "\n" + strings.TrimRight(line, "\n")
		default:
			commands[last].Output += line
		}
	}
	return commands
}

// Shows reports whether the page agrees with what the command printed. "…" stands for any text, and the amount of space may differ.
func (c Command) Shows(printed string) bool {
	shown := strings.Join(strings.Fields(c.Output), " ")
	if shown == "" {
		return true
	}

	pattern := strings.NewReplacer(" … ", " (.* )?", " …", ".*", "… ", ".*", "…", ".*").Replace(regexp.QuoteMeta(shown))
	return regexp.MustCompile("^" + pattern + "$").MatchString(strings.Join(strings.Fields(printed), " "))
}

var failure = regexp.MustCompile(`(?m)^belfry: .* has ended Failed: |^\{"error"`)

// ShowsFailure reports whether the page shows a failed run or a refused HTTP request. All other commands must succeed.
func (c Command) ShowsFailure() bool { return failure.MatchString(c.Output) }
