package project

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/lock"
	"github.com/belfryhq/belfry/exec/script"
	"github.com/belfryhq/belfry/node/api"
)

// blockTable is the path of a function's table in its block.
const blockTable = "tool.belfry"

// Function is the version of a function that its files make. Paths are those below the project's directory.
type Function struct {
	Name, Pool     string // Pool is "" for the default
	File, LockFile string // the latter need not exist
	Code, Lock     string
	Files          map[string]string
	Fields         api.Fields // all that the files say of the function, such as its timeout

	bases map[string]string // the folder in which each of Files was found
}

// Functions lists the functions of the project.
func (p *Project) Functions() (functions []Function) {
	for _, e := range p.entries {
		if e.function != nil {
			functions = append(functions, *e.function)
		}
	}
	return functions
}

// ReadFunction reads one function with what it includes, and ignores the other files of its project. A file outside of a project
// includes from its own folder. found is false for a file that is no function of a project.
func ReadFunction(file string, decode Decode) (_ Function, found bool, _ error) {
	file, err := filepath.Abs(file)
	if err != nil {
		return Function{}, false, err
	}
	dir := dirOf(file)
	t, err := openTree(dir, decode)
	if err != nil {
		return Function{}, false, err
	}
	defer t.close()
	file = filepath.ToSlash(strings.TrimLeft(file[len(dir):], string(filepath.Separator)))
	p := newProject(t)
	isIt := func(f Function) bool { return f.File == file }
	if t.has(manifest) {
		p.readManifest()
	}
	if !slices.ContainsFunc(p.Functions(), isIt) {
		p = newProject(t)
		p.readSource(file)
	}
	if n := slices.IndexFunc(p.Functions(), isIt); n >= 0 {
		return p.Functions()[n], true, p.faults.orNil()
	}
	return Function{}, false, p.faults.orNil()
}

// dirOf is the directory of a file's project, or else that of the file.
func dirOf(file string) string {
	for dir := filepath.Dir(file); ; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, manifest)); err == nil {
			return dir
		} else if dir == filepath.Dir(dir) {
			return filepath.Dir(file)
		}
	}
}

// readSource reads a Python file, which is a function if its block has tool.belfry.
func (p *Project) readSource(file string) {
	code, err := p.tree.read(file)
	if err != nil {
		raw, unread := p.tree.bytes(file)
		if unread != nil && !errors.Is(unread, fs.ErrNotExist) || bytes.Contains(bytes.ReplaceAll(raw, []byte{0}, nil), []byte(blockTable)) {
			p.faults.add(file, err) // else it is a file of others, or a link to nothing
		}
		return
	}
	doc, err := blockOf(file, code)
	if err != nil {
		p.faults.add(file, err)
	}
	if doc == nil {
		return
	}
	tool, _ := doc.values["tool"].(map[string]any)
	table, valid := tool["belfry"].(map[string]any)
	if !valid {
		p.faults.add(file, faultf(file, doc.line(blockTable), api.Invalid, "%s is not a table: write [%s]", blockTable, blockTable))
		return
	}
	for _, key := range doc.keys("", doc.values) {
		if !slices.Contains([]string{"dependencies", "requires-python", "tool"}, key) {
			p.faults.add(file, faultf(file, doc.line(key), api.Invalid, "%q has no meaning here: move it below [%s], or write [[%s.trigger]] for a trigger", key, blockTable, blockTable))
		}
	}
	f := p.readFunction(doc, blockTable, table, file, code)
	for _, entity := range []eventlog.Entity{eventlog.EntityTrigger, eventlog.EntityRule} {
		p.eachTable(doc, join(blockTable, string(entity)), table[string(entity)], func(path string, table map[string]any) {
			e := p.readEntry(entity, doc, path, table, f.name)
			if table["name"] == nil {
				e.was = cmp.Or(e.was, f.was)
			}
			if table["function"] == nil && table["automation"] == nil {
				e.fields["function"] = api.JSON(f.name)
			}
		})
	}
}

