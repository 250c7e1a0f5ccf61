package title

import (
	"regexp"
	"strings"
)

// reprValue finds the strings, numbers and words in a sender's description of arguments, with the colon after a key.
// Celery may have cut the last string.
var reprValue = regexp.MustCompile(`(?:'(?:[^'\\]|\\.)*'?|"(?:[^"\\]|\\.)*"?|[^\s,:()\[\]{}'"]+):?`)

// unquote returns the text of a match of reprValue. The quote is "" unless the match is a string.
func unquote(value string) (text, quote string) {
	if value[0] != '\'' && value[0] != '"' {
		return value, ""
	}
	return strings.TrimSuffix(value[1:], value[:1]), value[:1]
}

// showRepr shortens and masks the strings in a description.
func showRepr(repr string) string {
	return reprValue.ReplaceAllStringFunc(repr, func(value string) string {
		text, quote := unquote(value)
		if quote == "" || strings.HasSuffix(value, ":") {
			return value
		}
		return showText(text, quote)
	})
}

// reprHas says whether a value in a description equals a text.
func reprHas(repr, wanted string) bool {
	for _, value := range reprValue.FindAllString(repr, -1) {
		text, _ := unquote(value)
		if !strings.HasSuffix(value, ":") && strings.EqualFold(text, wanted) {
			return true
		}
	}
	return false
}
