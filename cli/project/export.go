package project

import (
	"cmp"
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
)

// ExportOptions say what an export writes.
type ExportOptions struct {
	User      string // who exports. Records that run as this user need no running_user
	Project   string // the name of a new project, which leaves out the records of others; "" takes all
	All       bool   // it also adds the records without a project to one that exists
	Overwrite bool   // changes by hand win over those of the files
}

// Exported is what an export has done.
type Exported struct {
	Project string   `json:"project"`
	Files   []string `json:"files"` // those that it has written
	Notes   []string `json:"notes,omitzero"`
}

// exporter edits a tree.
type exporter struct {
	tree     *tree
	settings *settings
	records  *records
	pairing  *pairing
	user     string
	notes    []string
	faults   Faults
	masked   []string // the fields with secrets that it would have to write
}

// Export writes the changes that were made by hand into the project in a directory. If the directory has no project, it writes
// a new one. It writes nothing unless the result is a valid project.
func Export(ctx context.Context, belfry Belfry, dir string, decode Decode, options ExportOptions) (Exported, error) {
	rs, err := readRecords(ctx, belfry)
	if err != nil {
		return Exported{}, err
	}
	if options.Project != "" && !projectName.MatchString(options.Project) {
		return Exported{}, fmt.Errorf("%q cannot be the name of a project: %s", options.Project, nameAdvice)
	}
	for _, r := range rs.all {
		if err := r.complete(ctx, belfry); err != nil {
			return Exported{}, err
		}
	}
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return Exported{}, fmt.Errorf("%s cannot be made: %w: choose another directory", dir, reason(err))
	}
	t, err := openTree(dir, decode)
	if err != nil {
		return Exported{}, err
	}
	defer t.close()
	fresh := !t.has(manifest)
	if fresh {
		t.edits[manifest] = newManifest(cmp.Or(options.Project, nameFor(dir, rs)), rs)
	}
	p, err := read(t)
	switch {
	case err != nil:
		return Exported{}, err
	case fresh && len(p.entries) > 0:
		return Exported{}, fmt.Errorf("%s has functions, but no %s: create that file, or choose an empty directory", dir, manifest)
	case cmp.Or(options.Project, p.Name) != p.Name:
		return Exported{}, fmt.Errorf("%s has the project %s: leave --project out, or choose an empty directory", dir, p.Name)
	}
	x := &exporter{tree: t, settings: p.settings, records: rs, pairing: newPairing(p, rs), user: options.User}
	for _, pair := range x.pairing.pairs {
		if pair.record != nil && p.owns(pair.record) {
			x.takeEdits(pair, options.Overwrite)
		} else if pair.record != nil {
			x.notef("%v is in %s, but the record in Belfry does not belong to this project, so it is left out: see belfry apply DIR --dry-run", pair.entry, pair.file())
		} else {
			x.notef("%v of %s does not exist in Belfry: apply creates it, unless you remove it from the file", pair.entry, pair.file())
		}
	}
	x.takeApp(p, fresh, options.Overwrite)
	x.add(x.lacking(p, fresh, options))
	if rs.hasKeyed && (fresh || options.All) {
		x.notef("the schedules with a key are left out, since a project cannot own them: see belfry trigger list --key '*'")
	}
	if len(x.masked) > 0 {
		return Exported{}, fmt.Errorf("nothing was written, since a file would get *** in place of a secret in %s: give it to the function through env instead; if it is not confidential, make it a variable and write that field again",
			strings.Join(x.masked, ", "))
	}
	if err := x.faults.orNil(); err != nil {
		return Exported{}, err
	}
	if _, err := read(t); err != nil { // no Faults, since the lines are those of files that are not written
		return Exported{}, errors.New("nothing was written, since the edited files would have an error: " + err.Error())
	}
	files, err := t.save()
	return Exported{p.Name, files, x.notes}, err
}

func newManifest(project string, rs *records) string {
	text := keyLine("project", api.JSON(project)) + "\n"
	if module := appOf(project, rs); module != "" {
		text += keyLine(appKey, api.JSON(module)) + "\n"
	}
	return text
}

var notInName = regexp.MustCompile(`[^A-Za-z0-9_]+`)

// slug makes a name for a file or a project.
func slug(name, otherwise string) string {
	const bytesMax = 60
	name = strings.Trim(notInName.ReplaceAllString(name, "_"), "_")
	return cmp.Or(name[:min(len(name), bytesMax)], otherwise)
}

// nameFor names a new project: as the only one that Belfry has, or else after its directory.
func nameFor(dir string, rs *records) string {
	projects := map[string]bool{}
	for _, r := range rs.all {
		if r.Applied != nil {
			projects[r.Applied.Project] = true
		}
	}
	if names := slices.Collect(maps.Keys(projects)); len(names) == 1 && projectName.MatchString(names[0]) {
		return names[0]
	}
	dir, _ = filepath.Abs(dir) // else it is named as it was given
	if name := filepath.Base(dir); projectName.MatchString(name) {
		return name
	}
	return slug(filepath.Base(dir), "project")
}

