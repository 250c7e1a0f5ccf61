package login

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/command"
)

// claims are those of an ID token or of userinfo. Providers disagree about their types, so a claim of another type counts
// as absent.
type claims map[string]any

func (c claims) text(name string) string {
	text, _ := c[name].(string)
	return strings.TrimSpace(text)
}

func (c claims) isTrue(name string) bool {
	value := fmt.Sprint(c[name])
	return value == "true" || value == "1"
}

// profile has all claims about one person. The first source that has a claim counts.
type profile []claims

func (p profile) text(name string) string {
	for _, source := range p {
		if text := source.text(name); text != "" {
			return text
		}
	}
	return ""
}

// email returns the person's address. A source can verify only the address that it names itself.
func (p profile) email() (address string, verified bool) {
	for _, source := range p {
		// Entra has no email_verified. Its optional xms_edov says that the owner of the domain is verified.
		if source.text("email") != "" && (source.isTrue("email_verified") || source.isTrue("xms_edov")) {
			return source.text("email"), true
		}
	}
	return p.text("email"), false
}

// list returns the strings of a claim from all sources. Some providers write a list of one as a string.
func (p profile) list(name string) (all []string) {
	for _, source := range p {
		values, isList := source[name].([]any)
		if !isList {
			values = []any{source[name]}
		}

		for _, value := range values {
			if text, ok := value.(string); ok {
				all = append(all, text)
			}
		}
	}

	slices.Sort(all)
	return slices.Compact(all)
}

// omits says that the provider has left out a claim for its size, as Entra does with more than 200 groups.
func (p profile) omits(name string) bool {
	return slices.ContainsFunc(p, func(source claims) bool {
		elsewhere, _ := source["_claim_names"].(map[string]any)
		return elsewhere[name] != nil
	})
}

func (p profile) person(trustEmail bool) command.Person {
	person := command.Person{FirstName: p.text("given_name"), LastName: p.text("family_name")}
	person.Name = cmp.Or(p.text("name"), strings.TrimSpace(person.FirstName+" "+person.LastName))

	email, verified := p.email()
	person.Email = email
	person.Verified = verified || trustEmail
	return person
}

// slugMax is how many characters of a new user's id come from their name.
const slugMax = 24

var notInSlug = regexp.MustCompile(`[^a-z0-9]+`)

func (p profile) slug() string {
	handle, _, _ := strings.Cut(cmp.Or(p.text("preferred_username"), p.text("email"), p.text("name")), "@")
	slug := notInSlug.ReplaceAllString(strings.ToLower(handle), "-")
	return cmp.Or(strings.Trim(slug[:min(len(slug), slugMax)], "-"), "user")
}
