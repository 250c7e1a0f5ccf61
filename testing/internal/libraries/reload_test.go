package libraries_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/wait"
)

func TestAReloadShowsAnEditedDjangoTemplate(t *testing.T) {
	begin(t)
	templates := t.TempDir()
	edit := func(text string) { must(t, os.WriteFile(filepath.Join(templates, "mail.txt"), []byte(text), 0o644)) }
	edit("first text")

	u := newUser(t)
	u.startNode("--read", templates)
	u.save("mail.py", fmt.Sprintf(`
from django.template import Context, Engine

engine = Engine(dirs=[%q])

def execute(current_user, **kwargs):
    return engine.get_template("mail.txt").render(Context())
`, templates))
	u.types("belfry function create --name mail --file mail.py")

	render := func() string { return u.types("belfry function run mail --wait") }
	expect := func(want string) {
		t.Helper()
		got := render()
		if !strings.Contains(got, want) {
			t.Fatalf("the run gives %q, want %q", got, want)
		}
	}
	expect("first text")

	edit("second text")
	expect("first text") // from Django's cache
	u.types("belfry cluster reload")
	expect("second text")

	edit("third text")
	must(t, syscall.Kill(u.node.Pid(), syscall.SIGHUP))
	wait.Until(t, "a run shows the third text", func() bool { return strings.Contains(render(), "third text") })
}
