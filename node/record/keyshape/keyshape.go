// Package keyshape recognizes API keys by their shape, so that a pasted key stays out of the event log.
// It cannot recognize a password that a person has made up.
package keyshape

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// InEnv is the format of the error for a key in the env of a function. It takes the key's position, so that it does not repeat the key.
const InEnv = "entry %d of env looks like a value, not a name: store it with belfry secret set, under a name such as API_KEY, and put that name into env"

var (
	// vendorKey matches whole keys of well-known vendors. pasted-key.ts of the web UI has the same list.
	vendorKey = regexp.MustCompile(`\b(?:(?:[sr]k_(?:live|test)|whsec|gh[pousr]|github_pat|shp(?:at|ss))_[A-Za-z0-9+/]{16,}|` +
		`(?:xox[abp]|glpat|sk-(?:proj|ant))-[\w-]{20,}|AIza[\w-]{35}|hooks\.slack\.com/services/\w+/\w+/\w{20,})`)
	// vendorPrefix also matches short keys. It needs a digit or a capital, as sk_test_key may be a name.
	vendorPrefix = regexp.MustCompile(`^(?:(?:[spr]k_(?:live|test)|whsec|gh[pousr])_\w*[A-Z0-9]|A[KS]IA[A-Z0-9]{16}$)`)
	// usualName may contain an id, as in TOKEN_3F2A….
	usualName = regexp.MustCompile(`^[A-Z][A-Z0-9]{1,15}_[A-Z0-9_]*$`)
	longWord  = regexp.MustCompile(`[A-Za-z0-9]{20,}`)
	hexWord   = regexp.MustCompile(`^[0-9A-Fa-f]*[0-9][0-9A-Fa-f]*$`)
	uuid      = regexp.MustCompile(`^[0-9A-Fa-f]{8}-[0-9A-Fa-f-]{27}$`)
)

// IsValue reports whether a text that was given as the name of a variable is likely its value, or NAME=value.
func IsValue(name string) bool {
	switch {
	case usualName.MatchString(name):
		return false
	case strings.Contains(name, "="), strings.Contains(name, "://"):
		return true
	case vendorPrefix.MatchString(name), vendorKey.MatchString(name), uuid.MatchString(name):
		return true
	}
	return slices.ContainsFunc(longWord.FindAllString(name, -1), isRandom)
}

// isRandom counts the places where a new word would begin. Random text has one for about two characters, camel case for five.
func isRandom(word string) bool {
	starts := 0
	for n := 1; n < len(word); n++ {
		previous := rune(word[n-1])
		current := rune(word[n])
		if unicode.IsDigit(previous) != unicode.IsDigit(current) || unicode.IsLower(previous) && unicode.IsUpper(current) {
			starts++
		}
	}
	return 3*starts >= len(word) || hexWord.MatchString(word)
}

// Line returns the first line of a text with the key of a well-known vendor. Lines count from 1, and 0 means none.
func Line(text string) int {
	at := vendorKey.FindStringIndex(text)
	if at == nil {
		return 0
	}
	return 1 + strings.Count(text[:at[0]], "\n")
}
