package access

import (
	"crypto/sha256"
	"encoding/base32"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/projection"
)

// This file names a person's account at a provider of OpenID Connect, and finds the user that it logs in as.
//
// An identity is a hash of issuer and subject, since a subject may be an e-mail address. It leads to the user that a
// superuser has linked it to. Without a link, it leads to the user that its first login created, whose id ends with it.

// identityHashBytes is how much of the hash is in an identity: too much to find a second subject for it.
const identityHashBytes = 10

var identityPattern = regexp.MustCompile(`^[a-z2-7]{16}$`)

// IdentityOf returns the identity of a subject.
func IdentityOf(issuer, subject string) string {
	sum := sha256.Sum256([]byte(issuer + " " + subject))
	return strings.ToLower(base32.StdEncoding.EncodeToString(sum[:identityHashBytes]))
}

// IsIdentity says whether a text has the form of an identity.
func IsIdentity(text string) bool { return identityPattern.MatchString(text) }

// IdentityThatCreated returns the identity whose first login created a user, or "". The user may be nil.
func IdentityThatCreated(u *projection.User) string {
	if u == nil || u.CreatedBy != u.ID {
		return ""
	}

	suffix := u.ID[strings.LastIndex(u.ID, "-")+1:]
	if !IsIdentity(suffix) {
		return ""
	}
	return suffix
}

// UserOfIdentity returns the user that an identity logs in as, or nil. linked says that a superuser has chosen that user.
func UserOfIdentity(state *projection.State, identity string) (user *projection.User, linked bool) {
	suffix := "-" + identity
	for _, r := range state.Records(eventlog.EntityUser) {
		u := r.(*projection.User)
		if slices.Contains(u.Identities, identity) {
			return u, true
		}
		if strings.HasSuffix(u.ID, suffix) {
			user = u
		}
	}
	return user, false
}
