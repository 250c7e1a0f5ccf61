package crontab

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// nameBytesMax keeps names short enough for tables.
const nameBytesMax = 40

var (
	token      = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|[^\s;&|<>(){}'"` + "`" + `])+|&?>[>&]?|[;&|<]+`)
	scriptName = regexp.MustCompile(`^[^:=]+\.(?:sh|bash|py|php|rb|pl|js|R|jar)$`)
	plainWord  = regexp.MustCompile(`^[A-Za-z][\w:-]*$`)
	// prelude matches programs that prepare the command that follows them, and wrapper those that start their arguments.
	prelude   = regexp.MustCompile(`^(?:cd|test|\[+|\.|source|sleep|command|export|umask|set)$`)
	wrapper   = regexp.MustCompile(`^(?:flock|nice|ionice|timeout|time|sudo|env|exec|nohup|chronic|cronic|run-one|run-parts|if|then|(?:ba|z|da)?sh|python[\d.]*|php[\d.]*|perl|ruby|node|bundle)$`)
	notInSlug = regexp.MustCompile(`[^a-z0-9]+`)

	usesHome   = regexp.MustCompile(`(?:^|[\s=:>])~(?:[/\s]|$)|\$\{?HOME\b`)
	relative   = regexp.MustCompile(`^(?:\S+ +)?\.{0,2}\w*[\w.]/|^(?:\S+ +)?\w+\.(?:sh|py|php)\b|> *[\w.]`)
	changesDir = regexp.MustCompile(`\bcd\s+["']?[/$~]`)
	// relativeWord matches the beginning of a relative path.
	relativeWord = regexp.MustCompile(`^[\w.]`)
	background   = regexp.MustCompile(`(?:^|[^&\\>])&\s*(?:\s#.*)?$`)
	// detached matches a final & in parentheses, for which the shell cannot wait.
	detached   = regexp.MustCompile(`[^&\\>]&\s*\)[\s)]*(?:\s#.*)?$`)
	hidesError = regexp.MustCompile(`\|\|\s*(?:echo|true|logger|:)(?:\s|$)`)
	otherUser  = regexp.MustCompile(`(?:^|[\s;&|/(])(?:sudo|su|runuser)\s`)
	// readable matches the paths that the sandbox opens anyway, or that say nothing.
	readable = regexp.MustCompile(`^/(?:(?:usr|s?bin|lib\w*|opt|nix|etc|dev)(?:/|$)|$)`)
	pathPart = regexp.MustCompile(`^(?:[\w-]+=)?(/[\pL\pN_ .+@/-]*)(.?)`)
)

// words splits a command roughly as the shell does. Operators are words, too.
func words(command string) (list []string) {
	for _, word := range token.FindAllString(command, -1) {
		if word[0] == '#' {
			break
		}
		if n := len(list); n > 1 && slices.Contains([]string{"-c", "-lc"}, list[n-1]) && len(word) > 2 && strings.Contains(`'"`, word[:1]) {
			list = append(append(list, ";"), words(word[1:len(word)-1])...)
			continue
		}
		list = append(list, strings.NewReplacer(`"`, "", `'`, "").Replace(word))
	}
	return list
}

// endsInBackground says that the shell would exit while the command still runs. Belfry kills what a run leaves.
func endsInBackground(command string) bool {
	list := words(command)
	return background.MatchString(command) && len(list) > 0 && list[len(list)-1] == "&"
}

// Slug returns a name of small letters, digits and hyphens.
func Slug(s string) string {
	s = strings.Trim(notInSlug.ReplaceAllString(strings.ToLower(s), "-"), "-")
	return cmp.Or(strings.TrimRight(s[:min(len(s), nameBytesMax)], "-"), "cron")
}

// nameOf names a command after its script or program, and the subcommand: manage-clearsessions.
func nameOf(command string) string {
	list, skipping := words(command), false
	for n, word := range list {
		base := path.Base(word)
		switch {
		case strings.Trim(word, ";&|") == "":
			skipping = false
		case skipping || prelude.MatchString(base):
			skipping = true
		case wrapper.MatchString(base), strings.Contains(word, "="), strings.Contains("-0123456789<>", word[:1]), strings.Contains(base, ".lock"), strings.Contains(word, "/lock/"):
		default:
			if scriptName.MatchString(base) {
				base = strings.TrimSuffix(base, path.Ext(base))
			}
			if n+1 < len(list) && plainWord.MatchString(list[n+1]) && base != "echo" {
				base += "-" + list[n+1]
			}
			return Slug(base)
		}
	}
	return Slug("")
}

// noteExisting reserves the names of the project's files. Some disks ignore their case.
func (r *reader) noteExisting() {
	r.imported, r.secretsInUse = map[string][]string{}, map[string]bool{}
	for _, file := range slices.Sorted(maps.Keys(r.Existing)) {
		name, origin := strings.TrimSuffix(file, ".py"), originComment.FindString(r.Existing[file])
		r.files[strings.ToLower(name)] = 1
		for _, found := range readsSecret.FindAllStringSubmatch(r.Existing[file], -1) {
			r.secretsInUse[found[1]] = true
		}
		r.imported[origin] = append(r.imported[origin], name)
	}
}

// name finds the file that an earlier import has made of a line, or else a free one.
func (r *reader) name(l *line) {
	if names := r.imported[l.origin()]; len(names) > 0 {
		l.name, l.Exists, r.imported[l.origin()] = names[0], true, names[1:]
	} else {
		l.name = r.files.next(nameOf(l.command.String()), "-")
	}
	l.File = l.name + ".py"
}

// inspect warns of what works differently in Belfry, and notes the paths that a command names.
func (r *reader) inspect(l line) {
	command := l.command.String()
	if l.input.String() != "" {
		r.warn(`crons differ: %% ends the command, and the rest is its input, but BusyBox (Alpine) keeps it: for a plain %%, write \%% in the crontab`)
	}
	if detached.MatchString(command) {
		r.warn("with the final &, the run completes at once and Belfry kills the command: remove the & from %s", l.File)
	}
	if hidesError.MatchString(command) {
		r.warn("the part after || hides a failure, so the run counts as completed: remove it from %s", l.File)
	}
	if otherUser.MatchString(command) {
		r.warn("sudo and su do not work in the sandbox: remove them from %s", l.File)
	}

	r.notePaths(command, l.withHome()["HOME"].String())
}

// notePaths notes the paths that a command names. It starts in home.
func (r *reader) notePaths(command, home string) {
	staysInHome := !changesDir.MatchString(command)
	if usesHome.MatchString(command) || staysInHome && relative.MatchString(command) {
		r.notePath(home, false, true)
	}

	list := words(strings.ReplaceAll(command, "${HOME}", "$HOME"))
	for n, word := range list {
		before := path.Base(strings.Join(list[max(0, n-1):n], ""))
		writes := strings.Contains(before, ">") || before == "tee" || before == "-o" || slices.Contains(list[max(0, n-3):n], "flock") && strings.Contains(word, "lock")

		word = strings.NewReplacer("~/", home+"/", "$HOME", home).Replace(word)
		if staysInHome && strings.HasSuffix(before, ">") && relativeWord.MatchString(word) {
			word = home + "/" + word
		}
		r.notePath(word, writes, before == "cd")
	}
}

// notePath notes the directory of an absolute path, up to its first variable or wildcard.
func (r *reader) notePath(word string, writes, isDir bool) {
	found := pathPart.FindStringSubmatch(word)
	if found == nil {
		return
	}
	at := found[1]
	if dir := path.Dir(at); dir != "/" && (found[2] != "" || !isDir && (writes || path.Ext(at) != "")) {
		at = dir
	}
	if at = path.Clean(at); !readable.MatchString(at) || writes && at != "/" && !strings.HasPrefix(at, "/dev") {
		r.paths[at] = r.paths[at] || writes
	}
}

// sandboxPaths sorts the paths, and leaves out those that another one includes.
func sandboxPaths(paths map[string]bool) (read, write []string) {
	for _, at := range slices.Sorted(maps.Keys(paths)) {
		included := false
		for dir := path.Dir(at); dir != "/"; dir = path.Dir(dir) {
			writes, named := paths[dir]
			included = included || writes || named && !paths[at]
		}
		switch {
		case included:
		case paths[at]:
			write = append(write, at)
		default:
			read = append(read, at)
		}
	}
	return read, write
}
