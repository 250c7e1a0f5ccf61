package packages

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/wire"
)

// platform names this machine in a lock that serves no others.
const platform = runtime.GOOS + "/" + runtime.GOARCH

// withoutWindows limits a resolution to the systems on which executors run. uv has no flag for that.
const withoutWindows = `[tool.uv]
environments = ["sys_platform != 'win32' and os_name != 'nt'"]
`

// warningForm matches the warnings of uv that concern the author of a function.
var warningForm = regexp.MustCompile("(?m)^warning: (.*(?:does not have an extra named `.*`|is yanked))")

// undatedForm matches what uv prints if exclude-newer rules out a file for want of its upload time.
var undatedForm = regexp.MustCompile(`is missing an upload date|has no publish time`)

var errUndated = errors.New("the index has no upload times")

// Resolve returns a lock with the versions that uv pip install would choose on this machine. The lock also serves other systems
// and Pythons, as far as the index has their dependencies.
func (in *Installer) Resolve(ctx context.Context, r wire.Resolve) (string, error) {
	dir, err := in.scratch("resolve")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }() // else Sweep removes it

	args, err := writeRequirements(dir, r.Dependencies, r.Options)
	if err != nil {
		return "", err
	}
	s := resolution{installer: in, dir: dir, args: args}

	old := preferred(r)
	local, err := s.compile(ctx, old, nil, requirementsFile, "--refresh")
	undated := errors.Is(err, errUndated)
	if undated {
		s.args = slices.DeleteFunc(s.args, func(arg string) bool { return strings.HasPrefix(arg, "--exclude-newer=") })
		local, err = s.compile(ctx, old, nil, requirementsFile, "--refresh")
	}
	if err != nil {
		return "", err
	}

	made, lowest, err := s.widen(ctx, local, old, r.Python)
	if err != nil {
		return "", err
	}
	if err := in.completeHashes(ctx, dir, &made, lowest); err != nil {
		return "", err
	}

	made.From = r.Dependencies
	made.Options = r.Options
	made.Warnings = append(made.Warnings, in.index.warningsOn(lock.Values(r.Options, "index"))...)
	made.Require(r.RequiresPython)
	if r.RequiresPython != "" && lock.AllowsPython(r.RequiresPython, r.Python) && lowest != r.Python && made.Platform == "" {
		made.Warnings = append(made.Warnings, fmt.Sprintf("requires-python allows %s, but the dependencies do not resolve for it: the lock needs %s or later", r.Python, lowest))
	}
	if in.index.directory != "" && len(lock.Values(r.Options, "exclude-newer")) > 0 {
		made.Warnings = append(made.Warnings, "tool.uv.exclude-newer has no effect, as a directory of wheels has no upload times")
	}
	if undated {
		made.Warnings = append(made.Warnings, "tool.uv.exclude-newer has no effect, as "+errUndated.Error())
	}
	return made.String(), nil
}

// preferred returns the versions that should stay. None do after a change of the strategy, which they would defeat.
func preferred(r wire.Resolve) lock.Lock {
	old, _ := lock.Parse(r.Prefer) // the leader has checked it
	for _, key := range []string{"resolution", "prerelease", "fork-strategy"} {
		if old.Python != "" && !slices.Equal(lock.Values(old.Options, key), lock.Values(r.Options, key)) {
			return lock.Lock{}
		}
	}
	return old
}

// resolution is the work of one Resolve.
type resolution struct {
	installer *Installer
	dir       string
	args      []string // of writeRequirements
}

// widen returns the most portable lock that has the local versions, and the lowest Python that it serves. A universal
// resolution alone would not do: it takes versions without a wheel for this machine, and fails for the sake of other machines.
func (s resolution) widen(ctx context.Context, local, old lock.Lock, wanted string) (_ lock.Lock, lowest string, _ error) {
	posix, err := s.excludeWindows()
	if err != nil {
		return lock.Lock{}, "", err
	}

	own := lock.Release(s.installer.version)
	for _, python := range slices.Compact([]string{wanted, minorOf(own), own}) {
		for _, env := range [][]string{nil, posix} {
			wide, found := s.universal(ctx, local, old, python, env)
			if ctx.Err() != nil {
				return lock.Lock{}, "", context.Cause(ctx)
			}
			if !found {
				continue
			}

			wide.Python = minorOf(python)
			wide.Require(">=" + python)
			return wide, python, nil
		}
	}

	local.Python = minorOf(own)
	local.Platform = platform
	local.Require(">=" + own + ",==" + local.Python + ".*")
	local.Warnings = append(local.Warnings,
		fmt.Sprintf("the lock serves only Python %s on %s, as the dependencies of other machines cannot be resolved", local.Python, platform))
	return local, own, nil
}

