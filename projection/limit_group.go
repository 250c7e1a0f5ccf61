package projection

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"strings"

	"github.com/cespare/xxhash/v2"

	"github.com/belfryhq/belfry/eventlog/encrypted"
)

// GroupBytesMax bounds the name of a group. A longer value gives its beginning and a hash.
const GroupBytesMax = 200

// GroupOf returns the group of a job under a limit: the value at group_by as text. It is "" without such a value.
// It is *** for an encrypted one, and the claim of that job fails it.
func (s *State) GroupOf(l *Limit, id string) string {
	if l.GroupBy == "" {
		return ""
	}
	job := s.jobs.peek(id) // sorting a backlog must not load it into memory
	if job == nil {
		return ""
	}
	if l.HasEncryptedGroup(job) {
		return encrypted.Masked
	}
	if path, ok := strings.CutPrefix(l.GroupBy, "data."); ok {
		return groupName(textAt(job.Live.Data, path))
	}
	field, path, _ := strings.Cut(strings.TrimPrefix(l.GroupBy, "user."), ".")
	switch u := s.UserByRef(job.Runner, true); {
	case u == nil:
		return ""
	case field == "id":
		return u.ID
	case field == "name":
		return groupName(u.Name)
	default:
		return groupName(textAt(u.Fields[field], path))
	}
}

// HasEncryptedGroup says that the value at group_by has a reference, or lies within one.
func (l *Limit) HasEncryptedGroup(job *Job) bool {
	path, ok := strings.CutPrefix(l.GroupBy, "data.")
	if !ok || !encrypted.In(job.Live.Data) {
		return false
	}

	for n, letter := range path {
		if letter != '.' {
			continue
		}
		if _, isWhole := encrypted.Parse(textAt(job.Live.Data, path[:n])); isWhole {
			return true
		}
	}
	return encrypted.InString(textAt(job.Live.Data, path))
}

// textAt returns the value at a path of names with dots between them. A string loses its quotes, so 5 and "5" are equal.
func textAt(value jsontext.Value, path string) string {
	d := jsontext.NewDecoder(bytes.NewBuffer(value))
	for name := ""; path != ""; {
		if name, path, _ = strings.Cut(path, "."); !enter(d, name) {
			return ""
		}
	}
	switch found, err := d.ReadValue(); {
	case err != nil || found.Kind() == jsontext.KindNull:
		return ""
	case found.Kind() == jsontext.KindString:
		text, _ := jsontext.AppendUnquote(nil, found) // it was just read
		return string(text)
	default:
		return string(found)
	}
}

// enter reads an object up to the value of a member. It returns false for another value, and for an object without it.
func enter(d *jsontext.Decoder, name string) bool {
	if token, _ := d.ReadToken(); token.Kind() != jsontext.KindBeginObject { // an error gives no kind
		return false
	}
	for d.PeekKind() == jsontext.KindString {
		if token, _ := d.ReadToken(); token.String() == name {
			return true
		}
		if d.SkipValue() != nil {
			return false
		}
	}
	return false
}

func groupName(value string) string {
	if len(value) <= GroupBytesMax {
		return value
	}
	hash := fmt.Sprintf("~%016x", xxhash.Sum64String(value))
	return strings.ToValidUTF8(value[:GroupBytesMax-len(hash)], "") + hash
}
