package project

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/exec/packages/script"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// addition writes records that the files lack. A function's code stays as it is, so that an apply gives the same fields: one
// without a block gets a table in the manifest.
type addition struct {
	*exporter
	waiting map[string]bool // the ids of the records that are not written yet
	taken   map[string]bool // files of functions, in lower case: some disks ignore it
	tables  strings.Builder
}

func (x *exporter) add(added []*record) {
	a := &addition{exporter: x, waiting: map[string]bool{}, taken: map[string]bool{}}
	for _, f := range x.pairing.project.Functions() {
		a.taken[strings.ToLower(f.File)] = true
	}
	for _, r := range added {
		a.waiting[r.ID] = true
	}

	// Functions may include each other's files. So all are placed before an edit makes those differ from the records.
	placed := map[string]placement{}
	for _, r := range added {
		if r.entity == eventlog.EntityFunction {
			placed[r.ID] = a.reserve(r)
		}
	}

	for _, r := range added {
		if r.entity == eventlog.EntityFunction {
			a.function(r, placed[r.ID])
		} else if a.waiting[r.ID] {
			a.table(r, nil)
		}
	}
	if a.tables.Len() > 0 {
		text, _ := x.tree.read(manifest) // it was read before
		x.tree.edits[manifest] = strings.TrimRight(text, "\n") + "\n" + a.tables.String()
	}
}

// table writes a record for the manifest, with further keys.
func (a *addition) table(r *record, further api.Fields) {
	a.noteMasked(r, r.Masked)

	fields := a.asText(r)
	maps.DeleteFunc(fields, func(name string, _ jsontext.Value) bool { return isVersion(name) })
	maps.Copy(fields, further)
	fields["id"] = a.neededID(r)
	fmt.Fprintf(&a.tables, "\n[[%s]]\n", r.entity)
	for _, key := range slices.Concat(api.Settable(r.entity)[:1], ownKeys(r.entity, false), api.Settable(r.entity)[1:]) {
		if fields[key] != nil {
			a.tables.WriteString(keyLine(key, fields[key]) + "\n")
		}
	}
}

// neededID is the id of a trigger that shares its name, or else nil.
func (a *addition) neededID(r *record) jsontext.Value {
	if len(a.records.byName[named{r.entity, r.Name}]) < 2 {
		return nil
	}
	if other := a.pairing.byName[named{r.entity, r.Name}]; other != nil {
		a.set(other.entry, "id", api.JSON(other.id))
	}
	return api.JSON(r.ID)
}

// placement says where a function is written, and what it includes.
type placement struct {
	file    string
	files   map[string]string
	include jsontext.Value // the value of that key; nil if the function needs none
}

// reserve chooses the file of a function, and keeps other functions from taking it.
func (a *addition) reserve(r *record) placement {
	files := a.filesOf(r)
	code := withLF(cmp.Or(files[ownFile(r, files)], textOf(r.fields["code"])))
	file, names := a.place(r, code, files)
	a.tree.edits[file] = code
	a.taken[strings.ToLower(file)] = true

	if a.settings.include != nil { // an empty list overrides the default, too
		return placement{file, files, api.JSON(names)}
	}
	return placement{file, files, listOrNil(names)}
}

// ownFile is the path of a function among its files, if it lies within a package that it includes; else "".
func ownFile(r *record, files map[string]string) string {
	if r.Applied == nil {
		return ""
	}

	for name := r.Applied.File; name != ""; _, name, _ = strings.Cut(name, "/") {
		if block, _ := script.Parse(files[name]); block.Belfry {
			return name
		}
	}
	return ""
}

