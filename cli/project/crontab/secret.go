package crontab

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// text is a value in which likely passwords are left out. The function gets them from the executor's secrets.
type text []part

type part struct {
	literal  string
	secret   bool
	variable string // of the executor, for a secret
}

func plain(s string) text { return text{{literal: s}} }

// String has *** in place of secrets.
func (t text) String() string {
	var b strings.Builder
	for _, p := range t {
		if b.WriteString(p.literal); p.secret {
			b.WriteString("***")
		}
	}
	return b.String()
}

const (
	secretWords = `(?:pass(?:word|wd|phrase)?|[_-]pwd?|secret|token|credentials?|(?:api|access|[_-])key|[_-]auth)`
	shellValue  = `((?:'[^']*'|"[^"]*"|\\.|[^\s;&|<>()'"\\])+)`
)

var (
	secretWord = regexp.MustCompile(`(?i)` + secretWords + `(?:\b|_)|\bpwd?\b|\bkey\b`)
	// In each pattern, the one group that matches is the password.
	secretPatterns = []*regexp.Regexp{
		regexp.MustCompile(`://[^\s/:@]*:([^\s/]+)@`),
		regexp.MustCompile(`(?i)[?&](?:[\w-]*` + secretWords + `|key|sig|auth|pwd?)=([^\s&'"]+)`),
		regexp.MustCompile(`(?i)(?:^|[\s;(])[\w.-]*` + secretWords + `(?:_\w+)?=` + shellValue),
		regexp.MustCompile(`(?i)\s--?[\w-]*` + secretWords + `\s+` + shellValue),
		regexp.MustCompile(`(?i)` + secretWords + `\\?["']?(?::\s*|=)\\?["']?([^\s&'"\\]+)`),
		regexp.MustCompile(`(?i)\b(?:bearer|authorization:\s*\w+)\s+([^\s'"]+)`),
		regexp.MustCompile(`\b(?:mysql|mariadb)[\w-]*\s(?:[^|;&]*?\s)??-p` + shellValue),
		regexp.MustCompile(`\b(?:sshpass|mongo\w*|docker login)\s(?:[^|;&]*?\s)??-p\s*` + shellValue),
		regexp.MustCompile(`\bredis-cli\s(?:[^|;&]*?\s)??-a\s+` + shellValue),
		regexp.MustCompile(`\s(?:-[a-zA-Z]*u\s*|--user[\s=]+)(?:'[^':]*:([^']+)'|"[^":]*:([^"]+)"|[\w.@-]+:` + shellValue + `)`),
		regexp.MustCompile(`(?:hooks\.slack\.com/services|discord(?:app)?\.com/api/webhooks|hc-ping\.com)/([\w/-]+)|api\.telegram\.org/bot([\w:-]+)`),
		regexp.MustCompile(`\b(gh[pousr]_\w{20,}|glpat-[\w-]{20,}|xox[a-z]-[\w-]{10,}|[sr]k_live_\w{10,}|AKIA[A-Z0-9]{16})`),
	}
	// elsewhere matches a value that only says where the password is: a variable, a command, a file or the next option.
	elsewhere   = regexp.MustCompile("^\"?(?:\\$(?:[({]|$)|\\$[A-Za-z_]+\\w*\"?$|`)|^[\"']?(?:~?/[\\w.-]+/[\\w./-]+[\"']?$|--[a-z]|[\"']$)")
	readsSecret = regexp.MustCompile(`os\.environ\["(\w+)"\]`)
	notInName   = regexp.MustCompile(`[^A-Z0-9]+`)
	// reserved matches names that the env of a function may not have.
	reserved = regexp.MustCompile(`^(?:\d|PYTHON|LD_|(?:PATH|HOME|TMPDIR|LANG|TZ)$)`)
)

// findSecrets leaves out what looks like a password. The function puts the same characters back, so the shell's quoting holds.
func findSecrets(s string) (t text) {
	var spans [][]int
	masked := maskHarmless(s)
	for _, pattern := range secretPatterns {
		for _, at := range pattern.FindAllStringSubmatchIndex(masked, -1) {
			span := slices.DeleteFunc(at[2:], func(n int) bool { return n < 0 })
			if !elsewhere.MatchString(s[span[0]:span[1]]) {
				spans = append(spans, span)
			}
		}
	}
	slices.SortFunc(spans, slices.Compare)
	end := 0
	for _, span := range spans {
		if len(t) == 0 || span[0] > end {
			t = append(t, part{literal: s[end:span[0]]}, part{secret: true})
		}
		end = max(end, span[1])
	}
	return append(t, part{literal: s[end:]})
}

// hideValue leaves out the whole value of a variable whose name or value suggests a password.
func (r *reader) hideValue(name, value string) text {
	oneWord := strings.NewReplacer(" ", "_", "\t", "_", ";", "_", "&", "_").Replace(value) // no shell splits it
	maskedName := maskHarmless(name + "=" + oneWord)[:len(name)]
	if len(findSecrets(value)) == 1 && (value == "" || name == "PWD" || !secretWord.MatchString(maskedName) || elsewhere.MatchString(value) && value[0] == '/') {
		return plain(value)
	}
	hidden := text{{secret: true, variable: r.secretName(name)}}
	r.warn("the value of %s looks like a password, so the files leave it out: store it with belfry secret set %s", name, hidden[0].variable)
	return hidden
}

// nameSecrets gives each secret of a command a variable.
func (r *reader) nameSecrets(name string, texts ...text) {
	for _, t := range texts {
		for n := range t {
			if t[n].secret {
				t[n].variable = r.secretName(name)
				before := []rune(t[n-1].literal)
				r.warn("the text after %q looks like a password, so the file leaves it out: store it with belfry secret set %s",
					string(before[max(0, len(before)-16):]), t[n].variable)
			}
		}
	}
}

// warnOfSharedSecrets notices a new file that reads a variable of an earlier import. The files do not tell whether the passwords are equal.
func (r *reader) warnOfSharedSecrets(l line) {
	for _, name := range slices.Sorted(maps.Keys(l.variables)) {
		if p := l.variables[name][0]; !l.Exists && p.secret && r.secretsInUse[p.variable] {
			r.warn("older files of the project also read %s: if they need a different password, rename the variable in the new files", p.variable)
			delete(r.secretsInUse, p.variable)
		}
	}
}

func (r *reader) secretName(name string) string {
	if name = notInName.ReplaceAllString(strings.ToUpper(name), "_"); reserved.MatchString(name) {
		name = "CRON_" + name
	}
	return r.secrets.next(name[:min(len(name), nameBytesMax+len("_SECRET"))], "_")
}
