package title

import (
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/internal/keyshape"
)

// masked stands for a value that may be a credential. Titles reach chat channels and the history of browsers, which more
// people read than the data. A wrong guess costs little: the run's page shows the value.
const masked = "***"

const (
	// credentialBytesMin is the length of the shortest key that keyshape knows. Its search is too slow for each string.
	credentialBytesMin = 20
	// credentialBytesMax bounds that search. A title shows less of a value.
	credentialBytesMax = 512
)

// isSensitive says whether a name, or a text with names, speaks of a credential.
func isSensitive(name string) bool {
	name = strings.ToLower(name)

	words := strings.FieldsFunc(name, func(r rune) bool { return r < 'a' || r > 'z' })
	if slices.ContainsFunc(words, isSensitiveWord) {
		return true
	}

	joined := strings.Join(words, "") // api_key, api-key and apiKey are alike
	parts := []string{
		"password", "passwd", "passphrase", "passcode", "secret", "token", "credential", "authorization", "cookie",
		"apikey", "accesskey", "privatekey", "signingkey", "sessionid", "sessionkey", "cardnumber",
	}
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(joined, part) })
}

// isSensitiveWord has the words that are also parts of harmless ones, as auth is of author.
func isSensitiveWord(word string) bool {
	return slices.Contains([]string{"auth", "pass", "pwd", "pw", "pin", "otp", "totp", "jwt", "cvv", "cvc", "ssn", "dsn"}, word)
}

// hasCredential says whether a text has the key of a well-known vendor, or an address with a user or a sensitive parameter.
func hasCredential(text string) bool {
	text = text[:min(len(text), credentialBytesMax)]

	if _, address, isURL := strings.Cut(text, "://"); isURL {
		host, _, _ := strings.Cut(address, "/")
		_, query, _ := strings.Cut(address, "?")
		if strings.Contains(host, "@") || isSensitive(query) {
			return true
		}
	}
	return len(text) >= credentialBytesMin && keyshape.Line(text) > 0
}
