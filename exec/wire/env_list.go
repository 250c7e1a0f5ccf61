package wire

import (
	"iter"
	"slices"
	"strings"
)

// This file reads the env setting of a function. An entry has one of three forms:
//
//	API_KEY    a required name: without a value, the run fails
//	DEBUG?     an optional name
//	SHOP_*     a pattern: all names with this prefix
//
// The leader applies it to stored values, and an executor to its own files.

// envNameBytesMax bounds a name. It is api.EnvNameMax.
const envNameBytesMax = 128

// ownPrefix begins Belfry's own settings, such as BELFRY_TOKEN. A file may have them for the sake of another program.
const ownPrefix = "BELFRY_"

// IsEnvPattern reports whether an entry is a pattern.
func IsEnvPattern(entry string) bool { return strings.HasSuffix(entry, "*") }

// IsRequiredEnv reports whether an entry is neither a pattern nor an optional name.
func IsRequiredEnv(entry string) bool { return !IsEnvPattern(entry) && !strings.HasSuffix(entry, "?") }

// IsAllRequiredEnv reports whether a list has only required names.
func IsAllRequiredEnv(entries []string) bool {
	return !slices.ContainsFunc(entries, func(entry string) bool { return !IsRequiredEnv(entry) })
}

// EnvName returns an entry without its mark. For a pattern, that is the prefix.
func EnvName(entry string) string {
	if IsRequiredEnv(entry) {
		return entry
	}
	return entry[:len(entry)-1]
}

// IsReservedEnv reports whether the executor sets a variable itself, or whether it would change how Python starts.
func IsReservedEnv(name string) bool {
	switch name {
	case "PATH", "HOME", "TMPDIR", "LANG", "TZ":
		return true
	}
	return strings.HasPrefix(name, "PYTHON") || strings.HasPrefix(name, "LD_")
}

// matchable reports whether any pattern can match a name. It is false if env could not have the name itself, and for
// Belfry's own settings.
func matchable(name string) bool {
	return len(name) <= envNameBytesMax && !IsReservedEnv(name) && !strings.HasPrefix(name, ownPrefix)
}

// MatchesEnv reports whether an entry is a pattern that matches a name.
func MatchesEnv(entry, name string) bool {
	return IsEnvPattern(entry) && strings.HasPrefix(name, EnvName(entry)) && matchable(name)
}

// ExpandEnv returns the names in a list, and the available ones that its patterns match, each once. Required and optional names
// count even if they are not available. Do not modify the result, which may be the list itself.
func ExpandEnv(entries []string, available ...iter.Seq[string]) []string {
	if IsAllRequiredEnv(entries) {
		return entries
	}

	var names []string
	for _, entry := range entries {
		if !IsEnvPattern(entry) {
			names = append(names, EnvName(entry))
		}
	}

	if prefixes := prefixesOf(entries); len(prefixes) > 0 {
		for _, source := range available {
			for name := range source {
				if prefixes.match(name) {
					names = append(names, name)
				}
			}
		}
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// prefixes are sorted, and none begins with another. So only the last one before a name can match it.
type prefixes []string

func prefixesOf(entries []string) prefixes {
	var all []string
	for _, entry := range entries {
		if IsEnvPattern(entry) {
			all = append(all, EnvName(entry))
		}
	}
	slices.Sort(all)

	var shortest prefixes
	for _, prefix := range all {
		if len(shortest) == 0 || !strings.HasPrefix(prefix, shortest[len(shortest)-1]) {
			shortest = append(shortest, prefix)
		}
	}
	return shortest
}

func (p prefixes) match(name string) bool {
	n, found := slices.BinarySearch(p, name)
	return (found || n > 0 && strings.HasPrefix(name, p[n-1])) && matchable(name)
}
