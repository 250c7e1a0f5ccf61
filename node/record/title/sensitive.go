package title

import (
	"slices"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/node/record/keyshape"
)

// masked stands for a confidential argument, and for a value that may be a credential. Titles reach the history of
// browsers, which more people read than the data. A wrong guess costs little: the run's page shows the value.
const masked = "***"

const (
	// credentialBytesMin is the length of the shortest key that keyshape knows. Its search is too slow for each string.
	credentialBytesMin = 20
	// credentialBytesMax bounds that search. A title shows less of a value.
	credentialBytesMax = 512
)

// isSensitive says whether a name, or a text with names, speaks of a credential.
func isSensitive(name string) bool {
	name = strings.ToLower(splitCamelCase(name))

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
	return slices.Contains([]string{"auth", "key", "signature", "pass", "pwd", "pw", "pin", "otp", "totp", "jwt", "cvv", "cvc", "ssn", "dsn"}, word)
}

// splitCamelCase writes userPin as "user Pin".
func splitCamelCase(name string) string {
	var split strings.Builder
	var previous rune

	for _, r := range name {
		if unicode.IsUpper(r) && unicode.IsLower(previous) {
			split.WriteByte(' ')
		}
		split.WriteRune(r)
		previous = r
	}
	return split.String()
}

// withoutQuery cuts the query and the fragment from an address.
func withoutQuery(text string) string {
	at := strings.IndexAny(text, "?#")
	if at < 0 || !strings.Contains(text[:at], "/") {
		return text
	}
	return text[:at+1] + more
}

// hasPair says whether a text may have a name with a credential, as JSON, a header, a login or a connection string has.
func hasPair(text string) bool {
	if strings.Contains(strings.Trim(text, "="), "=") {
		return true
	}

	parts := strings.Split(strings.ReplaceAll(text, "://", " "), ":")
	for n := 1; n < len(parts); n++ {
		if !isHarmlessColon(parts[n-1], parts[n]) {
			return true
		}
	}
	return false
}

// isHarmlessColon takes the text on both sides of a colon. It accepts 10:00, order:4711, db:5432/shop and "Re: hello".
func isHarmlessColon(before, after string) bool {
	if isSensitive(before) || strings.ContainsAny(before, `"'@`) {
		return false
	}

	rest := strings.TrimLeftFunc(after, unicode.IsDigit)
	hasNumber := rest != after
	isTime := hasNumber && strings.TrimRightFunc(before, unicode.IsDigit) != before && len(after)-len(rest) == len("00")

	return isTime || rest == "" || rest[0] == ' ' || hasNumber && rest[0] == '/'
}

// mayHaveCredential says whether a text has pairs, an address with a user, or the key of a well-known vendor.
func mayHaveCredential(text string) bool {
	text = text[:min(len(text), credentialBytesMax)]

	_, address, _ := strings.Cut(text, "://")
	host, _, _ := strings.Cut(address, "/")
	if strings.Contains(host, "@") || hasPair(text) {
		return true
	}
	return len(text) >= credentialBytesMin && keyshape.Line(text) > 0
}
