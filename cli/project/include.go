package project

import (
	"cmp"
	"encoding/json/jsontext"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

const includeExample = `["shop", "texts.py"]`

// installAdvice is for an application that does not fit into the files of a function.
const installAdvice = "install the application instead of including it: name its wheel in dependencies and start the executors with --package-index DIR, " +
	"or start them with --python VENV/bin/python"

const tooLargeAdvice = "leave files out with exclude = " + excludeExample + " in " + manifest + "; or " + installAdvice

// readIncluded gives a function the files of its own include, or else those of the default one.
func (p *Project) readIncluded(e *entry, table map[string]any) {
	f := e.function
	names := p.texts(e, table, "include", includeExample)
	from := f.File
	if table["include"] == nil && p.settings.include != nil {
		names = p.settings.include
		from = manifest
		e.inherited = append(e.inherited, "include")
	}
	for _, name := range names {
		p.include(e, name, from)
	}
	if len(f.Files) == 0 {
		return
	}

	e.fields["files"] = p.encodeFiles(f.Files)
	if size := len(e.fields["files"]); size > api.VersionBytesMax || len(f.Files) > api.FilesMax {
		p.faults = append(p.faults, e.fault("include", api.TooLarge, "include has %d files with %d KiB, and the limit is %d files with %d KiB: %s",
			len(f.Files), size>>10, api.FilesMax, api.VersionBytesMax>>10, tooLargeAdvice))
	}
}

// encodeFiles returns the JSON of included files. Functions with equal files share it.
func (p *Project) encodeFiles(files map[string]string) jsontext.Value {
	for _, e := range p.entries {
		if e.function != nil && e.fields["files"] != nil && maps.Equal(e.function.Files, files) {
			return e.fields["files"]
		}
	}
	return api.JSON(files)
}

// include adds a file or a folder to a function. from is the function's file, or the manifest for a default.
func (p *Project) include(e *entry, given, from string) {
	name := cleanPath(given)
	if !fs.ValidPath(name) || name == "." || slices.ContainsFunc(strings.Split(name, "/"), leftOut) {
		p.faults = append(p.faults, e.fault("include", api.Invalid, `%q cannot be included: name a folder or a file that is not hidden, without ".."; the folders above are searched, too`, given))
		return
	}

	base, found := p.locate(name, from)
	if !found {
		name += ".py"
		base, found = p.locate(name, from)
	}
	if !found {
		p.faults = append(p.faults, e.fault("include", api.NotFound, "there is no %q beside %s, in the project's folders above it or in source_root: correct include, or set source_root in %s", given, from, manifest))
		return
	}
	if p.settings.excludes(path.Join(base, name)) {
		p.faults = append(p.faults, e.fault("include", api.Invalid, "%q is both included and excluded: take it out of include, or out of exclude in %s", given, manifest))
		return
	}

	key := base + "\x00" + name
	if p.included[key] == nil {
		p.included[key] = p.gather(base, name)
	}
	maps.Copy(e.function.Files, p.included[key])
	for file := range p.included[key] {
		e.function.bases[file] = base
	}
}

// locate returns the folder that has an included name. A default ignores where the function lies, so all functions get equal files.
func (p *Project) locate(name, from string) (base string, found bool) {
	if from != manifest {
		base, found = p.tree.find(path.Dir(from), name)
	}
	if found {
		return base, true
	}
	return p.tree.find(cmp.Or(p.settings.sourceRoot, "."), name)
}

// find returns the nearest folder, from dir upwards, that has a name.
func (t *tree) find(dir, name string) (base string, found bool) {
	for ; !t.has(path.Join(dir, name)); dir = path.Dir(dir) {
		if dir == "." {
			return dir, false
		}
	}
	return dir, true
}

// gather reads the files at and below a name, by their paths from base.
func (p *Project) gather(base, name string) map[string]string {
	top := path.Join(base, name)
	texts := map[string]string{}
	files, err := p.tree.list(top, func(dir string) bool { return !p.settings.excludes(dir) })
	if err != nil {
		p.faults.add(top, err)
		return texts
	}
	files = slices.DeleteFunc(files, func(file string) bool { return p.settings.excludes(file) || file != top && p.tree.isLock(file) })

	size := 0
	binary := map[string]string{} // one file for each pattern, since a folder of images is one mistake
	for _, file := range files {
		text, err := p.tree.read(file)
		switch {
		case isBinary(file, err):
			glob := patternFor(file)
			binary[glob] = cmp.Or(binary[glob], file)
		case err != nil:
			p.faults.add(file, faultf(file, 0, api.Invalid, "%v; included files are text within the project, and exclude in %s leaves others out", err, manifest))
		default:
			texts[strings.TrimPrefix(file, base+"/")] = text
			size += len(text)
		}

		if size > api.RequestBytesMax {
			p.faults.add(top, faultf(top, 0, api.TooLarge, "it has more than %d KiB, and the limit is %d KiB: %s", api.RequestBytesMax>>10, api.VersionBytesMax>>10, tooLargeAdvice))
			return map[string]string{}
		}
	}

	for glob, file := range binary {
		p.faults.add(file, faultf(file, 0, api.Invalid, "it is not UTF-8 text: leave it out with exclude = [%q] in %s; if the code needs it, %s", glob, manifest, installAdvice))
	}
	return texts
}

// isBinary judges a file by the error that read has returned for it.
func isBinary(file string, err error) bool {
	_, undecoded := errors.AsType[encodingError](err)
	return undecoded && path.Ext(file) != ".py" // only Python can name its encoding
}

// patternFor is the pattern of exclude for a file and its kind.
func patternFor(file string) string {
	if path.Ext(file) == "" {
		return file
	}
	return "*" + path.Ext(file)
}
