package cron

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// commandShown bounds how much of a crontab's command an error repeats, in characters.
const commandShown = 40

// commaSpace matches the spaces that people put into a list.
var commaSpace = regexp.MustCompile(`[ \t]*,[ \t]+|[ \t]+,`)

// zoneLike matches the name of a time zone. Commands begin with a small letter or a slash.
var zoneLike = regexp.MustCompile(`^\(?(?:(?:CRON_)?TZ=)?([A-Z][\w/+-]*|(?i:utc|(?:africa|america|asia|atlantic|australia|europe|indian|pacific)/[\w/+-]+))\)?$`)

// help returns a better error if the expression has the syntax of another kind of cron, otherwise
// the error itself.
func help(expression string, err *Error) *Error {
	list := words(expression)
	if len(list) == 0 {
		return err
	}
	first := list[0]
	switch upper := strings.ToUpper(first.text); {
	case strings.ContainsAny(first.text[:1], "\"'`"):
		return &Error{Position: first.at, Message: "the expression begins with a quotation mark: take the marks away"}
	case strings.HasPrefix(upper, "CRON("), strings.HasPrefix(upper, "RATE("):
		return &Error{Position: first.at, Message: "cron() and rate() are Amazon's: write only the five fields, without the year, or @every 5m"}
	case upper == "@REBOOT":
		return &Error{Position: first.at, Message: "@reboot is not a time: let the machine's own start call belfry function run"}
	}
	if e := zoneBeside(list); e != nil {
		return e
	}
	if e := command(expression, list); e != nil {
		return e
	}
	if at := commaSpace.FindStringIndex(expression); at != nil {
		joined := commaSpace.ReplaceAllString(expression, ",")
		if _, err := read(joined); err == nil {
			return &Error{Position: at[0], Message: fmt.Sprintf("there is a space beside the comma: write %q", strings.TrimSpace(joined))}
		}
	}
	for n, w := range list {
		var f field
		if place := n + places - len(list); len(list) == places || len(list) == places-1 {
			f = fields()[place]
		}
		rest, hash := strings.CutPrefix(strings.ToUpper(w.text), "H")
		switch {
		case w.text == "?":
			return f.wrong(w.at, "? is Quartz's sign for any day: write *, and weekdays by name, since Quartz counts them from 1 and Belfry from 0")
		case hash && (rest == "" || strings.ContainsAny(rest[:1], "/(,")):
			return f.wrong(w.at, "H is Jenkins' own: write a number, or */15 for H/15; the schedule's jitter spreads the starts")
		}
	}
	if other := secondsFirst(expression); other != "" {
		err.Message += "; " + secondsLast(other)
	}
	return err
}

// zoneBeside finds a time zone after a schedule, or one before it that lacks CRON_TZ=.
func zoneBeside(list []word) *Error {
	for _, n := range []int{len(list) - 1, 0} {
		found := zoneLike.FindStringSubmatch(list[n].text)
		if found == nil || fieldLike(list[n].text) {
			continue
		}
		schedule := ""
		for other, w := range list {
			if other != n {
				schedule += " " + w.text
			}
		}
		if _, err := read(schedule); err == nil {
			return &Error{Position: list[n].at, Message: fmt.Sprintf("a time zone stands before the schedule: write %q", "CRON_TZ="+found[1]+schedule)}
		}
	}
	return nil
}

// command finds what follows a schedule in a crontab's line, or after a macro.
func command(expression string, list []word) *Error {
	begins := []int{places - 1, places}
	if macro(strings.ToLower(list[0].text)) != "" {
		begins = []int{1}
	}
	for _, n := range begins {
		if n >= len(list) || n > 1 && fieldLike(list[n].text) {
			continue
		}
		schedule := strings.Trim(expression[:list[n].at], " \t")
		if _, err := read(schedule); err == nil {
			if rest := expression[list[n].at:]; testFirst.MatchString(rest) {
				return &Error{Position: list[n].at, Message: withoutTest(schedule, rest)}
			}
			return &Error{Position: list[n].at, Message: fmt.Sprintf("%s is not part of a schedule: write only %q; the schedule's function is what runs",
				shown(expression[list[n].at:]), schedule)}
		}
	}
	return nil
}

// fieldLike says that a word may be meant as weekdays, or as Quartz's year.
func fieldLike(word string) bool {
	for _, day := range fields()[dayOfWeek].names {
		if strings.HasPrefix(strings.ToUpper(word), day) {
			return true
		}
	}
	return word[0] != '#' && strings.Trim(word, "0123456789*,-/?#LW") == ""
}

func shown(text string) string {
	if runes := []rune(text[:min(len(text), 4*commandShown)]); len(runes) > commandShown {
		return strconv.Quote(string(runes[:commandShown]) + "…")
	}
	return strconv.Quote(text)
}
