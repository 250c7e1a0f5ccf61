package webhook

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/belfryhq/belfry/node/api"
)

// toUTF8 converts a text from the charset that its byte order mark or its sender names. Valid UTF-8 stays as it is, since many
// HTTP libraries declare ISO-8859-1 for whatever they send. UTF-16 and ISO-2022 can look like UTF-8, but then have NUL or ESC.
func toUTF8(text, charset string) (string, error) {
	if charset == "" || utf8.ValidString(text) && !strings.ContainsAny(text, "\x00\x1b") {
		charset = "utf-8"
	}

	from, err := htmlindex.Get(charset)
	if err != nil {
		return "", api.Errorf(api.Invalid, "", "the charset %q is not known: choose UTF-8 at the vendor", charset)
	}
	if from == unicode.UTF8 {
		from = encoding.Nop // the caller decides about broken characters
	}

	text, _, err = transform.String(unicode.BOMOverride(from.NewDecoder()), text)
	return text, err
}