// lacking returns the records that the export adds to the files.
func (x *exporter) lacking(p *Project, fresh bool, options ExportOptions) (added []*record) {
	free, foreign := 0, 0
	for _, r := range x.records.all {
		switch {
		case x.pairing.byID[r.ID] != nil, r.app() != "":
		case r.isTask(): // it is built in or was made by hand, and no file can define it
		case r.entity == eventlog.EntityLimit && r.isFirstSent(): // in a file, it would replace the rate in the task's code
		case r.pruned() && fresh:
			x.notef("%v is left out: it was pruned, and stays only while it is in use", r)
		case fresh && (options.Project == "" || r.Applied == nil || p.owns(r)), options.All && r.Applied == nil:
			if added = append(added, r); r.Applied != nil && !p.owns(r) {
				foreign++
			}
			x.notePause(r, fresh)
		case r.Applied == nil:
			free++
		case p.owns(r) && len(r.ChangedByHand) > 0:
			x.notef("%v was changed manually, but is missing from the files: it came from %s", r, r.Applied.File)
		}
	}
	if foreign > 0 {
		x.notef("the export includes records of other projects (%d), so this Belfry will refuse to apply it: --project leaves them out", foreign)
	}
	if free > 0 {
		x.notef("records without a project are left out (%d): --all adds them", free)
	}
	return added
}

// notePause says how the pause of a new entry differs from that of its record. A project that exists may serve other Belfrys, so it
// gets neither the pause nor the exporting user as running_user.
func (x *exporter) notePause(r *record, fresh bool) {
	if !fresh && x.runsAsExporter(r) {
		delete(r.fields, "running_user")
	}
	switch {
	case r.Paused != nil || r.PausedGroups != nil:
		x.notef("%v has pauses, which files cannot express: on another Belfry, pause it after the apply", r)
	case !fresh && isPaused(r.fields):
		x.notef(pausedByHandNote, r)
		delete(r.fields, "active")
	case r.PausedUntil != 0:
		x.notef("%v is paused until %v, and its file has active = false: another Belfry does not resume it", r, r.PausedUntil)
	}
}

// runsAsExporter says that an apply by the same user gives the record its running_user without a key, here and elsewhere.
func (x *exporter) runsAsExporter(r *record) bool {
	return r.CreatedBy == x.user && idOf(r.fields["running_user"]) == x.user
}

const changedTwice = "%s of %v was changed both here and manually: commit the file, then let the manual change win with --overwrite"

const pausedByHandNote = "%v was paused manually: write active = false if it should be paused everywhere"

// inFile returns the fields of a record as a file has them: without defaults, and with references by id.
func inFile(r *record) api.Fields {
	defaults := api.SettableOf(r.entity, api.JSON(command.Defaults(r.entity)))
	fields := maps.Clone(r.fields)
	maps.DeleteFunc(fields, func(name string, value jsontext.Value) bool { return string(value) == string(defaults[name]) })
	if r.needsAgain() {
		fields["again"] = r.fields["again"]
	}

	var steps []api.Fields
	if json.Unmarshal(fields["steps"], &steps) == nil {
		for _, step := range steps {
			maps.DeleteFunc(step, func(_ string, value jsontext.Value) bool { return string(value) == "{}" || string(value) == "false" })
			var wait api.Fields
			if json.Unmarshal(step["wait"], &wait) == nil && wait["for_expression"] != nil {
				step["wait"] = api.JSON(api.Fields{"for": wait["for_expression"]})
			}
		}
		fields["steps"] = api.JSON(steps)
	}
	if fields["running_user"] != nil {
		fields["running_user"] = api.JSON(idOf(fields["running_user"]))
	}
	return fields
}

// asText returns inFile as people write it.
func (x *exporter) asText(r *record) api.Fields {
	if r.entity == eventlog.EntityFunction {
		return x.settings.overrides(x.pairing.withNames(inFile(r)), x.pairing.withNames(r.fields))
	}

	fields := withData(x.pairing.withNames(inFile(r)), func(data jsontext.Value) jsontext.Value {
		if !fitsTOML(data) {
			return api.JSON(string(data))
		}
		return data
	})
	var steps []api.Fields
	if json.Unmarshal(fields["steps"], &steps) == nil {
		list := make([]jsontext.Value, len(steps))
		for n, step := range steps { // the name comes first
			name := step["name"]
			delete(step, "name")
			list[n] = slices.Concat([]byte(`{"name":`), name, []byte(","), api.JSON(step)[1:])
		}
		fields["steps"] = api.JSON(list)
	}
	return fields
}

