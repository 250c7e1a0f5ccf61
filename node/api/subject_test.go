package api_test

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

// UserOf returns the user in the subject of a request, whether the request is for any node or for a certain one.
func TestUserOfReadsTheUserInASubject(t *testing.T) {
	for subject, want := range map[string]string{
		api.DefaultPrefix.Subject("ada", "item", "get"):            "ada",
		api.DefaultPrefix.LocalSubject("n1", "ada", "item", "get"): "ada",
		"belfry.api.ada~3f9a1c07b2e4.item.get":                     "ada",
		"belfry.api.ada":                                           "",
		"":                                                         "",
	} {
		if user := api.UserOf(subject); user != want {
			t.Errorf("the user in %q is %q, want %q", subject, user, want)
		}
	}
}

func TestASubjectPrefixIsOneLowerCaseWord(t *testing.T) {
	for p, valid := range map[api.SubjectPrefix]bool{
		"": true, "belfry": true, "a": true, "night-shift-2": true, "0": true, "a23456789012345678901234567890bc": true,
		"a23456789012345678901234567890bcd": false, "a.b": false, "A": false, "a_b": false, "-a": false, "*": false, ">": false,
		"$SYS": false, "a b": false, "a\n": false, "ä": false, "_INBOX": false,
	} {
		if p.Valid() != valid {
			t.Errorf("the prefix %q is valid: %v, want %v", p, p.Valid(), valid)
		}
	}
	if got := api.SubjectPrefix("night").LocalSubject("n1", "ada", "item", "get"); got != "night.api.ada.item.get.n1" || api.UserOf(got) != "ada" {
		t.Errorf("the subject of a request to the node n1 is %s, want night.api.ada.item.get.n1", got)
	}
}

func TestOnlyAScopedTokenNamesItselfInItsSubjects(t *testing.T) {
	random := strings.Repeat("A", 26)
	for token, want := range map[string]bool{
		api.NewScopedToken("a_b", random): true, api.NewToken("a_b", random): false, api.NewToken("a_b", "SCOPED"+random[6:]): false,
	} {
		subject := api.DefaultPrefix.OfToken(token) + ".item.get"

		id, isNamed := api.TokenOf(subject)

		if isNamed != want || want && id != api.HashToken(token)[:12] || api.UserOf(subject) != "a_b" {
			t.Errorf("%s has the subject %s, want its id there: %t", token, subject, want)
		}
	}
}
