package command

import (
	"encoding/json/jsontext"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command/expression"
)

// These checks refuse rules that are valid, but can never do what their author wants. Such a rule would stay silent.

// areOwn says whether all subjects are those of Belfry's own events.
func areOwn(subjects eventlog.Subjects) bool {
	return !slices.ContainsFunc(subjects, func(s string) bool { return !strings.HasPrefix(s, eventlog.OwnPrefix) })
}

// languageFor returns the language for messages with these subjects. If all are Belfry's own, it knows the fields.
func languageFor(subjects eventlog.Subjects) expression.Language {
	l := expression.Language{Variables: []string{"event", "subject"}}
	if !areOwn(subjects) {
		l.Variables = append(l.Variables, "delivery")
		return l
	}
	l.CheckPath = func(path []string) error {
		t := reflect.TypeFor[described]()
		for n := 1; path[0] == "event" && n < len(path) && t.Kind() == reflect.Struct; n++ {
			var names []string
			for field := range t.Fields() {
				name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
				if name == "-" { // only expressions read it
					name = strings.ToLower(field.Name)
				}
				names = append(names, name)
			}
			at := slices.Index(names, path[n])
			if at < 0 {
				return fmt.Errorf("%s has no %s: use one of %s", strings.Join(path[:n], "."), path[n], strings.Join(names, ", "))
			}
			if t = t.Field(at).Type; t.Kind() == reflect.Pointer {
				t = t.Elem()
			}
		}
		return nil
	}
	return l
}

// singleBrace finds an expression with one brace in place of two, or with none.
var singleBrace = regexp.MustCompile(`(^|[^{])\{\s*(event|subject|delivery\.(headers|body))\b|(^|^[^{]*/)event\.\w+$`)

// checkBraces refuses a key that would be the same for all messages by mistake.
func checkBraces(field, key string) error {
	return must(!singleBrace.MatchString(key), api.Invalid, field, "an expression stands between two braces: write it like lead/{{ event.id }}")
}

// checkCanMatch refuses a rule whose cancel_on takes all of its messages.
func checkCanMatch(r *eventlog.RuleSpec) error {
	for _, c := range r.CancelOn {
		if c.When == "" && !slices.ContainsFunc(r.Subject, func(s string) bool { return strings.HasSuffix(s, ">") || !c.Subject.Match(s) }) {
			return api.Errorf(api.Invalid, "cancel_on", "cancel_on matches each message of subject, so the rule would make no item: give it another subject, or a when")
		}
	}
	return nil
}

// KnownData returns an object with all fields that the items of a rule can get. It is nil if the senders of messages choose them.
func KnownData(r *eventlog.RuleSpec) jsontext.Value {
	if r.Data != nil {
		return *r.Data
	}
	if slices.ContainsFunc(r.Subject, func(s string) bool { return !strings.HasPrefix(s, eventlog.OwnPrefix) }) {
		return nil
	}

	fields := map[string]bool{}
	for field := range reflect.TypeFor[described]().Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		fields[name] = true
	}
	delete(fields, "-")
	return api.JSON(fields)
}
