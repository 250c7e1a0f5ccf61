package webhook

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Message turns a delivery into a message, whose subject begins with the words of the hook's. The caller must check it like
// any other message. For a hook with Each, see ReadBatch.
func Message(spec eventlog.HookSpec, post api.HookPost) (m api.Message, err error) {
	body, err := readBody(post)
	if err != nil {
		return m, err
	}

	m.Data, err = dataOf(body)
	if err != nil {
		return m, err
	}

	m.Subject, err = subjectOf(spec, find(spec.SubjectFrom, post.Header, m.Data))
	if err != nil {
		return m, err
	}

	m.ID = find(spec.IDFrom, post.Header, m.Data).text
	if spec.IDFrom == eventlog.HookBody {
		m.ID = digest(m.Data)
	}
	if m.ID == "" && !OptionalID(spec) {
		return m, api.Errorf(api.Invalid, "id_from", "the delivery has no string or number in %s: send one, or change the webhook's id_from", spec.IDFrom)
	}
	return m, nil
}

// subjectOf appends the value at SubjectFrom to the hook's subject. Subjects have no spaces, but GitLab sends "Push Hook".
func subjectOf(spec eventlog.HookSpec, rest found) (string, error) {
	switch {
	case spec.SubjectFrom == "":
		return spec.Subject, nil
	case rest.text == "" || rest.isNumber:
		return spec.Subject, api.Errorf(api.Invalid, "subject_from", "the delivery has no string in %s: send one, or change the webhook's subject_from", spec.SubjectFrom)
	case len(rest.text) > utf8.UTFMax*api.SubjectLengthMax: // each element of a batch would get a copy
		return spec.Subject, api.Errorf(api.Invalid, "subject", "the string in %s has more than %d characters: change the webhook's subject_from", spec.SubjectFrom, api.SubjectLengthMax)
	}
	return spec.Subject + "." + strings.ReplaceAll(rest.text, " ", "_"), nil
}

// digest makes an id of some content. Stored messages have these ids, so it must never change.
func digest(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:16])
}
