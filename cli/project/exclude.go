package project

import (
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const excludeExample = `["tests", "*.png", "shop/static"]`

// pattern is one of exclude, split at its slashes. valstorm/testing/_project.py matches in the same way.
type pattern []string

// anyFolders is the part of a pattern that matches any number of folders.
const anyFolders = "**"

func (p *Project) readExclude() {
	s := p.settings
	for _, given := range p.texts(&entry{doc: s.doc}, s.doc.values, excludeKey, excludeExample) {
		glob := strings.ReplaceAll(strings.TrimPrefix(cleanPath(given), "/"), "[!", "[^")
		_, err := path.Match(glob, "")
		if err != nil || !fs.ValidPath(glob) || glob == "." || strings.HasPrefix(glob, "!") || strings.Contains(glob, "{") {
			p.faults = append(p.faults, s.fault(excludeKey, api.Invalid, `%q is not a pattern: write exclude = %s, without "!", ".." or braces`, given, excludeExample))
			continue
		}

		if !strings.ContainsAny(strings.TrimRight(given, `/\`), `/\`) {
			glob = anyFolders + "/" + glob
		}
		s.exclude = append(s.exclude, strings.Split(glob, "/"))
	}
}

// excludes says whether a pattern matches a path of the project, from the project's directory or from the source root.
func (s *settings) excludes(name string) bool {
	fromTop := strings.Split(name, "/")
	fromSourceRoot := strings.Split(strings.TrimPrefix(name, s.sourceRoot+"/"), "/")
	return slices.ContainsFunc(s.exclude, func(p pattern) bool { return p.matches(fromTop) || p.matches(fromSourceRoot) })
}

// matches says whether the pattern matches a path, or one of the folders above it.
func (p pattern) matches(parts []string) bool {
	switch {
	case len(p) == 0:
		return true
	case len(parts) == 0:
		return false
	case p[0] == anyFolders:
		return p[1:].matches(parts) || p.matches(parts[1:])
	}

	matched, _ := path.Match(p[0], parts[0]) // readExclude has checked it
	return matched && p[1:].matches(parts[1:])
}
