package libraries_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/wait"
)

// The guide works as printed, for the application in testdata. The test changes only addresses and the data directory.
func TestTheCeleryGuide(t *testing.T) {
	begin(t)
	u := newUser(t)
	must(t, os.CopyFS(u.dir, os.DirFS("testdata/celery_guide")))

	migration := section(t, "celery.md", "Migrate from Celery")
	text := strings.NewReplacer("127.0.0.1:8420", u.node.HTTP, "/var/lib/belfry", u.node.Dir).Replace(migration)
	g := &guide{user: u, blocks: examples.Blocks(text)}

	// 1. Connect the application.
	u.types(g.next("pip install"))
	u.save("shop/celery.py", g.blocks[0].Text+u.types("cat shop/celery.py"))
	g.blocks = g.blocks[1:]
	u.env = append(u.env, strings.TrimPrefix(g.next("export"), "export "))

	// 2. Run it, and change it.
	dev := startInTerminal(u, g.next("belfry dev"))
	dev.sees("ready", "belfry://"+u.node.HTTP)
	send := g.next("delay(7)")
	u.types(send)
	dev.sees(`Thank you  {"order":7}`, `: "sent"`)

	u.types("belfry function run shop.tasks.send_receipt") // without its argument
	dev.sees("failed after", "TypeError")
	if runs := u.types("belfry run search 'raised unexpected' -o json"); strings.Contains(runs, "send_receipt") {
		t.Errorf("the output repeats the run's error: %s", runs)
	}

	u.save("shop/templates/receipt.txt", "On its way")
	dev.sees("applied")
	u.types(send)
	dev.sees("On its way")
	dev.stop()

	// 3. Go to production, and deploy again.
	startInTerminal(u, g.next("belfry up")).sees("ready nats=")
	executor := startExecutor(u, g.next("belfry exec"))
	deploy := g.next("belfry apply")
	u.types(deploy)
	u.types(send)
	executor.sees(`On its way" extra.order=7`)

	u.save("shop/templates/receipt.txt", "Delivered")
	u.types(deploy)
	must(t, executor.cmd.Process.Signal(syscall.SIGHUP))
	executor.sees("msg=reloaded")
	u.types(send)
	executor.sees("Delivered")

	if schedules := u.types("belfry trigger list"); !strings.Contains(schedules, "daily report") {
		t.Errorf("the beat entry has no schedule: %s", schedules)
	}
	if len(g.blocks) > 0 {
		t.Errorf("the test leaves out %d blocks of the guide", len(g.blocks))
	}

	// 4. The commands of the table work.
	const task = "0b1e7c52-5d0a-4c57-9a53-1c2f6f1f4e11"
	u.types(strings.Replace(send, "delay(7)", `apply_async([8], task_id="`+task+`")`, 1))
	executor.sees("extra.order=8")
	for _, command := range regexp.MustCompile("belfry (run|item) [^`]+").FindAllString(text, -1) {
		u.types(strings.NewReplacer("TASK_ID", task, "cancel-many", "cancel-many --yes").Replace(command))
	}
}

// terminal runs a node or an executor at the user's addresses.
type terminal struct {
	t    *testing.T
	cmd  *exec.Cmd
	stop func()
	read int // bytes of its output
}

func startInTerminal(u *user, command string) *terminal {
	t := u.t
	t.Helper()
	cmd := u.server(fmt.Sprintf("%s --nats-addr %s --http-addr %s --raft-addr %s", command, strings.TrimPrefix(u.node.URL, "nats://"), u.node.HTTP, u.node.Raft))

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s has printed:\n%s", command, cmd.Stderr)
		}
	})
	return &terminal{t: t, cmd: cmd, stop: serve(t, cmd, u.node.HTTP, os.Interrupt)}
}

// startExecutor returns when the executor is ready.
func startExecutor(u *user, command string) *terminal {
	u.t.Helper()
	cmd := u.server(command)

	m := &terminal{t: u.t, cmd: cmd, stop: serve(u.t, cmd, u.node.HTTP, os.Interrupt)}
	m.sees("ready name=")
	return m
}

// sees waits for these texts, in this order, after those that were seen before.
func (m *terminal) sees(texts ...string) {
	m.t.Helper()
	unread := func() string { return fmt.Sprint(m.cmd.Stderr)[m.read:] }

	for _, text := range texts {
		wait.Until(m.t, "the terminal shows "+text, func() bool { return strings.Contains(unread(), text) })
		m.read += strings.Index(unread(), text) + len(text)
	}
}
