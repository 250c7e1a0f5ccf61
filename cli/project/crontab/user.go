package crontab

import (
	"errors"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	userColumn = regexp.MustCompile(`^[A-Za-z_][\w.@:-]*\$?$`)
	commonUser = regexp.MustCompile(`^(?:root|www-data|nobody|postgres|apache|ubuntu|ec2-user)$`)
	// commonProgram matches further programs that crontabs name without a path.
	commonProgram = regexp.MustCompile(`^(?:cat|certbot|chmod|chown|cp|curl|docker|docker-compose|echo|find|for|java|kubectl|ln|logger|logrotate|ls|make|mkdir|mv|` +
		`mysqldump|npm|npx|pg_dump|pgrep|pkill|podman|poetry|printf|psql|rclone|rm|Rscript|rsync|scp|service|setsid|ssh|su|systemctl|tar|touch|uv|wget|while|` +
		`borgmatic|bun|chpst|chroot|chrt|conda|cpulimit|deno|doas|dotnet|envdir|gosu|lockf|mono|nodejs|pipenv|pnpm|pwsh|pypy3?|restic|runitor|runuser|` +
		`setlock|snap|stdbuf|su-exec|systemd-cat|systemd-inhibit|systemd-run|taskset|ts-node|tsx|uvx|wp|xvfb-run|yarn|ksh|t?csh|ash|fish|busybox)$`)
	// commandStart matches other first words of a command: an assignment, a group, or a path in a folder of programs.
	commandStart = regexp.MustCompile(`^(?:\w+=|\(|\{$)|/(?:s?bin|libexec)/`)
	// argumentStart matches words with which no command begins.
	argumentStart = regexp.MustCompile(`^(?:$|[-+<>|&;#%\d]|["']?\w+://)`)
)

// userGuess collects the signs of a user column. A line does not tell a user from a program, but either all lines have a user or none.
type userGuess struct {
	candidates    []userCandidate
	hasPlainLines bool // some line has no user
}

// userCandidate is the first word of a command, if it may be a user.
type userCandidate struct {
	line   int
	name   string
	likely bool // a command follows it
}

// cutUser returns the user column or "", and what follows it. It notices a missing or a needless --system where it can.
func (r *reader) cutUser(rest string) (user, after string, _ error) {
	first, command := cutField(rest)
	switch {
	case timeField.MatchString(first):
		return "", "", errors.New("the schedule has more than five fields: write minute, hour, day of month, month and day of week")
	case r.NoUsers:
		return "", rest, nil
	case !r.System && command != "" && commonUser.MatchString(first):
		return "", "", fmt.Errorf("the user %s stands before the command: add --system", first)
	case !r.System:
		r.guess.add(r.number, first, command)
		return "", rest, nil
	case !userColumn.MatchString(first) || first == "cd":
		return "", "", errors.New("the line has no user before its command: add one, or write --system=false")
	case r.users[first]:
	case isProgram(first):
		r.warn("%s was read as a user name, and removed from the command: if it is the program, delete the new files and import with --system=false", first)
	default:
		r.warn("cron runs this as %s, and Belfry as a user of its sandbox: check that the commands of %[1]s work without that user's rights", first)
	}

	r.users[first] = true
	user, _, _ = strings.Cut(first, ":") // the BSDs allow a group
	return user, command, nil
}

func isProgram(word string) bool {
	return prelude.MatchString(word) || wrapper.MatchString(word) || commonProgram.MatchString(word) || scriptName.MatchString(word)
}

func (g *userGuess) add(line int, first, rest string) {
	second, _ := cutField(rest)
	if !userColumn.MatchString(first) || isProgram(first) || argumentStart.MatchString(second) {
		g.hasPlainLines = true
		return
	}

	likely := isProgram(path.Base(second)) || commandStart.MatchString(second)
	g.candidates = append(g.candidates, userCandidate{line: line, name: first, likely: likely})
}

// checkUserColumn warns of a crontab that seems to have a user in each line. An unknown wrapper looks the same as a user.
func (r *reader) checkUserColumn() {
	guess := r.guess
	likely := slices.IndexFunc(guess.candidates, func(c userCandidate) bool { return c.likely })
	if len(guess.candidates) == 0 || likely < 0 && guess.hasPlainLines {
		return
	}

	c := guess.candidates[max(likely, 0)]
	r.number = c.line
	r.warn("%s was read as a program: if it is a user, delete the new files and import with --system", c.name)
}
