package project

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
)

// A typo in the name of a table would make apply skip a function or a trigger, or prune it.

const typoMessage = "%q looks like a typo: write [tool.belfry], [[tool.belfry.trigger]] or [[tool.belfry.rule]]"

var (
	// headerInComment matches a comment that may be the header of a table, also with missing brackets.
	headerInComment = regexp.MustCompile(`^[\s\pZ\p{Cf}]*#[\s\pZ\p{Cf}]*(\[+[^\[\]#=,]+\]*|[\w.]+\]*)[\s\pZ\p{Cf}]*(?:#.*)?$`)
	correctHeader   = regexp.MustCompile(`^\[\[? *tool\.belfry(?:\.\w+)* *\]\]?$`)
)

// checkTables refuses a table of a block that is meant for Belfry and has another name.
func checkTables(doc *document) error {
	for _, key := range doc.keys("", doc.values) {
		if resemblesBelfry(key) {
			return faultf(doc.file, doc.line(key), api.Invalid, typoMessage, key)
		}

		table, _ := doc.values[key].(map[string]any)
		for _, inner := range doc.keys(key, table) {
			path := join(key, inner)
			if path == "tool.trigger" || path == "tool.rule" || path != blockTable && resemblesBelfry(inner) {
				return faultf(doc.file, doc.line(path), api.Invalid, typoMessage, path)
			}
		}
	}
	return nil
}

// checkComments refuses a table for Belfry in the comments outside of the valid block, which may be absent.
func checkComments(file, code string, block script.Block) error {
	lines := strings.Split(code, "\n")
	blockEnd := block.Line + strings.Count(block.TOML, "\n")
	hasBrokenBlock := block.Line == 0 && strings.Contains(code, script.Opening)

	for n, line := range lines {
		if n+1 >= block.Line && n+1 < blockEnd {
			continue
		}
		header := belfryHeader(line)
		if header != "" && (header[0] == '[' || hasBrokenBlock) {
			return headerFault(file, lines[:n+1], header)
		}
	}
	return nil
}

// belfryHeader returns the text of a comment that resembles [tool.belfry] or a table below it; "" for another line.
func belfryHeader(line string) string {
	found := headerInComment.FindStringSubmatch(line)
	if found == nil {
		return ""
	}

	words := lowerWords(found[1])
	if len(words) < 2 || !resembles(words[0], "tool") || !resembles(words[1], "belfry") {
		return ""
	}
	return found[1]
}

// headerFault says why the header in the last of some lines has no effect.
func headerFault(file string, lines []string, header string) Fault {
	for n, line := range lines {
		character := script.Lookalike(line)
		if character != "" && (n+1 == len(lines) || strings.Contains(line, "///")) {
			return faultf(file, n+1, api.Invalid, "the line has %s", character)
		}
	}

	if !correctHeader.MatchString(header) {
		return faultf(file, len(lines), api.Invalid, typoMessage, header)
	}
	return faultf(file, len(lines), api.Invalid, "%s stands outside of the block: put it between the lines %q and %q", header, script.Opening, script.Closing)
}

func lowerWords(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return !unicode.IsLetter(c) })
}

// resemblesBelfry is false for the name of another tool, such as belfry-lint.
func resemblesBelfry(key string) bool {
	words := slices.DeleteFunc(lowerWords(key), func(word string) bool {
		return resembles(word, "tool") || resembles(word, "trigger") || resembles(word, "rule")
	})
	return len(words) == 1 && resembles(strings.TrimPrefix(words[0], "tool"), "belfry")
}

// resembles reports whether two words are equal after each has lost at most one letter. That covers a missing, an extra, a wrong and
// a moved letter.
func resembles(word, correct string) bool {
	if len(word) > len(correct)+1 {
		return false
	}

	without := func(s string, n int) string { return s[:n] + s[min(n+1, len(s)):] }
	for i := range len(word) + 1 {
		for j := range len(correct) + 1 {
			if without(word, i) == without(correct, j) {
				return true
			}
		}
	}
	return false
}
