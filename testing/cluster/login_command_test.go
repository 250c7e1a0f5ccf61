package cluster_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/client"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// person types commands into a shell, and has their own file for logins.
type person struct {
	t   *testing.T
	dir string
	env []string
}

// newPerson returns a person whose shell has the variables NATS, HTTP and DATA of a node.
func newPerson(t *testing.T, p *cluster.Process) *person {
	dir := t.TempDir()
	return &person{t, dir, append(os.Environ(),
		"PATH="+filepath.Dir(cluster.Binary(t))+":"+os.Getenv("PATH"), "BELFRY_LOGIN_FILE="+filepath.Join(dir, "login.json"),
		"NATS="+p.URL, "HTTP="+p.HTTP, "DATA="+p.Dir,
	)}
}

func (p *person) try(line string) (stdout, stderr string, err error) {
	cmd := exec.CommandContext(wait.Context(p.t), "sh", "-c", line)
	var out, errs bytes.Buffer
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = p.dir, p.env, &out, &errs
	err = cmd.Run()
	return out.String(), errs.String(), err
}

// types runs a line that must succeed, and returns its standard output without the last line break.
func (p *person) types(line string) string {
	p.t.Helper()
	out, errs, err := p.try(line)
	if err != nil {
		p.t.Fatalf("%s: %v: %s", line, err, errs)
	}
	return strings.TrimSuffix(out, "\n")
}

// fails runs a line that must fail with a text in its error.
func (p *person) fails(line, says string) {
	p.t.Helper()
	if _, errs, err := p.try(line); err == nil || !strings.Contains(errs, says) {
		p.t.Errorf("%s: got %v and %q, want a failure with %q", line, err, errs, says)
	}
}

func TestALostAdminTokenIsReplacedInOneCommand(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t, "--login", "--no-exec"))
	admin := newPerson(t, p)
	admin.fails("belfry user list --nats $NATS", "unauthorized")

	admin.types("belfry login --data $DATA")

	admin.types("belfry user create --id ada")
	admin.types("belfry cluster status --http $HTTP")
	admin.fails("belfry user list --user ada", `belongs to "admin"`)
	admin.fails("belfry user token create nobody --data $DATA", `"nobody"`)
	if link := admin.types("belfry user link ada --data $DATA"); !strings.HasPrefix(link, "http://"+p.HTTP+"/login#") {
		t.Errorf("the link is %q, want one to the node's page", link)
	}
	admin.types("belfry backup belfry.tar && belfry restore belfry.tar --data restored")

	admin.types("belfry logout")
	admin.fails("belfry user list --nats $NATS", "belfry login")
	admin.fails("belfry cluster status --http $HTTP", "unauthorized")
	p.Kill()
	admin.fails("belfry user token create admin --data $DATA", "does not respond")
}

func TestCommandsFollowTheRoleAndEndWithTheToken(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := start(cluster.New(t, "--login"))
	admin, ada := newPerson(t, p), newPerson(t, p)
	admin.types("belfry user token create admin --data $DATA | belfry login --nats $NATS")
	admin.types("belfry user create --id ada && belfry user set-role ada none")
	token := admin.types("belfry user token create ada")
	ada.env = append(ada.env, "TOKEN="+token)
	ada.types("echo $TOKEN | belfry login --nats $NATS")
	ada.fails("belfry item list", "forbidden")
	c, err := client.Connect(wait.Context(t), client.Config{URL: p.URL, Token: token})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()

	admin.types("belfry user set-role ada viewer")
	admin.types("belfry function create --name fail --file " + tempFile(t, "fail.py", "def execute(current_user, **kwargs):\n    raise ValueError('marker')\n"))
	admin.fails(`belfry function run fail --data '{"a": "marker"}' --wait`, "marker")
	later := admin.types("belfry item create --name later --in 1d --function fail -o json")
	for _, read := range []string{"function get fail", "run list", "run failures"} {
		if out := ada.types("belfry " + read); !strings.Contains(out, "(hidden)") || strings.Contains(out, "marker") {
			t.Errorf("%s shows a viewer %q, want (hidden) in place of contents", read, out)
		}
	}

	ctx, ended := wait.Context(t), make(chan error, 1)
	item, err := c.Items().Get(ctx, regexp.MustCompile(`sci_\w+`).FindString(later)) // the client has reconnected with its new role
	if err != nil {
		t.Fatal(err)
	}
	go func() { _, err := c.WaitItem(ctx, item.ID); ended <- err }()
	ada.types("belfry user token list")
	admin.env = append(admin.env, "TOKEN="+token)
	admin.types("echo $TOKEN | belfry user token delete -")
	deleted := time.Now()
	if err := <-ended; !api.Is(err, api.Unauthorized) {
		t.Errorf("the wait ends with %v, want %s", err, api.Unauthorized)
	}
	t.Logf("the wait has ended %v after the command", time.Since(deleted))
	ada.fails("belfry item list", "unauthorized")
}

// The node takes LOCALHOST for the name of a machine in a network, so it speaks TLS and still listens on loopback.
func TestLoginWithTheFingerprintOfBelfrysOwnCertificate(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.New(t, "--no-exec", "--login")
	named := func(addr string) string { return "LOCALHOST" + addr[strings.LastIndexByte(addr, ':'):] }
	p.URL, p.HTTP = "nats://"+named(p.URL), named(p.HTTP)
	p.Start()
	printed := regexp.MustCompile(`sha256:[0-9a-f]{64}`)
	wait.Until(t, "the node prints its fingerprint", func() bool { return printed.MatchString(p.Stderr()) })
	fingerprint, admin := printed.FindString(p.Stderr()), newPerson(t, p)

	admin.types("belfry user token create admin --data $DATA > token")
	admin.fails("belfry login --nats $NATS < token", fingerprint)
	admin.fails("BELFRY_TOKEN=$(cat token) belfry user list --nats $NATS", "BELFRY_FINGERPRINT")
	admin.types("belfry login --nats $NATS --fingerprint " + fingerprint + " < token")
	admin.types("belfry user list && belfry cluster status --http https://$HTTP")

	if err := p.Stop(); err != nil {
		t.Fatal(err)
	}
	if err := os.Remove(filepath.Join(p.Dir, "cluster.key")); err != nil {
		t.Fatal(err)
	}
	p.Start() // with a new key, and so a new certificate
	admin.fails("belfry user list", "another fingerprint")
	admin.types("belfry login --data $DATA && belfry user list")
}

func TestAClosedNodeThatStartsTellsItsOperatorWhyItWaits(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p := cluster.NewMembers(t, 3, "--no-exec").Nodes[0]
	admin := newPerson(t, p)
	admin.types("belfry cluster key --data $DATA")
	if err := p.Begin(); err != nil {
		t.Fatal(err)
	}
	wait.Until(t, "the status says that the node waits", func() bool {
		out, _, _ := p.Belfry("cluster", "status", "--data", p.Dir)
		return strings.Contains(out, "waits")
	})
	admin.fails("belfry user link admin --data $DATA", "starting")
	admin.fails("belfry cluster status --http $HTTP", "unauthorized")
}
