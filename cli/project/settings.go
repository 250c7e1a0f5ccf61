package project

import (
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// The keys of the manifest that concern all functions.
const (
	defaultsTable = "defaults"
	sourceRootKey = "source_root"
	excludeKey    = "exclude"
)

// settings are what the manifest says about all functions. The zero value is that of a file outside of a project.
type settings struct {
	doc        *document // the manifest
	sourceRoot string    // "" is the project's directory
	exclude    []pattern

	// Of the table defaults:
	fields   api.Fields
	include  []string
	packages Function // stands for a script with the default dependencies
}

// fault is one of a key of the manifest, such as defaults.include.
func (s *settings) fault(key string, code api.Code, format string, args ...any) Fault {
	return faultf(manifest, s.doc.line(key), code, format, args...)
}

func (p *Project) readSettings(doc *document) {
	p.settings.doc = doc
	p.readSourceRoot()
	p.readExclude()
	p.readDefaults()
}

func (p *Project) readSourceRoot() {
	s := p.settings
	given := p.text(&entry{doc: s.doc}, s.doc.values, sourceRootKey)
	root := cleanPath(given)

	info, err := p.tree.root.Stat(root)
	if err != nil || !info.IsDir() || !fs.ValidPath(root) {
		p.faults = append(p.faults, s.fault(sourceRootKey, api.Invalid, `%q is not a folder within the project: name the one that contains your packages, like source_root = "src"`, given))
		return
	}
	s.sourceRoot = root
}

func (p *Project) readDefaults() {
	s := p.settings
	table, valid := s.doc.values[defaultsTable].(map[string]any)
	if !valid && s.doc.values[defaultsTable] != nil {
		p.faults = append(p.faults, s.fault(defaultsTable, api.Invalid, "defaults is not a table: write [defaults] above its keys"))
	}

	own := []string{"include", "dependencies", "requires-python"}
	settable := slices.DeleteFunc(api.Settable(eventlog.EntityFunction), func(field string) bool { return field == "name" || isVersion(field) })
	s.fields = api.Fields{}
	for key, value := range table {
		at := join(defaultsTable, key)
		encoded := s.doc.appendJSON(nil, at, value)
		switch {
		case slices.Contains(own, key):
		case key == appKey || key == sourceRootKey || key == excludeKey:
			p.faults = append(p.faults, s.fault(at, api.Invalid, "%s concerns the whole project: move it above all tables", key))
		case !slices.Contains(settable, key):
			p.faults = append(p.faults, s.fault(at, api.Invalid, "there is no key %q for [defaults]: use %s", key, strings.Join(slices.Concat(settable, own), ", ")))
		case !encoded.IsValid():
			p.faults = append(p.faults, s.fault(at, api.Invalid, "%s contains nan or inf, which JSON does not support: write a number or a string", key))
		default:
			s.fields[key] = encoded
		}
	}

	defaults := &entry{doc: s.doc, path: defaultsTable}
	s.include = p.texts(defaults, table, "include", includeExample)
	p.readDefaultPackages(defaults, table)
}

// inherit gives a function the default of each field that its table leaves out.
func (s *settings) inherit(e *entry) {
	e.settings = s
	for key, value := range s.fields {
		isHandler := key == onFailureKey && (textOf(value) == e.name || e.was != "" && textOf(value) == e.was)
		if e.fields[key] == nil && !isHandler {
			e.fields[key] = value
			e.inherited = append(e.inherited, key)
		}
	}
}

// overrides adapts the keys of a function's record to the defaults. It leaves out those that equal them, and spells out Belfry's
// own default where the project has another. all has each field of the record.
func (s *settings) overrides(keys, all api.Fields) api.Fields {
	keys = maps.Clone(keys)
	defaults := s.fields.Hashes()
	stored := all.Hashes()
	for key, value := range s.fields {
		switch {
		case stored[key] == defaults[key]:
			delete(keys, key)
		case all[key] != nil:
			keys[key] = all[key]
		case key == "kill_after": // the only duration that a record leaves out
			keys[key] = api.JSON("0s")
		default:
			keys[key] = emptyLike(value)
		}
	}
	return keys
}

// cleanPath reads a path as people type it, also on Windows.
func cleanPath(given string) string { return path.Clean(strings.ReplaceAll(given, `\`, "/")) }
