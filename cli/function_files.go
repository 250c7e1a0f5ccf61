package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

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
			size = countOf(linesOf(f.Files[path]), "line")
		}
		fmt.Fprintf(&list, "%s (%s)\n", printable(path), size)
	}
	return map[string]string{"files": list.String()}
}

// changedColumn names what each version has changed. It is nil if the versions have only code.
func changedColumn(versions []api.FunctionVersion) []column[api.FunctionVersion] {
	if !slices.ContainsFunc(versions, func(v api.FunctionVersion) bool { return v.Files != nil || v.Lock != "" }) {
		return nil
	}
	changed := map[int]string{}
	for n, v := range versions[1:] {
		if before := versions[n]; before.Version == v.Version-1 { // else a cut has taken the one before
			changed[v.Version] = strings.Join(changesOf(before, v), ", ")
		}
	}
	return []column[api.FunctionVersion]{{"CHANGED", func(v api.FunctionVersion) string { return changed[v.Version] }}}
}

func changesOf(before, v api.FunctionVersion) (parts []string) {
	if before.Code != v.Code {
		parts = append(parts, "code")
	}
	if before.Lock != v.Lock {
		parts = append(parts, "lock")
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
