package script

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

// The keys of tool.uv that choose versions, and those that say where packages come from. All others are ignored.
const (
	versionKeys = "constraint-dependencies override-dependencies exclude-dependencies exclude-newer resolution prerelease fork-strategy"
	sourceKeys  = "sources index index-url extra-index-url find-links no-index torch-backend pip"
)

// otherInstallers are tools whose tables may name versions and sources.
const otherInstallers = "hatch pdm pip pipx pixi poetry rye"

// Tools is what a block says about packages, besides dependencies and requires-python.
type Tools struct {
	// Options choose versions. Each is a key of tool.uv with one value, such as "resolution=lowest". They are sorted.
	// Each index that the block names by its URL is an option "index=URL".
	Options []string
	// Sources are the other keys that say where packages come from, such as "tool.uv.sources".
	Sources []string
	// Ignored are the other keys.
	Ignored []string
}

// Same says whether two blocks have the same Options and Sources.
func (t Tools) Same(other Tools) bool {
	return slices.Equal(t.Options, other.Options) && slices.Equal(t.Sources, other.Sources)
}

// NoteOnUnused names the keys that had no part in a lock which was made with some options. It is "" if there are none.
func (t Tools) NoteOnUnused(used []string) string {
	unused := slices.Concat(t.Ignored, t.Sources)
	for _, option := range t.Options {
		if key, _, _ := strings.Cut(option, "="); !slices.Contains(used, option) {
			unused = append(unused, "tool.uv."+key)
		}
	}

	if len(unused) == 0 {
		return ""
	}
	return fmt.Sprintf("Belfry has not used these keys of the block to choose packages: %.300s", strings.Join(slices.Compact(unused), ", "))
}

func readTools(block map[string]any) (t Tools) {
	for _, key := range slices.Sorted(maps.Keys(block)) {
		if !isOneOf("dependencies requires-python tool", key) {
			t.Ignored = append(t.Ignored, key)
		}
	}

	tools, _ := block["tool"].(map[string]any)
	uv, isTable := tools["uv"].(map[string]any)
	for _, name := range slices.Sorted(maps.Keys(tools)) {
		if isOneOf(otherInstallers, name) || name == "uv" && !isTable {
			t.Ignored = append(t.Ignored, "tool."+name)
		}
	}

	for _, key := range slices.Sorted(maps.Keys(uv)) {
		values := valuesOf(uv[key])
		switch {
		case len(values) == 0, uv[key] == false && isOneOf(versionKeys+" "+sourceKeys, key):
		case isOneOf(versionKeys, key):
			for _, value := range values {
				t.addOption(key, value)
			}
		case isOneOf(sourceKeys, key):
			t.addSource(uv, key)
		default:
			t.Ignored = append(t.Ignored, "tool.uv."+key)
		}
	}

	slices.Sort(t.Options)
	return t
}

// addOption ignores a value that an executor would refuse, such as an override with a URL.
func (t *Tools) addOption(key, value string) {
	option := key + "=" + value
	if lock.CheckOptions([]string{option}) != nil {
		t.Ignored = append(t.Ignored, "tool.uv."+key)
		return
	}
	t.Options = append(t.Options, option)
}

func isOneOf(words, word string) bool { return slices.Contains(strings.Fields(words), word) }

// valuesOf returns the elements of a list as strings, or else the single value. An empty table has none.
func valuesOf(value any) (all []string) {
	switch v := value.(type) {
	case []any:
		for _, element := range v {
			all = append(all, valuesOf(element)...)
		}
		return all
	case time.Time:
		return []string{v.Format(time.RFC3339)}
	case map[string]any:
		if len(v) == 0 {
			return nil
		}
	}
	return []string{strings.TrimSpace(fmt.Sprint(value))}
}

// CheckSources returns an *Error if the block has Sources. Executors would install another package of that name.
func (b *Block) CheckSources() error {
	if len(b.Tools.Sources) == 0 {
		return nil
	}

	key := b.Tools.Sources[0]
	return &Error{
		Line: b.LineOf(strings.TrimPrefix(key, "tool.uv.")),
		Message: key + " is not supported, as executors install only from their --package-index: " +
			"put the wheels there and remove this key, or add your own modules with include",
	}
}
