package secretmask

import (
	"encoding/json/v2"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

var (
	// settingName matches the usual names of plain settings. The guide of secrets has the same list.
	settingName = regexp.MustCompile(`(?:^|_)(?:ENV|ENVIRONMENT|STAGE|MODE|REGION|COUNTRY|TIME_?ZONE|HOSTS?|DOMAINS?|ORIGINS?|` +
		`(?:BASE|API|SITE|APP|FRONTEND)_URL|NAME|USER|USERNAME|EMAILS?|FROM|TO|BUCKET|DATABASE|DB|CHANNEL|QUEUE|MODULE)$`)
	// settingValue matches short words, addresses, and URLs without a login or a query.
	settingValue = regexp.MustCompile(`^(?:https?://[a-z0-9.-]+(?::\d+)?(?:/[a-z0-9.-]{0,15})*|#?[\pL\d]{1,15}(?:[ ./@_-][\pL\d]{1,15}){0,7})$`)
	// credentialName matches the variables and the JSON fields that say that they are confidential.
	credentialName = regexp.MustCompile(`(?i)secret|passw|passphrase|(?:key|token|pwd|pass)$`)
	// longToken matches the key in the URL of a webhook.
	longToken = regexp.MustCompile(`[\w-]{20,}`)
	// ordinaryWord matches passwords such as "postgres", which occur in data by chance.
	ordinaryWord = regexp.MustCompile(`^[a-z]{0,12}$`)
	// readableValue matches words, hosts, paths, and URLs without a login or a query. No part of it looks random.
	readableValue = regexp.MustCompile(`^(?:[a-z]+://|[/#])?\pL{1,15}\d{0,2}(?:[ ./@_,-](?:\pL{1,15}\d{0,2}|\d{1,4})|:\d+)*/?$`)
)

// GuardedBytesMin is the length of the shortest secret that is encrypted in results and data. Shorter values, such as a port
// or "prod", occur there by chance.
const GuardedBytesMin = 8

// inNameBytesMin is the length of the shortest secret that counts in a name. A PIN may equal a year or the number of a row.
const inNameBytesMin = 6

// NewGuard makes a mask for what is encrypted of these variables.
func NewGuard(variables map[string]string) (m Mask) {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		m.AddGuarded(name, variables[name])
	}
	return m
}

// AddInherited adds a value that the leader has decrypted, and the credentials in it. It counts even if it is as short as
// a reset code, or looks like a setting.
func (m *Mask) AddInherited(name, value string) {
	m.addText(name, value)
	if strings.ContainsAny(value, ":{") { // only URLs and objects have parts
		m.AddGuarded(name, value)
	}
}

// InName is Variables for a text that must be refused if it has a secret, such as a key or the name of a step. A short
// secret counts only as a whole word, since it occurs within ids by chance. A value that may be a setting does not count.
func (m Mask) InName(name string) string {
	isByChance := func(p Place) bool {
		isInWord := p.from > 0 && isAlphanumeric(name[p.from-1]) || p.to < len(name) && isAlphanumeric(name[p.to])
		return len(p.Plain) < inNameBytesMin || len(p.Plain) < GuardedBytesMin && isInWord || mayBeSetting(p.Variable, p.Plain)
	}
	return variablesOf(slices.DeleteFunc(m.Find(name), isByChance))
}

// mayBeSetting is wider than isSetting, because a doubtful value can be encrypted without harm, but a refusal fails a run.
// A confidential argument, whose name has small letters, is never doubtful.
func mayBeSetting(name, value string) bool {
	if name != strings.ToUpper(name) {
		return false
	}
	return ordinaryWord.MatchString(value) || !credentialName.MatchString(name) && readableValue.MatchString(value)
}

func isAlphanumeric(c byte) bool { return unicode.IsLetter(rune(c)) || unicode.IsDigit(rune(c)) }

// AddGuarded adds what is encrypted of a secret: its value and the credentials in it, unless it is only a setting.
func (m *Mask) AddGuarded(name, value string) {
	if isSetting(name, value) {
		return
	}

	for _, text := range append(credentialsIn(value), value) {
		text = strings.TrimSpace(text)
		if len(text) >= GuardedBytesMin {
			m.AddForms(name, text)
		}
	}
}

// isSetting says that both the name and the value are those of a plain setting, such as APP_ENV=production. People keep
// those among their secrets. The value alone cannot tell: a password may be a word, too.
func isSetting(name, value string) bool {
	return settingName.MatchString(name) && !credentialName.MatchString(name) && settingValue.MatchString(value)
}

// credentialsIn returns the parts that libraries take out of a value: the password or the path of a URL, or the keys in a JSON object.
func credentialsIn(value string) (parts []string) {
	if address, err := url.Parse(value); err == nil {
		password, _ := address.User.Password()
		parts = append(parts, password)

		if path := address.RequestURI(); strings.HasPrefix(address.Scheme, "http") && longToken.MatchString(path) {
			parts = append(parts, path) // requests quotes it when a connection fails
		}
	}

	var object map[string]any
	if json.Unmarshal([]byte(value), &object) == nil {
		parts = append(parts, credentialFields(object)...)
	}
	return slices.DeleteFunc(parts, ordinaryWord.MatchString)
}

func credentialFields(object map[string]any) (values []string) {
	for _, name := range slices.Sorted(maps.Keys(object)) {
		switch value := object[name].(type) {
		case map[string]any:
			values = append(values, credentialFields(value)...)
		case string:
			if credentialName.MatchString(name) {
				values = append(values, value)
			}
		}
	}
	return values
}