// universal looks for a lock from a Python on that gives this machine the local versions. It prefers those only if it must,
// since later Pythons would get them, too, and may have no wheels of them.
func (s resolution) universal(ctx context.Context, local, old lock.Lock, python string, env []string) (_ lock.Lock, found bool) {
	for _, prefer := range []lock.Lock{old, withVersionsOf(local, old)} {
		wide, err := s.compile(ctx, prefer, env, requirementsFile, "--universal", "--python-version", python)
		if err != nil {
			break // preferences change only which solution uv finds
		}
		if hasVersions(wide, local) && s.selects(ctx, wide, local) {
			return wide, true
		}
	}
	return lock.Lock{}, false
}

// selects says that the markers of wide choose the local versions, where it has several versions of a package.
func (s resolution) selects(ctx context.Context, wide, local lock.Lock) bool {
	names := map[string]bool{}
	for _, p := range wide.Packages {
		names[p.Name] = true
	}
	if len(names) == len(wide.Packages) {
		return true
	}

	if err := os.WriteFile(filepath.Join(s.dir, "wide.in"), []byte(wide.Versions()), 0o600); err != nil {
		return false
	}
	s.args = nil // an override would replace the pins
	selected, err := s.compile(ctx, lock.Lock{}, nil, "wide.in", "--no-deps")
	return err == nil && hasVersions(selected, local)
}

// excludeWindows returns the variables with which uv reads withoutWindows. An empty uv.toml takes the place of the machine's.
func (s resolution) excludeWindows() (env []string, _ error) {
	return []string{"UV_NO_CONFIG=0", "XDG_CONFIG_DIRS=" + s.dir}, errors.Join(
		os.WriteFile(filepath.Join(s.dir, "pyproject.toml"), []byte(withoutWindows), 0o600),
		os.Mkdir(filepath.Join(s.dir, "uv"), 0o700),
		os.WriteFile(filepath.Join(s.dir, "uv", "uv.toml"), nil, 0o600),
	)
}

// compile resolves once. Hashes may be missing in the result.
func (s resolution) compile(ctx context.Context, prefer lock.Lock, env []string, args ...string) (lock.Lock, error) {
	// uv prefers the versions in its output. With their hashes it would also keep those, and miss wheels that were added.
	output := filepath.Join(s.dir, "lock.txt")
	if err := os.WriteFile(output, []byte(prefer.Versions()), 0o600); err != nil {
		return lock.Lock{}, err
	}

	command := []string{"pip", "compile", "--output-file", output, "--generate-hashes", "--python", s.installer.python}
	printed, err := s.installer.fetch(ctx, s.dir, env, slices.Concat(command, s.args, args)...)
	if err != nil {
		return lock.Lock{}, err
	}

	text, err := os.ReadFile(output)
	if err != nil {
		return lock.Lock{}, err
	}
	made, err := lock.ParseDraft(string(text))
	if err != nil {
		return lock.Lock{}, fmt.Errorf("uv has written a lock that Belfry does not accept: %w", err)
	}

	for _, part := range warningForm.FindAllStringSubmatch(printed, -1) {
		made.Warnings = append(made.Warnings, s.installer.oneLine(part[1]))
	}
	return made, nil
}

// withVersionsOf returns old with the versions of local. Unchanged packages keep their versions for other machines.
func withVersionsOf(local, old lock.Lock) lock.Lock {
	pins := slices.Clone(old.Packages)
	for _, p := range local.Packages {
		if !hasVersion(old, p) {
			pins = slices.DeleteFunc(pins, func(other lock.Pin) bool { return other.Name == p.Name })
			pins = append(pins, p)
		}
	}
	return lock.Lock{Packages: pins}
}

func hasVersion(l lock.Lock, p lock.Pin) bool { return slices.ContainsFunc(l.Packages, p.SameVersion) }

func hasVersions(l, of lock.Lock) bool {
	return !slices.ContainsFunc(of.Packages, func(p lock.Pin) bool { return !hasVersion(l, p) })
}

// minorOf returns "3.11" for "3.11.7".
func minorOf(python string) string {
	parts := strings.Split(python, ".")
	return strings.Join(parts[:min(2, len(parts))], ".")
}
