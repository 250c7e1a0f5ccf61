package project

import (
	"context"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// IgnoredByGit lists the functions and included files that git ignores, also through a link. Such files often hold secrets.
// It is empty without git, and outside of a repository.
func (p *Project) IgnoredByGit(ctx context.Context) (files []string) {
	targets := p.uploads()
	tops := map[string]bool{} // they keep git out of virtual environments
	for file, target := range targets {
		tops[strings.Split(file, "/")[0]] = true
		tops[strings.Split(target, "/")[0]] = true
	}

	// core.fsmonitor would start a program that the repository names.
	args := []string{"-c", "core.fsmonitor=", "--literal-pathspecs", "ls-files", "-z", "--others", "--ignored", "--exclude-standard", "--"}
	git := exec.CommandContext(ctx, "git", slices.AppendSeq(args, maps.Keys(tops))...)
	git.Dir = p.dir
	listed, err := git.Output()
	if err != nil {
		return nil
	}

	ignored := map[string]bool{}
	for file := range strings.SplitSeq(string(listed), "\x00") {
		ignored[file] = true
	}
	for file, target := range targets {
		if ignored[file] || ignored[target] {
			files = append(files, file)
		}
	}
	slices.Sort(files)
	return files
}

// uploads maps the path of each function and included file to that path with its links resolved.
func (p *Project) uploads() map[string]string {
	targets := map[string]string{}
	for _, f := range p.Functions() {
		targets[f.File] = f.File
		for name := range f.Files {
			file := f.pathOf(name, name)
			targets[file] = file
		}
	}

	dir, _ := filepath.EvalSymlinks(p.dir) // it was opened before
	for file := range targets {
		target, err := filepath.EvalSymlinks(filepath.Join(dir, file))
		if err == nil {
			target, err = filepath.Rel(dir, target)
		}
		if err == nil {
			targets[file] = filepath.ToSlash(target)
		}
	}
	return targets
}
