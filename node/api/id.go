package api

import (
	"strings"

	"github.com/belfryhq/belfry/eventlog"
)

// Prefix begins the ids of an entity. It is "" for users, whose ids callers choose.
func Prefix(entity string) string {
	for _, kind := range eventlog.Kinds() {
		if kind.Entity == eventlog.Entity(entity) {
			return kind.Prefix
		}
	}
	return ""
}

// CheckID returns an error if a text is the id of no record, such as a name with a capital letter or a space. Without
// it, a reader of events would wait for ever.
func CheckID(field, text string) *Error {
	for _, kind := range eventlog.Kinds() {
		if kind.Prefix != "" && strings.HasPrefix(text, kind.Prefix) {
			return nil
		}
	}
	for _, prefix := range []string{eventlog.PrefixMessage, eventlog.PrefixSecret, eventlog.PrefixVariable} {
		if strings.HasPrefix(text, prefix) {
			return nil
		}
	}
	if text == "" || ValidUserID(text) { // names of nodes look like ids of users
		return nil
	}
	return Errorf(Invalid, field, "%q is not an id: give the id of the record, not its name", text)
}

// GetOf asks for a record by its id or name. It recognises an id by its prefix.
func GetOf(entity, idOrName string) Get {
	if strings.HasPrefix(idOrName, Prefix(entity)) {
		return Get{ID: idOrName}
	}
	return Get{Name: idOrName}
}
