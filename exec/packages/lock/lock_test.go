package lock_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/exec/packages/lock"
)

var hash = " --hash=sha256:" + strings.Repeat("0a", 32)

func TestRequirementsAreNamesExtrasVersionsAndMarkers(t *testing.T) {
	for _, good := range []string{
		"requests", "Ruamel.YAML>=0.18", "a[b,c] >= 1, <2", " a (==1.*) ", "a~=1.4.2", "a==1!2.0rc1+local", "a[]",
		`a; python_version < "3.11" and (sys_platform != 'win32' or "arm" not in platform_machine)`,
	} {
		if err := lock.CheckRequirements([]string{good}); err != nil {
			t.Errorf("%q is refused: %v", good, err)
		}
	}
	for _, bad := range []string{
		"", "-e .", "-e a", "--no-binary :all:", "-r other.txt", "a\n--no-binary :all:", "a\r-e .", "a --config-settings x=y", "a\\", "a # b",
		"a @ https://ada:hunter2@127.0.0.1/a.whl", "a@file:///a", "git+https://ada:hunter2@127.0.0.1/a", "./a", "/a", ".", "a.tar.gz", "a-1-py3-none-any.whl",
		"a; os_name == '${HOME}'", "a; os_name == 'x --no-binary a'", "a; os_name == 'x'\n-e .", "a>=", "a b",
	} {
		err := lock.CheckRequirements([]string{bad})
		if err == nil || strings.ContainsAny(err.Error(), "\r\n") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v, want one line without the password", bad, err)
		}
	}
}

func TestALockHasOnlyPinsWithHashes(t *testing.T) {
	for text, want := range map[string]string{
		"a==1":                                "line 1 of the lock has no hash",
		"a>=1" + hash:                         "not a name with an exact version",
		"a==1.*" + hash:                       "not a name with an exact version",
		"a==1" + hash + "\n\n-e .":            `line 3 of the lock has "-e ."`,
		"--index-url http://127.0.0.1/simple": "not a name",
		"a @ file:///a" + hash:                "not a name",
		"a==1" + hash + " \\\n --no-binary a": "more than hashes",
		"a==1" + hash + "\r-e .":              "more than hashes",
		"a==1 \\":                             "has no hash",
	} {
		if _, err := lock.Parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", text, err, want)
		}
	}
}

func parse(t testing.TB, text string) lock.Lock {
	t.Helper()
	l, err := lock.Parse(text)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func TestALockIsReadAsEditorsSaveIt(t *testing.T) {
	l := parse(t, "# by another tool\nA_b[x]==1 ; os_name == 'posix' \\\n"+hash+" \\\n"+hash+"\n    # via c\nc==2"+hash+" # why")
	l.Python, l.From = "3.11", []string{"c", "a-b >= 1"}
	if got, want := l.Versions(), "a-b==1 ; os_name == 'posix'\nc==2\n"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if again := parse(t, "\ufeff"+strings.ReplaceAll(l.String(), "\n", "\r\n")); again.String() != l.String() {
		t.Errorf("got\n%s\nwant\n%s", again, l)
	}
	if !l.Serves("3.11.0") || !l.Serves("3.14.0") || l.Serves("3.9.18") {
		t.Error("the lock must serve Python 3.11 and later")
	}
}

func TestALockFitsTheDependenciesThatItWasMadeFor(t *testing.T) {
	foreign := parse(t, "a==1.5"+hash+"\nb==2.0rc1"+hash)
	own := foreign
	own.Python, own.From = "3.9", []string{"a>=1", "b"}
	own = parse(t, own.String())
	for _, c := range []struct {
		dependencies string
		foreign, own bool
	}{
		{"b|A >= 1", true, true},
		{"", true, true},
		{"a>=1|b|c", false, false},
		{"a>=1.10|b", false, false},
		{"a[extra]>=1|b", true, false},
		{"a>=1", true, false},
		{"a==1.*,!=1.4,~=1.2,<2|b>=2.0rc1|c; os_name == 'nt'", true, false},
		{"a~=1.4.0", false, false},
	} {
		all := strings.FieldsFunc(c.dependencies, func(r rune) bool { return r == '|' })
		if f, o := foreign.Fits(all), own.Fits(all); (f == nil) != c.foreign || (o == nil) != c.own {
			t.Errorf("%s: got %v for another tool's lock, and %v for Belfry's", c.dependencies, f, o)
		}
	}
}

func TestLowestPython(t *testing.T) {
	for requires, want := range map[string]string{">=3.8": "3.9", ">=3.11.4": "3.11", "==3.12.*": "3.12", "~=3.13": "3.13", "": "3.13"} {
		if got := lock.LowestPython(requires, []string{"3.14.0", "3.13.1"}); got != want {
			t.Errorf("%s: got %q, want %q", requires, got, want)
		}
	}
}

func BenchmarkParse(b *testing.B) {
	for _, packages := range []int{20, 200} {
		text := strings.Repeat("a==1"+strings.Repeat(" \\\n   "+hash, 20)+"\n", packages)
		b.Run(fmt.Sprint(packages), func(b *testing.B) {
			for b.Loop() {
				parse(b, text)
			}
		})
	}
}
