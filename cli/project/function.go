package project

import (
	"bytes"
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/packages/script"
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

	bases  map[string]string // the folder in which each of Files was found
	uvPins []lock.Pin        // see uvLockEnding
	uvErr  error             // why uv's lock has no usable pins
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

// ReadFunction reads one function with its defaults and what it includes, and ignores the other files of its project. A file outside of
// a project includes from its own folder. found is false for a file that is no function of a project.
func ReadFunction(file string, decode Decode) (_ Function, found bool, _ error) {
	_, f, err := openFunction(file, decode)
	return f, f.File != "", err
}

// openFunction is ReadFunction, and also returns the part of the project that it has read. The Function is zero if none is found.
func openFunction(file string, decode Decode) (*Project, Function, error) {
	file, err := filepath.Abs(file)
	if err != nil {
		return nil, Function{}, err
	}
	dir := dirOf(file)
	t, err := openTree(dir, decode)
	if err != nil {
		return nil, Function{}, err
	}
	defer t.close()
	file = filepath.ToSlash(strings.TrimLeft(file[len(dir):], string(filepath.Separator)))
	p := newProject(t, new(settings))
	isIt := func(f Function) bool { return f.File == file }
	if t.has(manifest) {
		p.readManifest()
	}
	ofSettings := slices.Clone(p.faults)

	p.readTables()
	if !slices.ContainsFunc(p.Functions(), isIt) {
		p = newProject(t, p.settings)
		p.readSource(file)
	}
	if n := slices.IndexFunc(p.Functions(), isIt); n >= 0 {
		return p, p.Functions()[n], slices.Concat(ofSettings, p.faults, p.unlocked).orNil()
	}
	return p, Function{}, p.faults.orNil()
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
			p.faults.add(file, faultf(file, doc.line(key), api.Invalid, "%q has no meaning here: move it below [%s], or write [[%s.trigger]] for a schedule", key, blockTable, blockTable))
		}
	}
	f := p.readFunction(doc, blockTable, table, file, code)
	for _, entity := range []eventlog.Entity{eventlog.EntityTrigger, eventlog.EntityRule} {
		p.eachTable(doc, join(blockTable, string(entity)), table[string(entity)], func(path string, table map[string]any) {
			e := p.readEntry(entity, doc, path, table, f.name)
			if table["name"] == nil {
				e.was = cmp.Or(e.was, f.was)
			}
			if table["function"] == nil && table["automation"] == nil && table["signal"] == nil {
				e.fields["function"] = api.JSON(f.name)
			}
		})
	}
}

// readNamedFunction reads a function of the manifest.
func (p *Project) readNamedFunction(doc *document, at string, table map[string]any) {
	given, _ := table["file"].(string)
	file := cleanPath(given)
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
	p.settings.inherit(e)

	f := &Function{Name: e.name, Pool: textOf(e.fields["pool"]), File: file, LockFile: stem + ".lock", Code: code, Files: map[string]string{}, bases: map[string]string{}}
	e.function, f.Fields, e.fields["code"] = f, e.fields, api.JSON(code)

	p.readIncluded(e, table)
	p.readLock(e)
	return e
}

// pathOf is the path in the project of one of Files, or else other.
func (f *Function) pathOf(file, other string) string {
	if base, found := f.bases[file]; found {
		return path.Join(base, file)
	}
	return other
}