// readNamedFunction reads a function of the manifest.
func (p *Project) readNamedFunction(doc *document, at string, table map[string]any) {
	given, _ := table["file"].(string)
	file := path.Clean(strings.ReplaceAll(given, `\`, "/"))
	code, err := p.tree.read(file)
	if given == "" {
		err = errors.New(`it is missing: write file = "report.py"`)
	} else if block, _ := script.Parse(code); block.Settings {
		err = errors.New("it has keys below [tool.belfry], so it is a function already: keep the keys in one place")
	}
	if err != nil {
		p.faults.add(manifest, faultf(manifest, doc.line(join(at, "file")), api.Invalid, "file %q: %v", given, err))
		return
	}
	p.readFunction(doc, at, table, file, code)
}

func (p *Project) readFunction(doc *document, at string, table map[string]any, file, code string) *entry {
	stem := strings.TrimSuffix(file, ".py")
	e := p.readEntry(eventlog.EntityFunction, doc, at, table, path.Base(stem))
	f := &Function{Name: e.name, Pool: textOf(e.fields["pool"]), File: file, LockFile: stem + ".lock", Code: code, Files: map[string]string{}, bases: map[string]string{}}
	e.function, f.Fields, e.fields["code"] = f, e.fields, api.JSON(code)
	names, valid := table["include"].([]any)
	for _, name := range names {
		text, is := name.(string)
		if valid = valid && is; is {
			p.include(e, text)
		}
	}
	if !valid && table["include"] != nil {
		p.faults = append(p.faults, e.fault("include", api.Invalid, `include is not a list of texts: write include = ["shop", "texts.py"]`))
	}
	if len(f.Files) > 0 {
		e.fields["files"] = api.JSON(f.Files)
	}
	if _, err := p.tree.root.Lstat(f.LockFile); err == nil || p.tree.edits[f.LockFile] != "" {
		if f.Lock, err = p.tree.read(f.LockFile); err != nil {
			p.faults.add(f.LockFile, err)
		}
	}
	if f.Lock != "" {
		e.fields["lock"] = api.JSON(f.Lock)
	}
	return e
}

// include adds a file or a folder to a function.
func (p *Project) include(e *entry, given string) {
	name := path.Clean(strings.ReplaceAll(given, `\`, "/"))
	if !fs.ValidPath(name) || name == "." || slices.ContainsFunc(strings.Split(name, "/"), leftOut) {
		p.faults = append(p.faults, e.fault("include", api.Invalid, `%q cannot be included: name a folder or a file that is not hidden, without ".."; the folders above are searched, too`, given))
		return
	}
	base, found := p.tree.find(path.Dir(e.function.File), name)
	if !found {
		name += ".py"
		base, found = p.tree.find(path.Dir(e.function.File), name)
	}
	if !found {
		p.faults = append(p.faults, e.fault("include", api.NotFound, "there is no %q beside %s or in the project's folders above it: correct include", given, e.function.File))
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
	texts, size := map[string]string{}, 0
	files, err := p.tree.list(path.Join(base, name), func(string) bool { return true })
	if err != nil {
		p.faults.add(path.Join(base, name), err)
		return texts
	}
	for _, file := range files {
		text, err := p.tree.read(file)
		if err != nil {
			if _, undecoded := errors.AsType[encodingError](err); undecoded && path.Ext(file) != ".py" { // only Python can name its encoding
				err = errors.New("it is not UTF-8")
			}
			p.faults.add(file, faultf(file, 0, api.Invalid, "%v; included files are text within the project", err))
		}
		if size += len(text); size > api.RequestBytesMax {
			p.faults.add(file, faultf(path.Join(base, name), 0, api.TooLarge, "it has more than %d KiB: include less, or make a package of it", api.RequestBytesMax>>10))
			break
		}
		texts[strings.TrimPrefix(file, base+"/")] = text
	}
	return texts
}

// pathOf is the path in the project of one of Files, or else other.
func (f *Function) pathOf(file, other string) string {
	if base, found := f.bases[file]; found {
		return path.Join(base, file)
	}
	return other
}

// hasPackages says whether Belfry resolves dependencies of the code by itself.
func (f *Function) hasPackages() bool {
	block, _ := script.Parse(f.Code) // it was read before
	return block.Belfry && len(block.Dependencies) > 0
}

// StaleLock says that Belfry has made the lock for dependencies which the code no longer names. One of another tool may be meant.
func (f *Function) StaleLock() bool {
	block, _ := script.Parse(f.Code) // it was read before
	made, _ := lock.Parse(f.Lock)    // Belfry says what is wrong with it
	return block.Belfry && len(block.Dependencies) == 0 && len(made.From) > 0
}
