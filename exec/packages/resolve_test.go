package packages_test

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/packages"
	"github.com/belfryhq/belfry/exec/packages/lock"
	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wheels"
)

func TestALockHasWhatUVWouldInstallHere(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	_, python := localPython(t)

	for name, c := range map[string]struct {
		tag, metadata  string // of version 2.0
		versions, want string
		onlyHere       bool
	}{
		"the newest is for another platform": {tag: "py3-none-win_amd64", want: "1.0"},
		"the newest is for a later glibc":    {tag: "py3-none-manylinux_2_99_x86_64", want: "1.0"},
		"the newest is for another Python":   {tag: "cp399-none-any", want: "1.0"},
		"only older Pythons would avoid it":  {tag: "py3-none-win_amd64", metadata: "Requires-Python: >=" + python, want: "1.0"},
		"a Windows dependency is missing":    {metadata: `Requires-Dist: gone; platform_system == "Windows"`, versions: ">1", want: "2.0"},
		"an older version would not need it": {metadata: `Requires-Dist: gone; os_name == "nt"`, want: "2.0"},
		"one for a later Python is missing":  {metadata: `Requires-Dist: gone; python_version >= "3.99"`, versions: ">1", want: "2.0", onlyHere: true},
		"it needs this very Python":          {metadata: "Requires-Python: >=" + python, versions: ">1", want: "2.0"},
	} {
		t.Run(name, func(t *testing.T) {
			index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "2.0", Tag: c.tag, Metadata: []string{c.metadata}})
			in := installer(t, packages.Config{Index: index.Dir})

			text := resolve(t, in, "", "greet"+c.versions)

			must(t, in.Build(t.Context(), text))
			found, _ := filepath.Glob(built(t, in, text) + "/lib/*/site-packages/greet-" + c.want + ".dist-info")
			l, _ := lock.Parse(text)
			if len(found) != 1 || l.Serves("3.99.0") == c.onlyHere {
				t.Errorf("want version %s (only here: %t) from\n%s", c.want, c.onlyHere, text)
			}
		})
	}
}

// An old version seldom has wheels for later Pythons.
func TestLaterPythonsGetTheirOwnNewestVersion(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "2.0", Metadata: []string{"Requires-Python: >=3.99"}})
	in := installer(t, packages.Config{Index: index.Dir})

	text := resolve(t, in, "", "greet")

	wantParts(t, text, "greet==1.0 ;", "greet==2.0 ; python_full_version >= '3.99'")
	if again := resolve(t, in, text, "greet"); again != text {
		t.Errorf("got\n%s\nwant the same lock again:\n%s", again, text)
	}
}

func TestALockHasStrongHashesForOtherPythons(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	for _, kind := range []string{"directory", "MD5", "no hashes"} {
		t.Run(kind, func(t *testing.T) {
			index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "1.0", Tag: "cp399-none-any"})
			index.MD5.Store(kind == "MD5")
			index.NoHashes.Store(kind == "no hashes")
			cfg := packages.Config{Index: index.Protect("secret"), Password: "secret"}
			if kind == "directory" {
				cfg = packages.Config{Index: index.Dir}
			}
			in := installer(t, cfg)

			text := resolve(t, in, "", "greet")

			must(t, in.Build(t.Context(), text))
			other, err := os.ReadFile(filepath.Join(index.Dir, "greet-1.0-cp399-none-any.whl"))
			must(t, err)
			wantParts(t, text, fmt.Sprintf("sha256:%x", sha256.Sum256(other)))
		})
	}
}

func TestOptionsChooseTheVersions(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "2.0"}, wheels.Wheel{Name: "greet", Version: "3.0rc1"},
		wheels.Wheel{Name: "app", Version: "1", Metadata: []string{"Requires-Dist: greet>=1"}})
	in := installer(t, packages.Config{Index: index.Dir})
	old := resolve(t, in, "", "app")

	for option, want := range map[string]string{
		"resolution=lowest":                   "app==1\ngreet==1.0\n",
		"prerelease=allow":                    "greet==3.0rc1",
		"constraint-dependencies=greet<2":     "greet==1.0",
		"override-dependencies=greet==1.0":    "greet==1.0",
		"exclude-dependencies=greet":          "app==1\n[]",
		"exclude-newer=2020-01-01":            "exclude-newer has no effect",
		"resolution=lowset":                   "invalid value 'lowset'",
		"override-dependencies=greet @ ./src": "installs no URLs",
		"no-binary=greet":                     "does not support tool.uv.no-binary",
	} {
		text, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"app"}, Options: []string{option}, Python: "3.9", Prefer: old})
		l, _ := lock.Parse(text)
		wantParts(t, fmt.Sprint(l.Versions(), l.Warnings, err), want)
	}

	wantParts(t, resolve(t, in, "", "app[fast]"), "# Warning: ", "extra named `fast`")
}

