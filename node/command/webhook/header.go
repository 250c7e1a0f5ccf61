package webhook

import (
	"regexp"
	"strings"
)

var (
	credentialWord   = regexp.MustCompile(`\b(authorization|cookie|signature|hmac|secret|password|api-?key|(auth|access|refresh|id|security)-?token|jwt)\b`)
	vendorCredential = regexp.MustCompile(`^(x-gitlab-token|x-buildkite-token|x-goog-channel-token|paypal-transmission-sig)$`)
	// Proxies copy the URL into these headers, and the URL of a hook is its credential.
	copyOfURL = regexp.MustCompile(`^(referer|x-(envoy-)?(original|forwarded|rewrite|replaced)-(uri|url|path))$`)

	doubtfulWord = regexp.MustCompile(`(token|key|auth|sig|signature|secret|hash|credentials?)\b`)
)

// SplitNames splits the Headers or the BodyFields of a hook.
func SplitNames(list string) (names []string) {
	if list == "" {
		return nil
	}

	for name := range strings.SplitSeq(list, ",") {
		names = append(names, strings.TrimSpace(name))
	}
	return names
}

// IsCredential reports whether the name of a header says that it has a credential or a signature.
func IsCredential(header string) bool {
	header = normalized(header)
	return credentialWord.MatchString(header) || vendorCredential.MatchString(header) || copyOfURL.MatchString(header)
}

func mayBeCredential(header string) bool {
	header = normalized(header)
	return doubtfulWord.MatchString(header) && !strings.Contains(header, "idempotency")
}

func normalized(header string) string { return strings.ReplaceAll(strings.ToLower(header), "_", "-") }
