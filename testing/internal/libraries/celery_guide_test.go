package libraries_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/internal/examples"
	"github.com/belfryhq/belfry/testing/wait"
)

// The guide works as printed, for the application in testdata. The test changes only addresses and the data directory.
func TestTheCeleryGuide(t *testing.T) {
	begin(t)
	u := newUser(t)
	must(t, os.CopyFS(u.dir, os.DirFS("testdata/celery_guide")))

	text := strings.NewReplacer("127.0.0.1:8420", u.node.HTTP, "/var/lib/belfry", u.node.Dir).Replace(examples.Page(t, "migrate-from-celery.md"))
	g := &guide{user: u, blocks: examples.Blocks(text)}

	// 1. Connect the application.
	u.types(g.next("pip install"))
	u.save("shop/celery.py", g.blocks[0].Text+u.types("cat shop/celery.py"))
	g.blocks = g.blocks[1:]
	u.env = append(u.env, strings.TrimPrefix(g.next("export"), "export "))

	// 2. Run it, and change it.
	sees, stop := startInTerminal(u, g.next("belfry dev"))
	sees("ready", "belfry://"+u.node.HTTP)
	send := g.next("delay(7)")
	u.types(send)
	sees(`Thank you  {"order":7}`, `: "sent"`)

	u.types("belfry function run shop.tasks.send_receipt") // without its argument
	sees("failed after", "TypeError")
	if runs := u.types("belfry run search 'raised unexpected' -o json"); strings.Contains(runs, "send_receipt") {
		t.Errorf("the output repeats the run's error: %s", runs)
	}

	u.save("shop/templates/receipt.txt", "On its way")
	sees("applied")
	u.types(send)
	sees("On its way")
	stop()

	// 3. Go to production, and deploy again.
	sees, _ = startInTerminal(u, g.next("belfry up"))
	sees("ready nats=")
	deploy := g.next("belfry apply")
	for _, receipt := range []string{"Packed", "Delivered"} {
		u.save("shop/templates/receipt.txt", receipt)
		u.types(deploy)
		u.types(send)
		sees(receipt + `" extra.order=7`)
	}

	if schedules := u.types("belfry trigger list"); !strings.Contains(schedules, "daily report") {
		t.Errorf("the beat entry has no schedule: %s", schedules)
	}
	if len(g.blocks) > 0 {
		t.Errorf("the test leaves out %d blocks of the guide", len(g.blocks))
	}

	// 4. The commands of the table work.
	const task = "0b1e7c52-5d0a-4c57-9a53-1c2f6f1f4e11"
	u.types(strings.Replace(send, "delay(7)", `apply_async([8], task_id="`+task+`")`, 1))
	sees("extra.order=8")
	for _, command := range regexp.MustCompile("belfry (run|item) [^`]+").FindAllString(text, -1) {
		u.types(strings.NewReplacer("TASK_ID", task, "cancel-many", "cancel-many --yes").Replace(command))
	}
}

// startInTerminal starts a node at the user's addresses. sees waits for texts in its output, each after the last one.
func startInTerminal(u *user, command string) (sees func(...string), stop func()) {
	t := u.t
	t.Helper()
	cmd := u.server(fmt.Sprintf("%s --nats-addr %s --http-addr %s --raft-addr %s", command, strings.TrimPrefix(u.node.URL, "nats://"), u.node.HTTP, u.node.Raft))
	stop = serve(t, cmd, u.node.HTTP, os.Interrupt)

	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("%s has printed:\n%s", command, cmd.Stderr)
		}
	})

	read := 0
	unread := func() string { return fmt.Sprint(cmd.Stderr)[read:] }
	return func(texts ...string) {
		t.Helper()
		for _, text := range texts {
			wait.Until(t, "the terminal shows "+text, func() bool { return strings.Contains(unread(), text) })
			read += strings.Index(unread(), text) + len(text)
		}
	}, stop
}