func (a *addition) function(r *record, at placement) {
	file := at.file
	a.tree.edits[file] = withLF(textOf(r.fields["code"]))
	a.noteDefaultPackages(r)
	if lock := textOf(r.fields["lock"]); lock != "" {
		a.tree.edits[strings.TrimSuffix(file, ".py")+".lock"] = lock
	}
	entries := a.entriesOf(file)
	if len(entries) == 0 {
		a.table(r, api.Fields{"file": api.JSON(file), "include": at.include})
		return
	}
	if !maps.Equal(entries[0].function.Files, at.files) {
		a.set(entries[0], "include", at.include)
	}
	a.agree(entries[0], r)
	// The function's name is the default of the others. The last comes first, so that a removal leaves the paths of the rest.
	for _, e := range slices.Backward(a.entriesOf(file)[1:]) {
		same := a.records.byName[named{e.entity, e.name}]
		n := slices.IndexFunc(same, func(r *record) bool { return a.waiting[r.ID] && (e.givenID == "" || e.givenID == r.ID) })
		if n < 0 {
			a.notef("%s declares %v, which does not exist in Belfry: export removes it from the file", file, e)
			a.set(e, "", nil)
			continue
		}
		delete(a.waiting, same[n].ID)
		a.agree(e, same[n])
		if id := a.neededID(same[n]); id != nil {
			a.set(e, "id", id)
		}
	}
}

// entriesOf reads a function's block. Export finds its faults later, unless its edits mend them.
func (a *addition) entriesOf(file string) []*entry {
	p := newProject(a.tree, a.settings)
	p.readSource(file)
	return p.entries
}

// agree edits the keys of an entry that would give other fields than the record has.
func (a *addition) agree(e *entry, r *record) {
	sent, written := essentials(a.pairing.resolve(e)), essentials(inFile(r))
	a.setKeys(e, r, slices.DeleteFunc(api.Settable(r.entity), func(field string) bool {
		asApplied := r.Applied != nil && sent[field] == r.Applied.Sent[field] && !r.changedByHand(field)
		if field == "running_user" && sent[field] == "" {
			return a.runsAsExporter(r)
		}
		return asApplied || sent[field] == written[field]
	}))
}

// place chooses the file of a function, and writes what it includes. A function whose files differ from those that are there gets a
// folder of its own.
func (a *addition) place(r *record, code string, files map[string]string) (file string, include []string) {
	byTop := map[string]map[string]string{}
	for name, text := range files {
		top, _, _ := strings.Cut(name, "/")
		if byTop[top] == nil {
			byTop[top] = map[string]string{}
		}
		byTop[top][name] = withLF(text)
	}
	stem := slug(r.Name, "function")
	if command.CheckFiles(&eventlog.FunctionSpec{Files: map[string]string{stem + ".py": ""}}) != nil { // json.py would break Python in the directory
		stem += "_function"
	}
	candidates := []string{stem + ".py"}
	if r.Applied != nil && writable(r.Applied.File) && path.Ext(r.Applied.File) == ".py" {
		candidates = []string{cmp.Or(ownFile(r, files), r.Applied.File)}
	}
	for n := 1; ; n++ {
		for _, file := range candidates {
			if a.fits(file, code, byTop) {
				return file, slices.Sorted(maps.Keys(byTop))
			}
		}
		if dir := fmt.Sprintf("%s_%d", stem, n); !a.tree.has(dir) {
			candidates = []string{dir + "/" + stem + ".py", dir + "/" + dir + ".py"}
		} else {
			candidates = nil
		}
	}
}

// fits says whether a function can be this file. If so, it writes the files that the function includes, by their top folders.
func (a *addition) fits(file, code string, byTop map[string]map[string]string) bool {
	old, unread := a.tree.read(file)
	if a.taken[strings.ToLower(file)] || a.tree.has(file) && (unread != nil || old != code) || a.tree.has(strings.TrimSuffix(file, ".py")+".lock") {
		return false
	}
	dir, writes := path.Dir(file), map[string]string{}
	for top, files := range byTop {
		p := newProject(a.tree, a.settings)
		base, found := p.locate(top, file)
		if found && maps.Equal(p.gather(base, top), files) {
			continue
		}
		if found && (base == dir || dir == ".") { // at the top, it would hide the source root from other functions
			return false
		} else if found {
			base = dir
		}
		for name, text := range files {
			writes[path.Join(base, name)] = text
		}
	}
	if text, clashes := writes[file]; clashes && text != code {
		return false
	}
	maps.Copy(a.tree.edits, writes)
	return true
}
