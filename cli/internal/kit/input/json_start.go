package input

import "regexp"

// beforeJSON matches lines that people put before JSON: comments, and the mark of code in Markdown.
var beforeJSON = regexp.MustCompile("\\A(?:\\s*(?:#|//|/\\*|```).*\n)*\\s*")

// IsJSON reports whether a text is meant as JSON: an array or an object. Comments may precede it. They are errors, but
// the errors about CSV would not help.
func IsJSON(text []byte) bool {
	rest := text[len(beforeJSON.Find(text)):]
	return len(rest) > 0 && (rest[0] == '[' || rest[0] == '{')
}
