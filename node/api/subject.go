package api

import (
	"regexp"
	"strings"
)

// SubjectPrefix is the first token of every subject of one Belfry, so that several can
// share a NATS. The zero value is DefaultPrefix.
type SubjectPrefix string

// DefaultPrefix is the prefix unless the configuration sets another.
const DefaultPrefix SubjectPrefix = "belfry"

// Service is the name under which NATS micro knows the API.
func (p SubjectPrefix) Service() string {
	if p == "" {
		return string(DefaultPrefix)
	}
	return string(p)
}

var prefixPattern = regexp.MustCompile(`^[a-z0-9][a-z0-9-]{0,31}$`)

// Valid says whether p may be a prefix: one plain token, as names of nodes are.
func (p SubjectPrefix) Valid() bool { return prefixPattern.MatchString(p.Service()) }

// Headers of requests and replies.
const (
	// HeaderRequestID makes it safe to retry a request. If the same id comes again within ten minutes,
	// Belfry responds with the first result and changes nothing.
	HeaderRequestID = "Belfry-Request-Id"
	// HeaderError and HeaderErrorCode mark an error, as in NATS micro.
	HeaderError     = "Nats-Service-Error"
	HeaderErrorCode = "Nats-Service-Error-Code"
)

// Admin is the user that exists from the start.
const Admin = "admin"

// Subject is the subject for a user's requests for a verb.
func (p SubjectPrefix) Subject(user, entity, verb string) string {
	return p.Service() + ".api." + user + "." + entity + "." + verb
}

// LocalSubject is the subject for requests that the NATS server of a cluster's node maps to that
// node. It begins like Subject, so the caller's permissions apply to it as well.
func (p SubjectPrefix) LocalSubject(node, user, entity, verb string) string {
	return p.Subject(user, entity, verb) + "." + node
}

// tokenSeparator stands between the user and the id of a scoped token in a subject. No id of a user has it.
const tokenSeparator = "~"

// OfToken returns the beginning of the subjects of a token's requests, such as belfry.api.shop~3f9a1c07b2e4.
func (p SubjectPrefix) OfToken(token string) string {
	return p.Service() + ".api." + UserOfToken(token) + SubjectSuffix(token)
}

// UserOf returns the caller that a request's subject names: a Subject or a LocalSubject.
func UserOf(subject string) string {
	user, _, _ := strings.Cut(callerOf(subject), tokenSeparator)
	return user
}

// TokenOf returns the id of the scoped token that a request's subject names after its user.
func TokenOf(subject string) (id string, isNamed bool) {
	_, id, isNamed = strings.Cut(callerOf(subject), tokenSeparator)
	return id, isNamed
}

func callerOf(subject string) string {
	words := strings.SplitN(subject, ".", 4)
	if len(words) < 4 {
		return ""
	}
	return words[2]
}

var userID = regexp.MustCompile(`^[a-z0-9][a-z0-9_-]{0,62}$`)

// ValidUserID says whether s may be the id of a user.
func ValidUserID(s string) bool { return userID.MatchString(s) }
