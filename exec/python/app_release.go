package python

import (
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// releases finds the code of an application. Deploy tools put each release in a directory, and point a link at it.
type releases struct {
	dir    string // AppConfig.Dir
	python string // may lead through links, like dir

	followed []link // the links in dir, the deepest first
	bypassed []link // if dir has none: links that led to it at the start, or when the shell entered it
}

// link is a symbolic link, with the real path to which it led when it was read.
type link struct{ path, target string }

// release has the real paths of one import, so that a moved link changes nothing for its processes.
type release struct {
	dir    string // "" for that of this process
	python string
	moves  []link // from a followed link, and from its first target, to its target for this release
}

func newReleases(dir, pwd, python string) *releases {
	r := &releases{dir: dir, python: python}
	if !filepath.IsAbs(dir) {
		return r
	}

	r.followed = linksAmong(slices.Collect(upwards(dir)))
	if len(r.followed) == 0 {
		r.bypassed = append(linksTo(dir, python), linksThatLeft(dir, pwd)...)
	}
	return r
}

// current returns the release that a reload imports.
func (r *releases) current() (release, error) {
	if err := r.checkBypassed(); err != nil {
		return release{}, err
	}
	return r.resolve()
}

// hasLeft says that a link has moved away from a release.
func (r *releases) hasLeft(rel release) bool {
	now, err := r.current()
	return err != nil || now.dir != rel.dir
}

// resolve returns the release to which the followed links lead now.
func (r *releases) resolve() (rel release, err error) {
	if r.dir != "" {
		rel.dir, err = filepath.EvalSymlinks(r.dir)
		if err != nil {
			return rel, fmt.Errorf("cannot find the directory of the application (%w): restore it, or restart Belfry in the new one", err)
		}
	}

	for _, first := range r.followed {
		target := realPath(first.path)
		rel.moves = append(rel.moves, link{first.path, target}, link{first.target, target})
	}

	// The Python of a virtual environment is itself a link, which leads out of that environment.
	bin, name := filepath.Split(rel.locate(r.python))
	rel.python = filepath.Join(realPath(bin), name)
	return rel, nil
}

// checkBypassed fails if a link has left the directory. systemd enters WorkingDirectory= without setting PWD, so Belfry
// cannot know whether the operator has named the link or its target.
func (r *releases) checkBypassed() error {
	for _, first := range r.bypassed {
		target, err := filepath.EvalSymlinks(first.path)
		if err != nil || target == first.target {
			continue
		}

		dir := first.path + strings.TrimPrefix(r.dir, first.target)
		return fmt.Errorf("the link %s has moved, but Belfry knows its directory only as %s: restart it after cd %s, under systemd with Environment=PWD=%[3]s",
			first.path, r.dir, dir)
	}
	return nil
}

// locate moves a path into this release, if it is below a followed link or in the first release. An activated virtual
// environment and the default of --python name the first release by its real path.
func (rel release) locate(path string) string {
	for _, move := range rel.moves {
		if isAtOrBelow(path, move.path) {
			return move.target + strings.TrimPrefix(path, move.path)
		}
	}
	return path
}

// environment returns the entries with search paths that lead into this release.
func (rel release) environment(entries []string) (located []string) {
	for _, entry := range entries {
		name, value, _ := strings.Cut(entry, "=")
		if name == "PATH" || name == "PYTHONPATH" || name == "VIRTUAL_ENV" {
			paths := filepath.SplitList(value)
			for n, path := range paths {
				paths[n] = rel.locate(path)
			}
			entry = name + "=" + strings.Join(paths, ":")
		}
		located = append(located, entry)
	}

	if filepath.IsAbs(rel.dir) {
		located = append(located, "PWD="+rel.dir)
	}
	return located
}

// exists is false once a deploy has deleted the release.
func (rel release) exists() bool {
	_, dirErr := os.Stat(rel.dir)
	_, pythonErr := os.Stat(rel.python)
	return dirErr == nil && pythonErr == nil
}

// linksTo finds links to dir or to one of its parents. It searches those parents, and the path of python.
func linksTo(dir, python string) []link {
	paths := slices.Collect(upwards(python))
	for path := range upwards(dir) {
		parent := filepath.Dir(path)
		entries, _ := os.ReadDir(parent) // it may be private
		for _, entry := range entries {
			if entry.Type() == os.ModeSymlink {
				paths = append(paths, filepath.Join(parent, entry.Name()))
			}
		}
	}

	return slices.DeleteFunc(linksAmong(paths), func(l link) bool { return !isAtOrBelow(dir, l.target) })
}

// linksThatLeft finds the links in pwd that have moved from dir to a release beside it, since the shell's cd. Any other pwd
// says nothing about dir, because a supervisor may pass on its own.
func linksThatLeft(dir, pwd string) (links []link) {
	if !filepath.IsAbs(pwd) {
		return nil
	}

	for _, l := range linksAmong(slices.Collect(upwards(pwd))) {
		former, fits := strings.CutSuffix(dir, strings.TrimPrefix(filepath.Clean(pwd), l.path))
		if fits && differInOneName(former, l.target) {
			links = append(links, link{l.path, former})
		}
	}
	return links
}

// differInOneName is true for releases/1 and releases/2, and for blue/app and green/app.
func differInOneName(a, b string) bool {
	for a != b && filepath.Base(a) == filepath.Base(b) {
		a = filepath.Dir(a)
		b = filepath.Dir(b)
	}
	return a != b && filepath.Dir(a) == filepath.Dir(b)
}

func linksAmong(paths []string) (links []link) {
	for _, path := range paths {
		if _, err := os.Readlink(path); err == nil {
			links = append(links, link{path, realPath(path)})
		}
	}
	return links
}

// upwards yields a path and its parents, without the root.
func upwards(path string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for p := filepath.Clean(path); p != filepath.Dir(p); p = filepath.Dir(p) {
			if !yield(p) {
				return
			}
		}
	}
}

// realPath leaves a missing path as it is, so that its use reports the error.
func realPath(path string) string {
	resolved, err := filepath.EvalSymlinks(path)
	if err != nil {
		return path
	}
	return resolved
}

func isAtOrBelow(path, dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }
