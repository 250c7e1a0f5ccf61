package command

import (
	"cmp"
	"slices"
	"strings"
	"unicode"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// checkWords refuses a subject or a pattern that NATS would refuse.
func checkWords(field, subject string) error {
	return cmp.Or(
		must(subject != "", api.Invalid, field, "%s is missing: give words with dots between them, such as crm.lead.created", field),
		checkText(field, subject, 1, api.SubjectLengthMax),
		must(!strings.ContainsFunc(subject, unicode.IsSpace) && !slices.Contains(strings.Split(subject, "."), ""), api.Invalid, field,
			"%s is not a subject: write words with one dot between them and without spaces, such as crm.lead.created", show(subject)),
	)
}

// checkSubject checks the subject of a caller's message.
func checkSubject(subject string) error {
	if err := checkWords("subject", subject); err != nil {
		return err
	}
	return cmp.Or(
		must(!strings.ContainsAny(subject, "*>"), api.Invalid, "subject", "%s has a wildcard, which only rules take: name what has happened", show(subject)),
		must(!strings.HasPrefix(subject, eventlog.OwnPrefix), api.Invalid, "subject", "subjects that begin with %s are Belfry's own: choose another first word", eventlog.OwnPrefix),
	)
}

// checkPatterns checks the subjects of a rule.
func checkPatterns(field string, patterns eventlog.Subjects) error {
	if len(patterns) == 0 {
		return checkWords(field, "")
	}
	if len(patterns) > api.RuleSubjectsMax {
		return api.Errorf(api.Invalid, field, "these are %d subjects: give at most %d, or use wildcards", len(patterns), api.RuleSubjectsMax)
	}
	for _, pattern := range patterns {
		if err := checkWords(field, pattern); err != nil {
			return err
		}
		if strings.Contains(pattern, ",") {
			return api.Errorf(api.Invalid, field, "%s has a comma: give several subjects as a list, or repeat the flag", show(pattern))
		}
		words := strings.Split(pattern, ".")
		for n, word := range words {
			if strings.ContainsAny(word, "*>") && word != "*" && (word != ">" || n < len(words)-1) {
				return api.Errorf(api.Invalid, field, "%s has a wildcard in the wrong place: * stands for one whole word, and > at the end for all that follow", show(pattern))
			}
		}
		if strings.HasPrefix(pattern, eventlog.OwnPrefix) {
			if err := checkOwnPattern(field, pattern, words); err != nil {
				return err
			}
		}
	}
	return nil
}

func seenByRules(t eventlog.Type) bool { return eventlog.HasFeed(t.Entity()) && !t.Upkeep() }

// checkOwnPattern refuses a pattern that no event of Belfry can match: its rule would stay silent for ever.
func checkOwnPattern(field, pattern string, words []string) error {
	const entityAt, idAt = 2, 3
	id := "*"
	if len(words) > idAt {
		id = words[idAt]
	}
	var verbs []string
	for _, t := range append(eventlog.Types(), typeRuleFailed) {
		switch entity := t.Entity(); {
		case !seenByRules(t):
		case !eventlog.MatchSubject(pattern, eventlog.FeedSubject(entity, id, t.Verb())):
			if len(words) > entityAt && words[entityAt] == string(entity) {
				verbs = append(verbs, t.Verb())
			}
		case id == "*" || id == ">" || entity != eventlog.EntityHistory && strings.HasPrefix(id, api.Prefix(string(entity))) && (entity != eventlog.EntityUser || words[entityAt] != "*"):
			return nil
		}
	}
	if id != "*" && id != ">" && words[entityAt] == string(eventlog.EntityHistory) {
		return api.Errorf(api.Invalid, field, "no event has the subject %s: write it like belfry.feed.history.*.sealed", show(pattern))
	}
	if id != "*" && id != ">" && !strings.Contains(id, "_") {
		return api.Errorf(api.Invalid, field, "no event has the subject %s: its fourth word is an id or *, so select names in when, such as event.trigger.name == 'backup'", show(pattern))
	}
	if len(verbs) > 0 {
		return api.Errorf(api.Invalid, field, "no event has the subject %s: write belfry.feed.%s.*. and one of %s", show(pattern), words[entityAt], strings.Join(verbs, ", "))
	}
	return api.Errorf(api.Invalid, field, "no event has the subject %s: write it like belfry.feed.run.*.failed", show(pattern))
}
