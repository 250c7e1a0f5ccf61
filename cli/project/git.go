package project

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// repository is the top folder of a work tree of git. A submodule and a linked worktree are repositories of their own.
type repository string

// repositoryOf returns the nearest repository above a file, or "". The path is absolute, and has no links.
func repositoryOf(file string) repository {
	dir := filepath.Dir(file)
	if dir == file {
		return ""
	}

	if _, err := os.Stat(filepath.Join(repository(dir).gitDir(), "HEAD")); err == nil {
		return repository(dir)
	}
	return repositoryOf(dir)
}

// gitDir is the folder with git's own files. In a submodule and in a linked worktree, .git is a file that names it.
func (r repository) gitDir() string {
	mark := filepath.Join(string(r), ".git")
	content, _ := os.ReadFile(mark) // it fails for a folder

	named, isLink := strings.CutPrefix(strings.TrimSpace(string(content)), "gitdir: ")
	switch {
	case !isLink:
		return mark
	case filepath.IsAbs(named):
		return named
	}
	return filepath.Join(string(r), named)
}

// ignored returns those of the files that git ignores. Git does not ignore a file that it tracks. The files need not exist.
func (r repository) ignored(ctx context.Context, files []string) (map[string]bool, error) {
	asked := map[string]string{}
	var input strings.Builder
	for _, file := range files {
		below, _ := filepath.Rel(string(r), file) // both are absolute
		name := "./" + filepath.ToSlash(below)    // a colon at the start would have a meaning
		asked[name] = file
		input.WriteString(name + "\x00")
	}

	// core.fsmonitor would start a program that the repository names.
	git := exec.CommandContext(ctx, "git", "-c", "core.fsmonitor=", "check-ignore", "-z", "--stdin")
	git.Dir = string(r)
	git.Env = slices.DeleteFunc(git.Environ(), misleadsGit)
	git.Stdin = strings.NewReader(input.String())

	listed, err := git.Output()
	exit, hasRun := errors.AsType[*exec.ExitError](err)
	switch {
	case hasRun && exit.ExitCode() == 1: // it ignores none of them
		return map[string]bool{}, nil
	case hasRun:
		reason, _, _ := strings.Cut(strings.TrimSpace(string(exit.Stderr)), "\n")
		return nil, fmt.Errorf("git fails (%s): make git status work in %s", cmp.Or(reason, exit.Error()), r)
	case err != nil:
		return nil, fmt.Errorf("git does not start (%w): install git", err)
	}

	ignored := map[string]bool{}
	for name := range strings.SplitSeq(strings.TrimSuffix(string(listed), "\x00"), "\x00") {
		ignored[asked[name]] = true
	}
	return ignored, nil
}

// misleadsGit reports whether a variable points to another repository, as in a hook, or is one that check-ignore refuses.
func misleadsGit(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	return slices.Contains([]string{"GIT_DIR", "GIT_WORK_TREE", "GIT_COMMON_DIR", "GIT_INDEX_FILE"}, name) ||
		strings.HasPrefix(name, "GIT_") && strings.HasSuffix(name, "_PATHSPECS")
}