// takeEdits writes the fields of a record that were changed by hand.
func (x *exporter) takeEdits(p *pair, overwrite bool) {
	r := p.record
	sent, written := essentials(p.wanted), essentials(inFile(r))
	var edited []string
	for _, field := range api.Settable(r.entity) {
		mayInherit := field == zoneKey && sent[field] == "" // export does not import Django's settings
		switch {
		case !r.changedByHand(field), sent[field] == written[field]:
		case field == "active" && isPaused(r.fields):
			x.notef(pausedByHandNote, r)
		case sent[field] != r.Applied.Sent[field] && !mayInherit && !overwrite:
			x.faults = append(x.faults, p.fault(field, api.Conflict, changedTwice, field, r))
		default:
			edited = append(edited, field)
		}
	}
	if len(edited) > 0 && r.needsAgain() && p.wanted["again"] == nil { // the edit may have added the key, or removed the delay
		edited = append(edited, "again")
	}

	if p.function != nil {
		x.takeVersion(p, edited)
	}
	x.noteMasked(r, edited)
	x.setKeys(p.entry, r, edited)
	if slices.Contains(edited, "name") { // other Belfrys still have the old one, and so may the references in the files
		if x.set(p.entry, "was", api.JSON(p.name)); p.was != "" {
			x.notef("%v had was = %q: apply the last commit to each Belfry that still has that name", p.entry, p.was)
		}
	}
}

func (x *exporter) noteMasked(r *record, written []string) {
	for _, field := range r.Masked {
		if slices.Contains(written, field) {
			x.masked = append(x.masked, fmt.Sprintf("the %s of %v", field, r))
		}
	}
}

// takeVersion writes a function's code and its lock, if they were edited.
func (x *exporter) takeVersion(p *pair, edited []string) {
	f, fields := p.function, p.record.fields
	if slices.Contains(edited, "code") {
		x.takeCode(p, withLF(textOf(fields["code"])))
	}
	if lock := textOf(fields["lock"]); slices.Contains(edited, "lock") && lock != f.Lock {
		if lock != "" || x.tree.has(f.LockFile) {
			x.tree.edits[f.LockFile] = lock
		}
		x.noteDefaultPackages(p.record)
	}
	if slices.Contains(edited, "files") { // other functions may include them, too
		x.notef("the files of %v were changed manually, and are left out: see belfry function get %s -o json", p.record, p.id)
	}
}

// noteDefaultPackages says that the files give packages to a function which has none in Belfry.
func (x *exporter) noteDefaultPackages(r *record) {
	if r.fields["lock"] == nil && x.settings.givesPackagesTo(textOf(r.fields["code"])) {
		x.notef("%v has no packages, and its file gets those of [defaults]: write dependencies = [] in its block to keep it without", r)
	}
}

func (x *exporter) takeCode(p *pair, code string) {
	f := p.function
	if p.doc.file == manifest {
		if _, _, _, block := split(code); block.Settings {
			x.notef("the code of %v is left out, since it has keys below [tool.belfry]: take them out in Belfry, and export again", p.record)
		} else {
			x.tree.edits[f.File] = code
		}
		return
	}
	current, _ := x.tree.read(f.File) // it was read before
	code, packages := withBlockOf(current, code)
	x.tree.edits[f.File] = code
	for _, key := range slices.Sorted(maps.Keys(packages)) {
		x.set(&entry{doc: p.doc}, key, packages[key])
	}
}

func (x *exporter) notef(format string, args ...any) {
	x.notes = append(x.notes, fmt.Sprintf(format, args...))
}

// filesOf returns the files of a function. Any editor can choose their names, so none may land in .git or replace the manifest.
func (x *exporter) filesOf(r *record) (files map[string]string) {
	_ = json.Unmarshal(r.fields["files"], &files) // absent if it has none
	for name := range files {
		if !writable(name) {
			x.faults = append(x.faults, faultf(name, 0, api.Invalid, "%v has this file, which a project cannot include: take it out of the function's files", r))
		}
	}
	return files
}

func writable(file string) bool {
	return filepath.IsLocal(file) && !strings.Contains(file, `\`) && path.Base(file) != manifest && !slices.ContainsFunc(strings.Split(file, "/"), leftOut)
}

func listOrNil(texts []string) jsontext.Value {
	if len(texts) == 0 {
		return nil
	}
	return api.JSON(texts)
}

// setKeys gives fields of an entry the values that a record has.
func (x *exporter) setKeys(e *entry, r *record, names []string) {
	if len(names) == 0 {
		return
	}
	fields := x.asText(r)
	for _, name := range names {
		if !isVersion(name) {
			x.set(e, name, fields[name])
		}
	}
	if slices.Contains(names, "time_zone") && r.entity == eventlog.EntityTrigger { // the file may have them as local times
		x.set(e, "starts_at", fields["starts_at"])
		x.set(e, "ends_at", fields["ends_at"])
	}
}

func (x *exporter) set(e *entry, key string, value jsontext.Value) {
	if err := x.tree.set(e.doc.file, e.path, key, value); err != nil {
		x.faults.add(e.doc.file, err)
	}
}
