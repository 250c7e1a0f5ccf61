package openapi

import (
	"embed"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// noteFiles have the prose of the reference, in Markdown whose links are relative to node/manual/reference. A line that
// begins with "## " is a heading. A heading that no page uses is an error.
//
//	ENTITY.txt       title, intro, record, an operation such as item.create, or a type such as "type Held"
//	types.txt        the same, for the types that several entities share
//	operations.txt   title, intro, and outro for the sections after the tables
//	events.txt       title, intro, outro, a type, or the types of events that mean the same: "item.failed run.failed"
//	error-codes.txt  title, intro, or a code
//	size-limits.txt  title, intro, omitted, or the title of a table, with bullets such as "- api.ManyMax: meaning"
//	fields.txt       a type of eventlog, with bullets such as "- name: meaning"; they replace its comments
//
//go:embed notes/*.txt
var noteFiles embed.FS

// note is the text below a heading, or one bullet that defines a name.
type note struct {
	file, heading, name string
	text                string
	used                bool
}

// notes are in the order of their files.
type notes []*note

var definition = regexp.MustCompile(`^- ([\w.]+): (.*)`)

func readNotes() (notes, error) {
	names, err := fs.Glob(noteFiles, "notes/*.txt")
	if err != nil {
		return nil, err
	}

	var all notes
	for _, name := range names {
		text, err := noteFiles.ReadFile(name)
		if err != nil {
			return nil, err
		}
		all = append(all, parseNotes(strings.TrimSuffix(path.Base(name), ".txt"), string(text))...)
	}
	return all, nil
}

func parseNotes(file, text string) notes {
	hasDefinitions := file == "fields" || file == "size-limits"
	section := &note{file: file}
	parsed := notes{section}

	for line := range strings.Lines(text) {
		heading, isHeading := strings.CutPrefix(line, "## ")
		defined := definition.FindStringSubmatch(line)

		switch {
		case isHeading:
			section = &note{file: file, heading: strings.TrimSpace(heading)}
			parsed = append(parsed, section)
		case hasDefinitions && defined != nil:
			parsed = append(parsed, &note{file: file, heading: section.heading, name: defined[1], text: defined[2]})
		default:
			section.text += line
		}
	}
	return slices.DeleteFunc(parsed, func(n *note) bool { return strings.TrimSpace(n.text) == "" })
}

// text returns what stands below a heading, or "". A heading may occur several times.
func (all notes) text(file, heading string) string { return all.meaning(file, heading, "") }

// meaning returns the definition of a name below a heading, or "".
func (all notes) meaning(file, heading, name string) string {
	var texts []string
	for _, n := range all {
		if n.file == file && n.heading == heading && n.name == name {
			n.used = true
			texts = append(texts, strings.TrimSpace(n.text))
		}
	}
	return strings.Join(texts, "\n")
}

// unused returns an error for each note that no page has asked for.
func (all notes) unused() (faults []error) {
	for _, n := range all {
		if !n.used {
			label := strings.TrimSpace(n.heading + " " + n.name)
			faults = append(faults, fmt.Errorf("notes/%s.txt has %q, which its page does not have: rename, move or remove it", n.file, label))
		}
	}
	return faults
}
