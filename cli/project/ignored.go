package project

import (
	"cmp"
	"context"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// upload is a file whose text goes to Belfry.
type upload struct {
	file    string // its path in the project
	target  string // its absolute path, without links
	isNamed bool   // the user has asked for this very file
	include string // how include would name it; "" for the code of a function
}

// refuseIgnored returns Faults for the files that git ignores, unless the user has asked for them. Such files often have
// passwords, and the log keeps each version of a function. given is the file that the command names, or "".
func (p *Project) refuseIgnored(ctx context.Context, functions []Function, given string) error {
	dir := withoutLinks(p.dir)
	byRepository := map[repository][]upload{}
	for _, u := range p.uploads(functions, given) {
		u.target = withoutLinks(filepath.Join(dir, u.file))
		r := repositoryOf(u.target)
		byRepository[r] = append(byRepository[r], u)
	}
	delete(byRepository, "")

	var faults Faults
	ignored := map[string]upload{}
	for r, uploads := range byRepository {
		found, err := r.ignoredOf(ctx, uploads, filepath.Join(dir, manifest))
		if err != nil {
			faults = append(faults, r.withoutGit(uploads, err)...)
		}
		maps.Copy(ignored, found)
	}

	wanted := p.whollyIgnored(ignored)
	for _, u := range ignored {
		if !u.isNamed && !wanted[u.file] {
			faults = append(faults, u.ignoredFault())
		}
	}
	return cmp.Or(ctx.Err(), faults.orNil())
}

// whollyIgnored returns the files of each included folder that has only ignored files, such as one of generated code.
// The user can have included it only for them.
func (p *Project) whollyIgnored(ignored map[string]upload) map[string]bool {
	wanted := map[string]bool{}
	for key, texts := range p.included {
		base, _, _ := strings.Cut(key, "\x00")

		found := map[string]bool{}
		for name := range texts {
			if u, isIgnored := ignored[path.Join(base, name)]; isIgnored {
				found[u.file] = true
			}
		}
		if len(found) == len(texts) {
			maps.Copy(wanted, found)
		}
	}
	return wanted
}

// uploads lists the code and the included files of functions, each once and in order.
func (p *Project) uploads(functions []Function, given string) []upload {
	named := map[string]bool{given: true}
	for key := range p.included {
		base, name, _ := strings.Cut(key, "\x00")
		named[path.Join(base, name)] = true
	}
	for _, e := range p.entries {
		if e.function != nil && e.doc.file == manifest {
			named[e.function.File] = true
		}
	}

	var all []upload
	for _, f := range functions {
		all = append(all, upload{file: f.File, isNamed: named[f.File]})
		for name := range f.Files {
			file := f.pathOf(name, name)
			all = append(all, upload{file: file, isNamed: named[file], include: name})
		}
	}

	slices.SortFunc(all, func(a, b upload) int { return cmp.Or(cmp.Compare(a.file, b.file), cmp.Compare(b.include, a.include)) })
	return slices.CompactFunc(all, func(a, b upload) bool { return a.file == b.file })
}

// ignoredOf asks git about the uploads that lie in the repository. It returns the ignored ones by their paths in the project.
func (r repository) ignoredOf(ctx context.Context, uploads []upload, manifestPath string) (map[string]upload, error) {
	var files []string
	for _, u := range uploads {
		files = append(files, u.target)
	}
	if repositoryOf(manifestPath) == r {
		files = append(files, manifestPath)
	}

	ignored, err := r.ignored(ctx, files)
	if err != nil {
		return nil, err
	}

	// A project in an ignored folder, such as build, is no part of the repository.
	if ignored[manifestPath] && !slices.ContainsFunc(files, func(file string) bool { return !ignored[file] }) {
		return nil, nil
	}

	found := map[string]upload{}
	for _, u := range uploads {
		if ignored[u.target] {
			found[u.file] = u
		}
	}
	return found, nil
}

// withoutGit refuses the untracked files that an included folder brings along. So a checkout passes in a container that
// has no git, or that runs as another user. The code of a function passes, since its block says that it is meant for Belfry.
func (r repository) withoutGit(uploads []upload, err error) Faults {
	tracked := r.tracked()
	for _, u := range uploads {
		if u.include != "" && !u.isNamed && !tracked[u.target] {
			return Faults{faultf(u.file, 0, api.Invalid, "git may ignore this file, and %v, or name each file in include", err)}
		}
	}
	return nil
}

func (u upload) ignoredFault() Fault {
	const problem = "git ignores this file, and Belfry would keep its text: add it to exclude in " + manifest
	if u.include == "" {
		return faultf(u.file, 0, api.Invalid, problem+", or track it with git add -f")
	}
	return faultf(u.file, 0, api.Invalid, problem+", or add %q to include if it has no secrets", u.include)
}

// withoutLinks returns the absolute path of a file that was read before.
func withoutLinks(file string) string {
	file, _ = filepath.Abs(file)
	target, _ := filepath.EvalSymlinks(file)
	return cmp.Or(target, file)
}
