package functioncmd

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/show/describe"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

// linesOf counts the lines of a text, without empty ones at its end.
func linesOf(text string) int { return strings.Count(strings.TrimRight(text, "\n"), "\n") + 1 }

// filesInWords lists the files of a function in place of their texts, which may fill many screens.
func filesInWords(f api.Function) map[string]string {
	if len(f.Files) == 0 {
		return nil
	}
	var list strings.Builder
	for _, path := range slices.Sorted(maps.Keys(f.Files)) {
		size := "empty"
		if f.Files[path] != "" {
			size = render.Count(linesOf(f.Files[path]), "line")
		}
		fmt.Fprintf(&list, "%s (%s)\n", render.Printable(path), size)
	}
	return map[string]string{"files": list.String()}
}

// changedColumn names what each version has changed. It is nil if the versions have only code.
func changedColumn(versions []api.FunctionVersion) []render.Column[api.FunctionVersion] {
	if !slices.ContainsFunc(versions, func(v api.FunctionVersion) bool { return v.Files != nil || v.Lock != "" || v.Task.Hash != "" }) {
		return nil
	}
	changed := map[int]string{}
	for n, v := range versions[1:] {
		if before := versions[n]; before.Version == v.Version-1 { // else a cut has taken the one before
			changed[v.Version] = strings.Join(changesOf(before, v), ", ")
		}
	}
	return []render.Column[api.FunctionVersion]{{Head: "CHANGED", Cell: func(v api.FunctionVersion) string { return changed[v.Version] }}}
}

func changesOf(before, v api.FunctionVersion) (parts []string) {
	if before.Code != v.Code {
		parts = append(parts, "code")
	}
	if before.Lock != v.Lock {
		parts = append(parts, "lock")
	}
	if changes := describe.TaskChanges(before.Task, v.Task); changes != "" {
		parts = append(parts, changes)
	}
	none := &map[string]string{}
	old, files := *cmp.Or(before.Files, none), *cmp.Or(v.Files, none)
	all := slices.AppendSeq(slices.Collect(maps.Keys(old)), maps.Keys(files))
	for _, path := range slices.Compact(slices.Sorted(slices.Values(all))) {
		was, had := old[path]
		switch text, has := files[path]; {
		case !had:
			parts = append(parts, "+"+path)
		case !has:
			parts = append(parts, "-"+path)
		case was != text:
			parts = append(parts, path)
		}
	}
	return parts
}

func linesCell(v api.FunctionVersion) string {
	if v.Task.Name != "" {
		return ""
	}
	return strconv.Itoa(linesOf(v.Code))
}

// taskColumn is nil unless a version is a task.
func taskColumn(versions []api.FunctionVersion) []render.Column[api.FunctionVersion] {
	if !slices.ContainsFunc(versions, func(v api.FunctionVersion) bool { return v.Task.Name != "" }) {
		return nil
	}

	cell := func(v api.FunctionVersion) string {
		if v.Task.Name == "" {
			return ""
		}
		return v.Task.Name + "(" + v.Task.Signature + ")"
	}
	return []render.Column[api.FunctionVersion]{{Head: "TASK", Cell: cell}}
}

func functionVersions(argument, example string) cmdkit.Command {
	columns := []render.Column[api.FunctionVersion]{
		{Head: "VERSION", Cell: func(v api.FunctionVersion) string { return strconv.Itoa(v.Version) }},
		{Head: "MODIFIED", Cell: func(v api.FunctionVersion) string { return render.Time(v.ModifiedDate) }},
		{Head: "BY", Cell: func(v api.FunctionVersion) string { return v.ModifiedBy }},
		{Head: "LINES", Cell: linesCell},
	}
	return cmdkit.Command{
		Name: "versions", Usage: "list all versions of the code of one function; -o json shows the code, the files and the lock", Argument: argument,
		Example: example,
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			c, err := s.Conn.Client(ctx)
			if err != nil {
				return err
			}
			answer, err := c.FunctionVersions(ctx, s.Arg())
			if err != nil {
				return err
			}
			if s.JSON {
				return s.Term.PrintAsJSON(answer)
			}
			defer s.Term.NoteHistory(answer.HistorySince)
			return s.Term.Print(render.Table(slices.Concat(columns, changedColumn(answer.Versions), taskColumn(answer.Versions)), answer.Versions, true))
		},
	}
}
