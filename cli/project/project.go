package project

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
)

// manifest is the file that makes a directory a project.
const manifest = "belfry.toml"

var projectName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{0,63}$`)

const nameAdvice = "use up to 64 letters, digits, dots, dashes and underscores"

// Project is what the files of a directory describe.
type Project struct {
	Name    string
	was     string // its former name, or ""
	entries []*entry
	app     app

	dir      string
	settings *settings
	unlocked Faults // why locks are missing or outdated. They stop an apply, but not belfry lock

	included map[string]map[string]string // the files of each included path

	// These serve only while it is read.
	tree   *tree
	faults Faults
}

// Open reads the project in a directory. It returns the mistakes in its files as Faults.
func Open(dir string, decode Decode) (*Project, error) { return OpenWithApp(dir, "", decode) }

// OpenWithApp is Open with an application in place of the manifest's, unless module is "". The manifest may then be missing.
func OpenWithApp(dir, module string, decode Decode) (*Project, error) {
	if module != "" && !appName.MatchString(module) {
		return nil, fmt.Errorf("%q is not a module: %s", module, appAdvice)
	}

	t, err := openTree(dir, decode)
	if err != nil {
		return nil, err
	}
	defer t.close()
	if !t.has(manifest) {
		inside, _ := filepath.Abs(filepath.Join(dir, manifest)) // else no project is found above
		if above := dirOf(inside); above != filepath.Dir(inside) {
			return nil, fmt.Errorf("%s is only a part of a project: name %s, which contains %s", dir, above, manifest)
		}
		if module != "" {
			return ofAppAlone(t, module), nil
		}
		return nil, fmt.Errorf(`%s has no %s: create it with the line project = "NAME", or let belfry export write it`, dir, manifest)
	}

	p, err := read(t)
	if err == nil && module != "" {
		p.app.module = module
	}
	return p, err
}

func newProject(t *tree, s *settings) *Project {
	return &Project{dir: t.root.Name(), settings: s, tree: t, included: map[string]map[string]string{}}
}

func read(t *tree) (*Project, error) {
	p := newProject(t, new(settings))
	p.readManifest()
	if p.settings.doc == nil { // without exclude and source_root, the other files would have false faults
		return p, p.faults.orNil()
	}

	p.readTables()
	sources, err := t.sources(p.settings.excludes)
	if err != nil {
		return nil, fmt.Errorf("the project cannot be read: %w", err)
	}
	named := map[string]bool{}
	for _, f := range p.Functions() {
		named[f.File] = true
	}
	for _, file := range sources {
		if !named[file] {
			p.readSource(file)
		}
	}
	p.checkNames()
	return p, p.faults.orNil()
}

// readManifest parses the manifest, and reads its settings.
func (p *Project) readManifest() {
	text, err := p.tree.read(manifest)
	var doc *document
	if err == nil {
		doc, err = parse(manifest, text, 1)
	}
	if err != nil {
		p.faults.add(manifest, err)
		return
	}
	p.readSettings(doc)
}

// readTables reads the name and the records of the manifest, if it was parsed.
func (p *Project) readTables() {
	doc := p.settings.doc
	if doc == nil {
		return
	}

	top := &entry{doc: doc}
	if p.Name, _ = doc.values["project"].(string); !projectName.MatchString(p.Name) {
		p.faults = append(p.faults, top.fault("project", api.Invalid, `the project needs a name: write project = "NAME" above all tables, and %s`, nameAdvice))
	}
	p.was = p.text(top, doc.values, "was")
	p.readApp(top)
	for _, key := range doc.keys("", doc.values) {
		entity := eventlog.Entity(key)
		switch {
		case slices.Contains([]string{"project", "was", appKey, taskTable, sourceRootKey, excludeKey, defaultsTable}, key):
		case !slices.Contains(api.Ownable(), entity):
			p.faults = append(p.faults, top.fault(key, api.Invalid, "a project has no %q: use app, source_root, exclude, [defaults], [[task]], [[trigger]], [[rule]], [[limit]], [[calendar]], [[automation]] or [[function]]", key))
		default:
			p.eachTable(doc, key, doc.values[key], func(path string, table map[string]any) {
				if entity == eventlog.EntityFunction {
					p.readNamedFunction(doc, path, table)
				} else {
					p.readEntry(entity, doc, path, table, "")
				}
			})
		}
	}
}

// eachTable reads a list of tables, which may be absent.
func (p *Project) eachTable(doc *document, path string, value any, read func(path string, table map[string]any)) {
	list, valid := value.([]any)
	for n, element := range list {
		table, is := element.(map[string]any)
		if valid = valid && is; is {
			read(join(path, strconv.Itoa(n)), table)
		}
	}
	if !valid && value != nil {
		p.faults = append(p.faults, faultf(doc.file, doc.line(path), api.Invalid, "%s is not a list of tables: write [[%s]] above each one", path, path))
	}
}

// Names lists those of the functions and the triggers.
func (p *Project) Names() (names []string) {
	for _, e := range p.entries {
		if e.entity == eventlog.EntityFunction || e.entity == eventlog.EntityTrigger {
			names = append(names, e.name)
		}
	}
	return names
}

// named tells records and entries apart.
type named struct {
	entity eventlog.Entity
	name   string
}

// checkNames makes sure that each name, former name and id stands for one entry.
func (p *Project) checkNames() {
	seen := map[named]*entry{}
	claim := func(e *entry, key, name, advice string) {
		other := seen[named{e.entity, name}]
		if other != nil && other != e && (key != "name" || e.givenID == "" || other.givenID == "") {
			at := other.fault("", "", "")
			p.faults = append(p.faults, e.fault(key, api.AlreadyExists, "the %s in %s has %q too: %s", e.entity, at.place(), name, advice))
		} else if name != "" {
			seen[named{e.entity, name}] = e
		}
	}
	for _, e := range p.entries {
		claim(e, "name", e.name, "give each a name of its own")
	}
	for _, e := range p.entries {
		claim(e, "was", e.was, "apply the new name first, remove the key was, and then use the old name again")
		claim(e, "id", e.givenID, "give each an id of its own")
	}
}
