package webhook

import (
	"cmp"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// signed is what the headers of a delivery say about its signature.
type signed struct {
	header     string   // the name of the header with the signatures
	signatures []string // one must be right; there are several while the vendor changes its secret
	before     string   // the text that is signed before the body
	timestamp  string   // Unix seconds
	encode     func([]byte) string
}

// Key returns the key of the HMAC for a secret as the vendor shows it. It is empty if the secret cannot be used.
func Key(kind eventlog.Signature, secret string) []byte {
	if kind != eventlog.SignatureStandard {
		return []byte(secret)
	}
	key, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(strings.TrimPrefix(secret, "whsec_"), "="))
	if err != nil {
		return nil
	}
	return key
}

// Verify returns an error unless the delivery was signed with the key, and lately. The error never holds a signature.
func Verify(kind eventlog.Signature, key []byte, post api.HookPost, now time.Time) error {
	s := readSigned(kind, post.Header)
	if len(s.signatures) == 0 {
		return api.Errorf(api.Unauthorized, "", "the header %s has no signature: turn on signing at the vendor", s.header)
	}
	mac := hmac.New(sha256.New, key)
	mac.Write([]byte(s.before))
	mac.Write(post.Body)
	right := []byte(s.encode(mac.Sum(nil)))
	if !slices.ContainsFunc(s.signatures, func(given string) bool { return hmac.Equal([]byte(given), right) }) {
		return api.Errorf(api.Unauthorized, "", "the signature in %s is wrong: check that the vendor and the nodes have the same secret", s.header)
	}
	if kind == eventlog.SignatureGitHub || kind == eventlog.SignatureShopify { // they sign no time
		return nil
	}
	seconds, err := strconv.ParseInt(s.timestamp, 10, 64)
	if err != nil || now.Sub(time.Unix(seconds, 0)).Abs() > api.HookTolerance {
		return api.Errorf(api.Unauthorized, "", "the signature's timestamp is more than %.0f minutes from now: sign it again, or check the clocks", api.HookTolerance.Minutes())
	}
	return nil
}

func readSigned(kind eventlog.Signature, h http.Header) signed {
	switch kind {
	case eventlog.SignatureStripe: // t=1492774577,v1=HEX,v1=HEX,v0=HEX
		s := signed{header: "Stripe-Signature", encode: hex.EncodeToString}
		parts := strings.Split(h.Get(s.header), ",")
		s.signatures, s.timestamp = withPrefix(parts, "v1="), cmp.Or(withPrefix(parts, "t=")...)
		s.before = s.timestamp + "."
		return s
	case eventlog.SignatureStandard: // v1,BASE64 v1,BASE64 v1a,BASE64
		get := func(name string) string { return headerValue(h, "webhook-"+name) }
		return signed{
			header: "webhook-signature", signatures: withPrefix(strings.Fields(get("signature")), "v1,"),
			before: get("id") + "." + get("timestamp") + ".", timestamp: get("timestamp"), encode: base64.StdEncoding.EncodeToString,
		}
	case eventlog.SignatureSlack: // v0=HEX
		const header = "X-Slack-Signature"
		timestamp := h.Get("X-Slack-Request-Timestamp")
		return signed{header: header, signatures: withPrefix(h.Values(header), "v0="), before: "v0:" + timestamp + ":", timestamp: timestamp, encode: hex.EncodeToString}
	case eventlog.SignatureShopify: // BASE64
		const header = "X-Shopify-Hmac-Sha256"
		return signed{header: header, signatures: h.Values(header), encode: base64.StdEncoding.EncodeToString}
	default: // sha256=HEX
		const header = "X-Hub-Signature-256"
		return signed{header: header, signatures: withPrefix(h.Values(header), "sha256="), encode: hex.EncodeToString}
	}
}

// withPrefix returns the parts that have a prefix, without it.
func withPrefix(parts []string, prefix string) (values []string) {
	for _, part := range parts {
		if value, found := strings.CutPrefix(strings.TrimSpace(part), prefix); found {
			values = append(values, value)
		}
	}
	return values
}
