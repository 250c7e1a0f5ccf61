// Package script reads the block of TOML in the comments of a Python file, as PEP 723 defines it.
package script

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// The lines around a block.
const (
	Opening = "# /// script"
	Closing = "# ///"
)

// Block is the block of a file. The zero value stands for a file without one.
type Block struct {
	Dependencies   []string
	RequiresPython string
	Tools          Tools
	// Belfry says that the block has the table tool.belfry. Without it the block is only a comment.
	Belfry bool
	// Settings says that this table has keys. Only belfry apply reads them.
	Settings bool
	// TOML is the content without the signs of comments. Its first line is line Line of the file, counted from 1.
	TOML string
	Line int
}

// Error is a fault in a block.
type Error struct {
	Line    int // of the file, from 1
	Message string
}

func (e *Error) Error() string { return fmt.Sprintf("%s (line %d)", e.Message, e.Line) }

var belfryTable = regexp.MustCompile(`(?m)^[ \t]*\[\[?[ \t]*tool\.belfry[ \t]*[\].]`)

// Parse finds the first block of code. It returns an *Error only for a block that names tool.belfry: code of earlier
// releases may have any comment.
func Parse(code string) (Block, error) {
	b, closed := find(code)
	wrong := b.read()
	if !closed && b.Line > 0 {
		wrong = &Error{b.Line - 1, `the block has no end: begin each of its lines with "#", and close it with "` + Closing + `"`}
	}
	switch {
	case wrong == nil:
		return b, nil
	case b.Belfry || belfryTable.MatchString(b.TOML):
		return Block{}, wrong
	}
	return Block{}, nil
}

// find cuts the block out. As the last closing line of the comment counts, a text in TOML may hold such a line.
func find(code string) (b Block, closed bool) {
	var content strings.Builder
	n, end := 0, 0
	for line := range strings.Lines(strings.TrimPrefix(code, "\ufeff")) {
		n++
		line = strings.TrimRight(line, "\r\n")
		bare := strings.TrimRight(line, " \t")
		if b.Line == 0 {
			if bare == Opening {
				b.Line = n + 1
			}
			continue
		}
		if !strings.HasPrefix(line, "#") {
			break
		}
		if bare == Closing {
			end, closed = content.Len(), true
		}
		content.WriteString(strings.TrimPrefix(line[1:], " ") + "\n")
	}
	if b.TOML = content.String(); closed {
		b.TOML = b.TOML[:end]
	}
	return b, closed
}

// read sets the fields that follow from the TOML.
func (b *Block) read() *Error {
	var all map[string]any
	if err := toml.Unmarshal([]byte(b.TOML), &all); err != nil {
		line, message := ExplainTOML(b.TOML, err)
		return &Error{b.Line + line - 1, "the block is not TOML: " + message}
	}
	tool, _ := all["tool"].(map[string]any)
	settings, _ := tool["belfry"].(map[string]any)
	b.Belfry, b.Settings = tool["belfry"] != nil, len(settings) > 0
	b.Tools = readTools(all)
	var text bool
	if b.RequiresPython, text = all["requires-python"].(string); !text && all["requires-python"] != nil {
		return &Error{b.LineOf("requires-python"), `requires-python is not a string: write it like ">=3.11"`}
	}
	list, valid := all["dependencies"].([]any)
	for _, entry := range list {
		name, text := entry.(string)
		b.Dependencies, valid = append(b.Dependencies, name), valid && text
	}
	if !valid && all["dependencies"] != nil {
		return &Error{b.LineOf("dependencies"), `dependencies is not a list of strings: write it like ["requests>=2.32"]`}
	}
	return nil
}

// LineOf is the first line of the file in which the block has a text, or else the block's first line.
func (b *Block) LineOf(text string) int {
	return b.Line + strings.Count(b.TOML[:max(0, strings.Index(b.TOML, text))], "\n")
}
