package cluster_test

import (
	"errors"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// belfry runs the command line with a token, at the NATS or the HTTP address of the node.
func (d doors) belfry(address, token string, args ...string) (string, error) {
	cmd := exec.Command(cluster.Binary(d.t), args...)
	cmd.Env = append(os.Environ(), "BELFRY_NATS="+address, "BELFRY_TOKEN="+token)

	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (d doors) mustBelfry(address, token string, args ...string) string {
	d.t.Helper()

	out, err := d.belfry(address, token, args...)
	if err != nil {
		d.t.Fatalf("belfry %v at %s: %v: %s", args, address, err, out)
	}
	return out
}

// narrowed makes a token of admin, so that no role hides a missing check.
func (d doors) narrowed(only string) string {
	return d.mustBelfry(d.URL, d.admin, "user", "token", "create", "--only", only)
}

func TestANarrowedTokenWaitsWithoutTheOutput(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t)
	d.mustBelfry(d.URL, d.admin, "api", "function.create", `{"name":"answer","code":"def execute(current_user, **data): return 42"}`)
	token := d.narrowed("item.create,item.get")

	for _, address := range []string{d.URL, "http://" + d.HTTP} {
		for _, flag := range []string{"--wait", "--follow"} {
			out := d.mustBelfry(address, token, "item", "create", "--name", "i", "--in", "0s", "--function", "answer", flag)
			if !strings.Contains(out, "run.logs") || !strings.HasSuffix(out, "42") {
				t.Errorf("%s at %s printed %q, want a note and the result", flag, address, out)
			}
		}
	}
}

func TestEveryVerbWithANarrowedToken(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t, "--no-exec")
	token := d.narrowed("item.create")
	cookie := d.logIn(`{"token":"` + d.admin + `"}`)
	cookie.Value = token

	d.unchanged(func() {
		for _, op := range api.Operations() {
			route := "POST /api/" + op.Entity() + "/" + op.Verb()
			for way, refused := range map[string]bool{
				"HTTP":   d.send(route, "[]", bearer(token)...).refusedWith(api.Forbidden),
				"cookie": d.send(route, "[]", withCookie(cookie)...).refusedWith(api.Forbidden),
				"NATS":   d.violates(token, publishing("belfry.api.admin."+op.Name, "[]")),
			} {
				if refused == (op.Name == "item.create" || op.Name == "item.upload") {
					t.Errorf("%s by %s: refused is %t", op.Name, way, refused)
				}
			}
		}

		if a := d.send("POST /api/session", `{"token":"`+token+`"}`); !a.refusedWith(api.Forbidden) {
			t.Errorf("a login: got %d %s, want forbidden", a.status, a.body)
		}
	})

	if a := d.send("GET /api/session", "", bearer(token)...); !strings.HasSuffix(a.body, `"may":["item.create","item.upload"]}`) {
		t.Errorf("the session is %s, want only item.create and its uploads", a.body)
	}
}

func TestRoutesAndSubjectsWithANarrowedToken(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t, "--no-exec")
	routes := map[string]string{
		"GET /status": "cluster.status", "GET /metrics": "cluster.status", "GET /api/changes": "run.list",
		"GET /api/events": "audit.events", "POST /api/backup": "cluster.backup",
	}

	for _, only := range []string{"function.update", "cluster.status", "run.list", "audit.events", "cluster.backup"} {
		token := d.narrowed(only)
		for route, needs := range routes {
			if a := d.send(route, "[]", bearer(token)...); a.refusedWith(api.Forbidden) == (only == needs) {
				t.Errorf("%s with %s: got %d", route, only, a.status)
			}
		}

		if refused := d.violates(token, subscribing("belfry.feed.>")); refused == (only == "audit.events") {
			t.Errorf("the feed with %s: refused is %t", only, refused)
		}

		for name, do := range map[string]func(*nats.Conn) error{
			"the user's inbox":         subscribing("_INBOX_admin.>"),
			"another token's inbox":    subscribing(api.TokenInboxPrefix(d.admin) + ".>"),
			"a message of the log":     publishing("$JS.API.STREAM.MSG.GET.BELFRY_EVENTS", `{"seq":1}`),
			"another verb at one node": publishing("belfry.api.admin.user.list.n1", "{}"),
		} {
			if !d.violates(token, do) {
				t.Errorf("a token for %s reaches %s", only, name)
			}
		}
	}

	if _, err := nats.Connect(d.URL, nats.UserInfo(api.Admin, d.narrowed("item.create"))); !errors.Is(err, nats.ErrAuthorization) {
		t.Errorf("the login of an earlier release, which could read no response: got %v, want a refusal", err)
	}

	d.user("vera", "viewer")
	token := d.do("user.token_create", `{"id":"vera","only":["audit.events"]}`)["token"]
	if d.send("GET /api/events", "", bearer(token)...).status != http.StatusForbidden || !d.violates(token, subscribing("belfry.feed.>")) {
		t.Error("a narrowed token has more rights than its user")
	}
}

// Each member takes the tokens, so some requests are forwarded.
func TestCommandsWorkWithTheirNarrowedTokensAtEachMember(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembers(t, 3, "--no-exec")
	key := clusterkey.New()
	for _, p := range m.Nodes {
		if err := errors.Join(os.MkdirAll(p.Dir, 0o700), key.Create(filepath.Join(p.Dir, clusterkey.File))); err != nil {
			t.Fatal(err)
		}
	}
	m.Start()

	d := doorsOf(t, m.Nodes[0])
	d.do("automation.create", `{"name":"flow","steps":[{"name":"a","wait":{"signal":["go"]}}]}`)
	shop := d.narrowed("item.create,item.cancel")
	backups := d.narrowed("cluster.backup")

	for _, p := range m.Nodes {
		for _, address := range []string{p.URL, "http://" + p.HTTP} {
			d.mustBelfry(address, shop, "item", "create", "--name", "reminder", "--automation", "flow", "--in", "1d")
			d.mustBelfry(address, shop, "item", "cancel", "reminder")

			out, err := d.belfry(address, shop, "user", "token", "create")
			if err == nil || !strings.Contains(out, "narrowed") || !strings.Contains(out, "user.token_create") {
				t.Errorf("a further token at %s: got %q, want a refusal that names the operation", address, out)
			}
		}
	}

	for _, address := range []string{d.URL, "http://" + d.HTTP} {
		file := filepath.Join(t.TempDir(), "belfry.tar")
		if out := d.mustBelfry(address, backups, "backup", file); strings.Contains(out, "may not show") {
			t.Errorf("the backup at %s is not recorded: %s", address, out)
		}
		d.mustBelfry(address, backups, "backup", "--check", file)
	}
}