func TestExcludeNewerOnlyWarnsOnAnIndexWithoutUploadTimes(t *testing.T) {
	t.Parallel()
	in := installer(t, packages.Config{Index: wheels.New(t, greet).URL})

	text, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"greet"}, Options: []string{"exclude-newer=2020-01-01"}, Python: "3.9"})

	must(t, err)
	wantParts(t, text, "greet==1.0", "# Warning: tool.uv.exclude-newer has no effect")
}

func TestATrialFindsWhatALockLeavesOut(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "app", Version: "1", Metadata: []string{"Provides-Extra: fast", `Requires-Dist: gone; extra == "fast"`}})
	in := installer(t, packages.Config{Index: index.Dir})
	text := resolve(t, in, "", "app", "greet")

	for dependency, satisfied := range map[string]bool{
		"app": true, "gone; os_name == 'nt'": true, "app[fast]": false, "greet>1; os_name == 'posix'": false, "greet>=2rc1": false,
	} {
		err := in.Try(t.Context(), wire.Try{Lock: text, Dependencies: []string{dependency}})
		t.Log(err)
		if (err == nil) != satisfied {
			t.Errorf("%s: got %v, want satisfied: %t", dependency, err, satisfied)
		}
	}
}

func TestALockForOtherMachinesIsUnfit(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "2", Tag: "py3-none-win_amd64"},
		wheels.Wheel{Name: "greet", Version: "3", Tag: "cp38-cp38-any"})
	in := installer(t, packages.Config{Index: index.URL})
	good := resolve(t, in, "", "greet")
	hash := " --hash=sha256:" + strings.Repeat("0", 64)

	for _, text := range []string{
		"greet==1.0" + hash, "greet==2" + hash, "greet==3" + hash,
		strings.Replace(good, "\ngreet", "\n# Only on plan9/arm\ngreet", 1), strings.Replace(good, "\ngreet", "\n# Only for Python <3\ngreet", 1),
	} {
		if err := in.Build(t.Context(), text); !wire.IsUnfit(fmt.Sprint(err)) {
			t.Errorf("got %v, want an error that calls this lock unfit:\n%s", err, text)
		}
	}

	index.Down.Store(true)
	if err := in.Build(t.Context(), "other==1"+hash); err == nil || wire.IsUnfit(err.Error()) {
		t.Errorf("got %v, want an error of the index", err)
	}
}

// olderUV returns a program that runs a shell script in place of uv when the arguments have --format.
func olderUV(t *testing.T, script string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "uv")
	must(t, os.WriteFile(path, []byte("#!/bin/sh\ncase \"$*\" in *--format*) "+script+";; *) exec uv \"$@\";; esac\n"), 0o700))
	return path
}

// It is not parallel, as the fork of another test could keep a new script open for writing.
func TestOlderReleasesOfUVResolve(t *testing.T) {
	setting.Long(t)
	index := wheels.New(t, greet, wheels.Wheel{Name: "greet", Version: "1.0", Tag: "cp399-none-any"})
	withoutPylock := olderUV(t, `echo "error: unexpected argument '--format' found" >&2; exit 2`)
	withoutHashes := olderUV(t, `uv "$@" && sed -i.old 's/hashes = {[^}]*}/hashes = {}/g' pylock.toml`)

	text := resolve(t, installer(t, packages.Config{Index: index.Dir, UV: withoutHashes}), "", "greet")
	if strings.Count(text, "sha256:") != 2 {
		t.Errorf("want the hashes of both wheels in\n%s", text)
	}

	in := installer(t, packages.Config{Index: index.Dir, UV: withoutPylock})
	must(t, in.Build(t.Context(), resolve(t, in, "", "greet")))

	index.MD5.Store(true)
	in = installer(t, packages.Config{Index: index.URL, UV: withoutPylock})
	_, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"greet"}, Python: "3.9"})
	wantParts(t, fmt.Sprint(err), "upgrade uv")
}

func TestALockWarnsOfPythonsThatItLeavesOut(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	index := wheels.New(t, wheels.Wheel{Name: "greet", Version: "1", Metadata: []string{"Requires-Python: >=3.9"}})
	in := installer(t, packages.Config{Index: index.Dir})

	text, err := in.Resolve(t.Context(), wire.Resolve{Dependencies: []string{"greet"}, Python: "3.8", RequiresPython: ">=3.8"})

	must(t, err)
	wantParts(t, text, "# Warning: requires-python allows 3.8")
}
