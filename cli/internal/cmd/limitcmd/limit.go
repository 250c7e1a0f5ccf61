package limitcmd

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/crud"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// Command is belfry limit.
func Command() cmdkit.Command {
	n := crud.Of(eventlog.EntityLimit, crud.Cells[api.Limit]{
		"FUNCTIONS": functionNames, "GROUP BY": groupBounds, "PAUSED": pausedCell,
		"RATE": func(l api.Limit) string { return rateWithBurst(l.Rate, l.Burst) },
		"USE":  func(l api.Limit) string { return useInShort(l.Use) },
	})
	n.InWords = limitFields

	n.Form.Parse("functions", bind.StringsFlag("function", "a function, by `NAME_OR_ID`; repeat it for several; an update replaces them all"),
		func(v bind.Value) (any, error) { return v.Texts, nil })
	n.Form.Parse("concurrency", bind.StringFlag("concurrency", "at most this `NUMBER` of runs at once; '' removes it"), parseBound)
	n.Form.Parse("group_concurrency", bind.StringFlag("group-concurrency", "at most this `NUMBER` of runs at once in each group; '' removes it"), parseBound)
	n.Form.Parse("burst", bind.StringFlag("burst", "a `NUMBER` of starts beyond --rate that may come at once; '' removes it"), parseBound)
	n.Form.Parse("group_burst", bind.StringFlag("group-burst", "a `NUMBER` of starts beyond --group-rate that may come at once; '' removes it"), parseBound)

	var pause, resume api.LimitPause
	return n.Group(n.Create(nil),
		pauseOrResume(n, "pause", "stop starting the runs of a limit, or of one group; runs in progress continue", &pause, crud.UntilFlag(&pause.Until, "in UTC unless it has an offset")),
		pauseOrResume(n, "resume", "end the pause and the snooze of a limit, or of one group", &resume),
	)
}

// parseBound reads a number. An empty text removes the bound.
func parseBound(v bind.Value) (any, error) {
	if v.Text == "" {
		return nil, nil
	}

	n, err := strconv.Atoi(v.Text)
	if err != nil {
		return nil, input.Usagef("--%s %q is not a whole number: give one such as 10, or '' to remove that limit", v.Name, v.Text)
	}
	return n, nil
}

func pauseOrResume(n crud.Entity[api.Limit], name, usage string, in *api.LimitPause, flags ...bind.Flag) cmdkit.Command {
	flags = append(flags,
		bind.OptionalString(&in.Group, "group", "only the group with this `VALUE`; '' is the group of the runs without a value"),
		bind.Reason(&in.Reason),
		bind.IfRevision(&in.IfRevision),
	)

	return n.Change(n.Command(name, usage, flags...), func(ctx context.Context, s *cmdkit.Session) (_ any, err error) {
		in.ID, err = s.Conn.Target(ctx, n.Name, s.Arg())
		return in, err
	})
}

func functionNames(l api.Limit) string {
	var names []string
	for _, f := range l.Functions {
		names = append(names, render.Printable(render.NameOrID(f)))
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
		return "yes" + render.Until(l.Paused.Until)
	case len(l.PausedGroups) > 0:
		return render.Count(len(l.PausedGroups), "group")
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
		shown["paused_groups"] += describe.GroupName(p.Group) + " " + pauseInWords(p) + "\n"
	}
	if l.Use != nil {
		shown["use"] = useInWords(l.Use, l.GroupBy != "")
	}
	return shown
}

func pauseInWords(p api.LimitPaused) string {
	return strings.TrimSuffix("since "+render.Time(p.Since)+render.Until(p.Until)+": "+render.Printable(p.Reason), ": ")
}

// useInWords has a line for each fact, and a table of the longest groups.
func useInWords(u *api.LimitUse, grouped bool) string {
	lines := []string{useInShort(u)}
	if grouped && u.Groups > 0 {
		lines[0] += ", in " + render.Count(u.Groups, "group")
	}
	if u.Unsorted > 0 {
		lines = append(lines, fmt.Sprintf("the leader is still sorting %d of them into groups", u.Unsorted))
	}
	if u.SnoozedUntil != 0 {
		lines = append(lines, "snoozed"+render.Until(u.SnoozedUntil))
	}
	if u.DoneAt != 0 {
		lines = append(lines, "the last waiting run starts at about "+render.Time(u.DoneAt))
	}
	if grouped && len(u.Longest) > 0 {
		rows := [][]string{{"LONGEST GROUPS", "RUNNING", "WAITING", "HELD"}}
		for _, g := range u.Longest {
			rows = append(rows, []string{describe.GroupName(g.Group), strconv.Itoa(g.Running), strconv.Itoa(g.Waiting), cmp.Or(render.Printable(describe.HeldInShort(g.Held)), "-")})
		}
		lines = append(lines, "", render.Align(rows))
	}
	return strings.Join(lines, "\n") + "\n"
}
