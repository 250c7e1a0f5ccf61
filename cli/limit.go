package cli

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"github.com/urfave/cli/v2"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

func limitVerbs() verb {
	n := entityOf(eventlog.EntityLimit, cells[api.Limit]{
		"FUNCTIONS": functionNames, "GROUP BY": groupBounds, "PAUSED": pausedCell,
		"RATE": func(l api.Limit) string { return rateWithBurst(l.Rate, l.Burst) },
		"USE":  func(l api.Limit) string { return useInShort(l.Use) },
	}, flags{
		"functions": {{
			Flag: &cli.StringSliceFlag{Name: "function", Usage: "a function, by `NAME_OR_ID`; repeat it for several; an update replaces them all"}, name: "functions",
			value: func(s *session, flag string) (any, error) { return s.line.flags.StringSlice(flag), nil },
		}},
		"concurrency":       {textField("concurrency", "at most this `NUMBER` of runs at once; '' removes it").by(readBound)},
		"group_concurrency": {textField("group-concurrency", "at most this `NUMBER` of runs at once in each group; '' removes it").by(readBound)},
		"burst":             {textField("burst", "a `NUMBER` of starts beyond --rate that may come at once; '' removes it").by(readBound)},
		"group_burst":       {textField("group-burst", "a `NUMBER` of starts beyond --group-rate that may come at once; '' removes it").by(readBound)},
	})
	n.inWords = limitFields
	return records(n,
		holdLimit(n, "pause", "start no runs of a limit, or of one group; those that run go on", untilFlag("in UTC unless it has an offset")),
		holdLimit(n, "resume", "end the pause and the snooze of a limit, or of one group"))
}

// readBound reads a number. An empty text removes the bound.
func readBound(s *session, flag string) (any, error) {
	text := s.line.flags.String(flag)
	if text == "" {
		return jsontext.Value("null"), nil
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		return nil, usagef("--%s %q is not a whole number: give one such as 10, or '' to remove the bound", flag, text)
	}
	return n, nil
}

// holdLimit is the verb that pauses or resumes a limit.
func holdLimit(n entity[api.Limit], name, usage string, more ...cli.Flag) verb {
	return n.recordVerb(verb{
		name: name, usage: usage, argument: n.argument, example: n.example(name),
		flags: append(more, textFlag("group", "only the group with this `VALUE`; '' is that of the runs without one"), textFlag("reason", "`TEXT` for the history"), ifRevision()),
	}, func(ctx context.Context, s *session) (any, error) {
		until, err := s.line.until()
		if err != nil {
			return nil, err
		}
		id, err := s.conn.id(ctx, n.name, s.line.arg())
		return api.LimitPause{ID: id, IfRevision: s.line.ifRevision(), Group: given(s.line, "group", s.line.flags.String), Until: until, Reason: s.line.flags.String("reason")}, err
	})
}

func functionNames(l api.Limit) string {
	var names []string
	for _, f := range l.Functions {
		names = append(names, printable(nameOrID(f)))
	}
	return strings.Join(names, ", ")
}

func rateWithBurst(rate eventlog.Rate, burst int) string {
	if burst == 0 {
		return string(rate)
	}
	return fmt.Sprintf("%s +%d", rate, burst)
}

func groupBounds(l api.Limit) string {
	var bounds []string
	if l.GroupConcurrency != nil {
		bounds = append(bounds, fmt.Sprintf("%d at once", *l.GroupConcurrency))
	}
	if l.GroupRate != "" {
		bounds = append(bounds, rateWithBurst(l.GroupRate, l.GroupBurst))
	}
	return strings.TrimSuffix(l.GroupBy+": "+strings.Join(bounds, ", "), ": ")
}

func pausedCell(l api.Limit) string {
	switch {
	case l.Paused != nil:
		return "yes" + untilTime(l.Paused.Until)
	case len(l.PausedGroups) > 0:
		return countOf(len(l.PausedGroups), "group")
	}
	return "no"
}

func useInShort(u *api.LimitUse) string {
	if u == nil {
		return ""
	}
	return fmt.Sprintf("%d running, %d waiting", u.Running, u.Waiting)
}

// limitFields are the fields that limit get shows in words.
func limitFields(l api.Limit) map[string]string {
	shown := map[string]string{"functions": functionNames(l)}
	if l.Paused != nil {
		shown["paused"] = pauseInWords(*l.Paused)
	}
	for _, p := range l.PausedGroups {
		shown["paused_groups"] += groupName(p.Group) + " " + pauseInWords(p) + "\n"
	}
	if l.Use != nil {
		shown["use"] = useInWords(l.Use, l.GroupBy != "")
	}
	return shown
}

func pauseInWords(p api.LimitPaused) string {
	return strings.TrimSuffix("since "+formatTime(p.Since)+untilTime(p.Until)+": "+printable(p.Reason), ": ")
}

// useInWords has a line for each fact, and a table of the longest groups.
func useInWords(u *api.LimitUse, grouped bool) string {
	lines := []string{useInShort(u)}
	if grouped && u.Groups > 0 {
		lines[0] += ", in " + countOf(u.Groups, "group")
	}
	if u.Unsorted > 0 {
		lines = append(lines, fmt.Sprintf("the leader still sorts %d of them into groups", u.Unsorted))
	}
	if u.SnoozedUntil != 0 {
		lines = append(lines, "snoozed"+untilTime(u.SnoozedUntil))
	}
	if u.DoneAt != 0 {
		lines = append(lines, "the last waiting run starts at about "+formatTime(u.DoneAt))
	}
	if grouped && len(u.Longest) > 0 {
		rows := [][]string{{"LONGEST GROUPS", "RUNNING", "WAITING", "HELD"}}
		for _, g := range u.Longest {
			rows = append(rows, []string{groupName(g.Group), strconv.Itoa(g.Running), strconv.Itoa(g.Waiting), cmp.Or(printable(heldInShort(g.Held)), "-")})
		}
		lines = append(lines, "", align(rows))
	}
	return strings.Join(lines, "\n") + "\n"
}
