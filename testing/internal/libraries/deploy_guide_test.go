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

const releasedTasks = `import os, valstorm

DATABASE_URL = os.environ["DATABASE_URL"]

@valstorm.lifespan
def connect():
    yield os.environ[%q]

@valstorm.task
def version() -> str:
    return %q + " " + os.environ["RELEASE"]
`

// The guide works as printed, in a directory of the test and as its user. The test stands in for apt and systemd.
func TestTheDeployGuide(t *testing.T) {
	begin(t)
	program(t, "git", "install git")
	u := newUser(t)

	text := strings.NewReplacer(
		"systemctl is-active --quiet shop-tasks", "test -e "+u.path("active"),
		"sudo apt", ": apt", "sudo systemctl", ": systemctl", "sudo useradd", ": useradd", "sudo -u belfry ", "", "sudo ", "",
		" -o shop", "", ` -o "$USER"`, "", "/var/lib/belfry", u.node.Dir, "/srv/", u.dir+"/srv/", "/etc/", u.dir+"/etc/",
		"-m venv", "-m venv --without-pip", ".venv/bin/pip", "pip", // saves seconds for each release
	).Replace(examples.Page(t, "deploy-application.md"))
	g := &guide{user: u, blocks: examples.Blocks(text)}

	tag := func(name, variable string) {
		u.save("shop/tasks.py", fmt.Sprintf(releasedTasks, variable, name))
		u.save("settings.env", "RELEASE="+name)
		u.save("requirements.txt", "")
		u.types("git init -q; git add shop *.env *.txt; git -c user.name=test -c user.email=test@example.com commit -qm release; git tag " + name)
	}
	tag("v1", "DATABASE_URL")
	tag("v2", "DATABASE_URL")
	tag("broken", "NEW_URL")

	// 1. Prepare the server.
	u.save("etc/default/belfry", "BELFRY_FLAGS=--login\n") // as the package writes it
	u.types(g.next("apt install"))
	startInTerminal(u, ". etc/default/belfry\nbelfry up $BELFRY_FLAGS --data "+u.node.Dir).sees("ready nats=")
	u.types(g.next("belfry login"))

	u.types(g.next("useradd"))
	u.save("etc/shop/secrets", "DATABASE_URL='postgresql:///shop'\nSECRET_KEY=k7(x$9z&q\nBELFRY_TOKEN=of-the-web-servers")
	u.types(g.next("--functions") + " >token")

	runs := func(release string) {
		t.Helper()
		got := u.types(`DATABASE_URL= BELFRY_TOKEN=$(cat token) python -c 'from shop.tasks import version; print(version.enqueue().result(timeout=120))'`)
		if strings.TrimSpace(got) != release+" "+release {
			t.Fatalf("the code and the variables are of %q, want %s", got, release)
		}
	}

	// 2. Deploy twice.
	u.types(g.next("deploy.sh v1"))
	u.types(g.next("systemctl enable"))
	startExecutor(u, commandOf(u.types("cat etc/systemd/system/*")))
	u.save("active", "")
	runs("v1")

	u.types(g.next("deploy.sh v2"))
	runs("v2")

	// 3. A broken release changes nothing, not even the link. The executor's own directory is gone by then.
	must(t, os.RemoveAll(u.path("srv/shop/releases/v1")))
	fails := func(line, want string) {
		t.Helper()
		printed, err := u.shell(line).CombinedOutput()
		if err == nil || !strings.Contains(string(printed), want) || strings.Contains(string(printed), "k7(x") {
			t.Fatalf("%s ends with %v:\n%s", line, err, printed)
		}
	}

	fails("bash deploy.sh broken", "KeyError: 'NEW_URL'")
	if link := u.types("readlink srv/shop/current"); !strings.Contains(link, "releases/v2") {
		t.Errorf("a restart would load %s", link)
	}
	wait.Until(t, "the failure is gone", func() bool { return !strings.Contains(u.types("belfry cluster status"), "reload of executor") })
	runs("v2")

	u.types(g.next("deploy.sh v1"))
	runs("v1")

	// 4. Apply masks the secrets, like the executor.
	u.save("leaky.py", "import os\nraise ValueError(os.environ['SECRET_KEY'])")
	fails("belfry apply --app leaky --secrets-file etc/shop/secrets", "ValueError: ***")

	if len(g.blocks) > 0 {
		t.Errorf("the test leaves out %d blocks of the guide", len(g.blocks))
	}
}

// commandOf starts a unit as systemd does, which sets no PWD.
func commandOf(unit string) string {
	value := func(key string) string {
		return regexp.MustCompile("(?m)^" + key + "=(.*)").FindStringSubmatch(unit)[1]
	}
	return fmt.Sprintf("cd %s\nenv -u PWD %s %s", value("WorkingDirectory"), value("Environment"), value("ExecStart"))
}
