// Package secretmask finds secrets in a text, also in encoded forms, and masks them.
package secretmask

import (
	"cmp"
	"encoding/base64"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// secretBytesMin is the length of the shortest secret that is masked. Shorter ones also occur in
// ordinary text.
const secretBytesMin = 4

// EncodedTimesMax is how many times longer a secret can become when it is encoded: one byte becomes
// \u0041.
const EncodedTimesMax = 6

// Masked is printed instead of a secret.
const Masked = "***"

// Mask finds the secrets of a function in a text, even if they are encoded there. The zero mask has no
// secrets.
type Mask struct {
	secrets []secret
	longest int    // the most bytes that a secret can take when it is encoded
	index   *index // nil unless it is Indexed
}

// secret is a text to find.
type secret struct {
	text string
	origin
}

// origin is the variable that a secret comes from, and its text before any encoding.
type origin struct{ Variable, Plain string }

// New makes a mask for the values of these variables.
func New(variables map[string]string) (m Mask) {
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		m.AddValue(name, variables[name])
	}
	return m
}

// AddValue adds the value of a variable. In a value of several lines, each line is a secret, too.
func (m *Mask) AddValue(name, value string) {
	m.AddLines(name, value)
	m.addText(name, value)
}

// AddLines adds the lines of a value that has several.
func (m *Mask) AddLines(name, value string) {
	lines := strings.Split(strings.ReplaceAll(value, `\n`, "\n"), "\n") // people write a key in one line, with \n
	if len(lines) == 1 {
		return
	}

	for _, line := range lines {
		m.addText(name, line)
	}
}

// addText leaves out short texts and switches, which occur everywhere.
func (m *Mask) addText(name, text string) {
	text = strings.TrimSpace(text)
	if len(text) >= secretBytesMin && !strings.EqualFold(text, "true") && !strings.EqualFold(text, "false") {
		m.AddForms(name, text)
	}
}

// AddForms adds a text, and the forms of it that search cannot decode.
func (m *Mask) AddForms(name, text string) {
	from := origin{name, text}
	m.longest = max(m.longest, EncodedTimesMax*len(text))
	for _, text := range []string{text, inLatin1(text)} {
		if len(text) < secretBytesMin {
			continue
		}
		m.add(from, text)
		m.add(from, strings.ReplaceAll(text, " ", "+")) // as in URLs
		for _, part := range inBase64(text) {
			m.add(from, part)
		}
	}
}

// add looks for a duplicate only among the forms of the same text, since a run may inherit thousands of secrets.
func (m *Mask) add(from origin, text string) {
	const formsMax = 16
	if !slices.ContainsFunc(m.secrets[max(0, len(m.secrets)-formsMax):], func(s secret) bool { return s.text == text }) {
		m.secrets = append(m.secrets, secret{text, from})
	}
}

// inBase64 returns the forms that a text can have inside of a longer text in base64. The form depends
// on the text's position. The first and last characters are left out, because they also depend on the
// neighbors.
func inBase64(text string) (parts []string) {
	for before := range 3 {
		bits := 8 * (before + len(text))
		for _, encoding := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			whole := encoding.EncodeToString([]byte(strings.Repeat("\x00", before) + text))
			parts = append(parts, whole[(8*before+5)/6:bits/6])
		}
	}
	return parts
}

// With returns a mask that also finds the secrets of another one. It changes neither, so goroutines may share them.
func (m Mask) With(other Mask) Mask {
	if other.None() {
		return m
	}

	missing := make(map[string]bool, len(other.secrets))
	for _, s := range other.secrets {
		missing[s.text] = true
	}
	for _, s := range m.secrets {
		delete(missing, s.text)
	}

	m.secrets = slices.Clip(m.secrets)
	for _, s := range other.secrets {
		if missing[s.text] {
			m.secrets = append(m.secrets, s)
			delete(missing, s.text)
		}
	}

	m.longest = max(m.longest, other.longest)
	return m
}

// Longest returns the most bytes that a secret can take when it is encoded.
func (m Mask) Longest() int { return m.longest }

// None says whether the mask has no secrets.
func (m Mask) None() bool { return len(m.secrets) == 0 }

// Text masks the secrets in a text.
func (m Mask) Text(s string) string {
	return m.Replace(s, func(string, []Place) string { return Masked })
}

// Replace puts other text in place of each part of a text that has a secret, or several that overlap.
func (m Mask) Replace(s string, with func(part string, found []Place) string) string {
	found := m.Find(s)
	if len(found) == 0 {
		return s
	}

	var b strings.Builder
	end := 0
	for len(found) > 0 {
		from := found[0].from
		b.WriteString(s[end:from])

		end = found[0].to
		count := 1
		for ; count < len(found) && found[count].from < end; count++ {
			end = max(end, found[count].to)
		}

		b.WriteString(with(s[from:end], found[:count]))
		found = found[count:]
	}

	b.WriteString(s[end:])
	return b.String()
}

// cutMark is what the shim writes in place of the middle of a long error.
var cutMark = regexp.MustCompile(`\n\.\.\. \d+ bytes cut \.\.\.\n`)

// ErrorText masks the secrets in the text of an error. If the shim has cut the text within a secret,
// ErrorText masks the remaining part.
func (m Mask) ErrorText(s string) string {
	at := cutMark.FindStringIndex(s)
	if m.None() || at == nil {
		return m.Text(s)
	}
	before, after := m.Begun(s[:at[0]]), s[at[1]:]
	for _, secret := range m.secrets {
		for n := len(secret.text) - 1; n >= secretBytesMin; n-- {
			if rest, found := strings.CutPrefix(after, secret.text[len(secret.text)-n:]); found {
				after = Masked + rest
			}
		}
	}
	return m.Text(before) + s[at[0]:at[1]] + m.Text(after)
}

// Begun masks the beginning of a secret at the end of a text.
func (m Mask) Begun(s string) string {
	for _, secret := range m.secrets {
		for n := len(secret.text) - 1; n >= secretBytesMin; n-- {
			if rest, found := strings.CutSuffix(s, secret.text[:n]); found {
				s = rest + Masked
			}
		}
	}
	return s
}

// Variables returns the names of the variables whose values are in a text, separated by commas.
func (m Mask) Variables(s string) string { return variablesOf(m.Find(s)) }

func variablesOf(found []Place) string {
	var names []string
	for _, f := range found {
		if !slices.Contains(names, f.Variable) {
			names = append(names, f.Variable)
		}
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

// Place is where a secret was found.
type Place struct {
	from, to int
	origin
}

// Find returns the places of all secrets, from the beginning of the text to its end.
func (m Mask) Find(s string) (found []Place) {
	if m.None() {
		return nil
	}
	m.search(view{text: s}, encodingsMax, &found)
	slices.SortStableFunc(found, func(a, b Place) int { return cmp.Compare(a.from, b.from) })
	return found
}

// search adds the places of secrets in a view. It then undoes each encoding and searches again, at
// most deeper times.
func (m Mask) search(v view, deeper int, found *[]Place) {
	for _, s := range m.candidates(v.text) {
		for at := 0; ; at += len(s.text) {
			next := strings.Index(v.text[at:], s.text)
			if next < 0 {
				break
			}
			at += next
			*found = append(*found, Place{v.origin(at), v.origin(at + len(s.text)), s.origin})
		}
	}
	if deeper == 0 {
		return
	}
	for _, e := range encodings() {
		if strings.IndexByte(v.text, e.mark) >= 0 {
			m.search(v.without(e), deeper-1, found)
		}
	}
}
