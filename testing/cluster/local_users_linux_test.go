package cluster_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

const (
	// bystander is a system user who runs neither the node nor the test.
	bystander = nobody - 1
	// localUsersFlag is in each refusal.
	localUsersFlag = "--allow-local-users"
)

// systemUsers runs programs as other users than root.
type systemUsers struct {
	t       *testing.T
	program string
}

func newSystemUsers(t *testing.T) systemUsers {
	setting.Long(t)
	t.Parallel()
	if os.Geteuid() != 0 {
		cluster.Missing(t, errors.New("acting as another user needs root"))
	}
	return systemUsers{t, publicBinary(t)}
}

func asUser(uid int) string {
	return fmt.Sprintf("setpriv --reuid=%[1]d --regid=%[1]d --clear-groups ", uid)
}

// belfry begins a line for the shell.
func (s systemUsers) belfry(uid int) string {
	return "BELFRY_LOGIN_FILE=/nonexistent " + asUser(uid) + s.program + " "
}

// giveTo makes a node run as a user. It must be called before the start.
func (s systemUsers) giveTo(uid int, p *cluster.Process) *cluster.Process {
	s.t.Helper()
	home := filepath.Dir(p.Dir)
	if err := errors.Join(os.Chmod(filepath.Dir(home), 0o755), os.Chown(home, uid, uid)); err != nil {
		s.t.Fatal(err)
	}

	p.Program = filepath.Join(s.t.TempDir(), "belfry")
	cluster.WriteProgram(s.t, p.Program, "#!/bin/sh\nexec "+asUser(uid)+s.program+` "$@"`)
	return p
}

func TestANodeWithoutLoginServesOnlyItsOwnUser(t *testing.T) {
	users := newSystemUsers(t)
	p := start(users.giveTo(nobody, cluster.New(t, "--no-exec")))
	shell := newPerson(t, p)
	token := shell.types("belfry user token create admin --nats $NATS")

	for _, address := range []string{"$NATS", "http://$HTTP"} {
		list := "user list --nats " + address
		shell.types(users.belfry(0) + list)
		shell.types(users.belfry(nobody) + list)
		shell.fails(users.belfry(bystander)+list, localUsersFlag)
		shell.types("BELFRY_TOKEN=" + token + " " + users.belfry(bystander) + list)
	}

	curl := asUser(bystander) + "curl --silent --noproxy '*' --max-time 60 --write-out ' %{http_code}' http://$HTTP"
	cookie, _, _ := strings.Cut(shell.types(curl+`/api/session --json '{"token":"`+token+`"}' --output /dev/null --write-out '%header{set-cookie}'`), ";")
	cookieName, _, _ := strings.Cut(cookie, "=")

	for request, want := range map[string]int{
		"/healthz":                   http.StatusOK,
		"/readyz":                    http.StatusOK,
		"/docs/":                     http.StatusOK,
		"/hooks/unknown --json {}":   http.StatusNotFound,
		"/status --cookie " + cookie: http.StatusOK,

		"/status":                  http.StatusUnauthorized,
		"/metrics":                 http.StatusUnauthorized,
		"/api/events":              http.StatusUnauthorized,
		"/api/backup --json {}":    http.StatusUnauthorized,
		"/api/user/list --json {}": http.StatusUnauthorized,

		"/status --user proxy:password":             http.StatusUnauthorized,
		"/status --header 'Belfry-User: admin'":     http.StatusUnauthorized,
		"/status --cookie " + cookieName + "=ended": http.StatusUnauthorized,
	} {
		got := shell.types(curl + request)
		if !strings.HasSuffix(got, fmt.Sprint(" ", want)) || want == http.StatusUnauthorized && !strings.Contains(got, localUsersFlag) {
			t.Errorf("%s: got %.300q, want the status %d", request, got, want)
		}
	}

	session := shell.types(curl + "/api/session --header 'Belfry-User: admin'")
	if !strings.Contains(session, localUsersFlag) || strings.Contains(session, "admin") {
		t.Errorf("the session is %s, want a refusal and no user", session)
	}
}

func TestAFlagAdmitsAllLocalUsers(t *testing.T) {
	users := newSystemUsers(t)
	for _, flag := range []string{localUsersFlag, "--insecure"} {
		shell := newPerson(t, start(cluster.New(t, "--no-exec", flag)))

		shell.types(users.belfry(bystander) + "user list --nats $NATS")
		shell.types(users.belfry(bystander) + "user list --nats http://$HTTP")
	}
}

func TestAFunctionUnderAnotherUserReachesItsNode(t *testing.T) {
	newSystemUsers(t)
	p := start(cluster.New(t, "--sandbox", "restricted"))
	c := p.Client(api.Admin)
	code := fmt.Sprintf(`import os, http.client
def execute(current_user, **kwargs):
    node = http.client.HTTPConnection(%q)
    node.request("GET", "/status")
    return os.geteuid() != 0 and node.getresponse().status
`, p.HTTP)
	must[api.Function](t)(c.Functions().Create(wait.Context(t), api.FunctionInput{Name: new("status"), Code: &code}))

	run, err := c.RunFunction(t.Context(), api.Call{ID: "status", Wait: "1m"})

	if err != nil || string(run.Result) != "200" {
		t.Errorf("the function returns %s (%v, %+v), want 200", run.Result, err, run.Error)
	}
}

// The Raft port of a cluster without a key hands out the secrets of routes and executors.
func TestTheRaftPortRefusesTheNodeOfAnotherUser(t *testing.T) {
	users := newSystemUsers(t)
	members := cluster.NewMembers(t, 3, "--no-exec")
	own := members.Nodes[0]
	other := users.giveTo(bystander, members.Nodes[1])

	if err := errors.Join(own.Begin(), other.Begin()); err != nil {
		t.Fatal(err)
	}

	wait.Until(t, "both nodes log the remedies", func() bool {
		return strings.Contains(own.Stderr(), localUsersFlag) && strings.Contains(other.Stderr(), localUsersFlag)
	})
}
