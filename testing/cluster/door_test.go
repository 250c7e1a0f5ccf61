package cluster_test

import (
	"context"
	"encoding/base64"
	"encoding/json/v2"
	"errors"
	"io"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// doors are those of a closed node.
type doors struct {
	*cluster.Process
	t     *testing.T
	admin string // the token
	log   *nats.Conn
}

func startClosed(t *testing.T, args ...string) doors {
	t.Helper()
	p := cluster.New(t, append(args, "--login")...)
	p.Start()
	return doorsOf(t, p)
}

func doorsOf(t *testing.T, p *cluster.Process) doors {
	t.Helper()
	d := doors{Process: p, t: t, admin: p.Token(api.Admin)}
	d.log = p.ConnWith(d.admin)
	return d
}

type httpAnswer struct {
	status int
	body   string
	header http.Header
}

// refusedWith says whether the answer is the error with a code.
func (a httpAnswer) refusedWith(code api.Code) bool {
	return a.status == code.Status() && strings.Contains(a.body, `"code":"`+string(code)+`"`)
}

// open sends a request such as "GET /status". headers are pairs of name and value. It follows no redirect.
func (d doors) open(ctx context.Context, route, body string, headers ...string) (*http.Response, error) {
	method, path, _ := strings.Cut(route, " ")
	r, err := http.NewRequestWithContext(ctx, method, "http://"+d.HTTP+path, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	for n := 0; n < len(headers); n += 2 {
		r.Header.Set(headers[n], headers[n+1])
	}
	return http.DefaultTransport.RoundTrip(r)
}

// send returns the answer to a request. It does not read a stream of events.
func (d doors) send(route, body string, headers ...string) httpAnswer {
	d.t.Helper()
	reply, err := d.open(wait.Context(d.t), route, body, headers...)
	if err != nil {
		d.t.Fatal(err)
	}
	defer reply.Body.Close()
	var raw []byte
	if reply.Header.Get("Content-Type") != "text/event-stream" {
		raw, _ = io.ReadAll(reply.Body)
	}
	return httpAnswer{reply.StatusCode, string(raw), reply.Header}
}

func bearer(token string) []string { return []string{"Authorization", "Bearer " + token} }

func basic(user, password string) []string {
	return []string{"Authorization", "Basic " + base64.StdEncoding.EncodeToString([]byte(user+":"+password))}
}

// do asks as admin, and returns the strings of the answer.
func (d doors) do(verb, body string) map[string]string {
	d.t.Helper()
	a := d.send("POST /api/"+strings.Replace(verb, ".", "/", 1), body, bearer(d.admin)...)
	var answer map[string]any
	if a.status != http.StatusOK || json.Unmarshal([]byte(a.body), &answer) != nil {
		d.t.Fatalf("%s: got %d %s, want success", verb, a.status, a.body)
	}
	texts := map[string]string{}
	for name, value := range answer {
		texts[name], _ = value.(string)
	}
	return texts
}

// user creates a user with a role, and returns a token.
func (d doors) user(id, role string) string {
	d.t.Helper()
	d.do("user.create", `{"id":"`+id+`"}`)
	d.do("user.set_role", `{"id":"`+id+`","role":"`+role+`"}`)
	return d.do("user.token_create", `{"id":"`+id+`"}`)["token"]
}

// unchanged fails the test if an event is stored during do. It allows the hourly seal, which a node with old data
// writes soon after its start.
func (d doors) unchanged(do func()) {
	d.t.Helper()
	before := cluster.LastSeq(d.t, d.log)
	do()

	for _, commit := range cluster.Commits(d.t, d.log)[before:] {
		var events []struct {
			Type string `json:"type"`
		}
		err := json.Unmarshal(commit.Body, &events)

		if err != nil || len(events) != 1 || events[0].Type != "belfry.history.sealed" {
			d.t.Errorf("the log has grown by %s, want it unchanged", commit.Body)
		}
	}
}

func ignoreErrors() nats.Option {
	return nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {})
}

// violates says whether NATS has refused what do did on a connection.
func (d doors) violates(token string, do func(*nats.Conn) error) bool {
	d.t.Helper()
	nc := d.ConnWith(token, ignoreErrors())
	defer nc.Close()
	if err := errors.Join(do(nc), nc.Flush()); err != nil {
		d.t.Fatal(err)
	}
	return errors.Is(nc.LastError(), nats.ErrPermissionViolation)
}

func subscribing(subject string) func(*nats.Conn) error {
	return func(nc *nats.Conn) error {
		_, err := nc.SubscribeSync(subject)
		return err
	}
}

func publishing(subject, body string) func(*nats.Conn) error {
	return func(nc *nats.Conn) error { return nc.Publish(subject, []byte(body)) }
}

// refusals returns the number of refusals with a code that /metrics has counted.
func (d doors) refusals(code api.Code) (count int) {
	d.t.Helper()
	found := regexp.MustCompile(`belfry_access_refusals_total\{code="` + string(code) + `"\} (\d+)`).FindStringSubmatch(d.send("GET /metrics", "", bearer(d.admin)...).body)
	if found != nil {
		_ = json.Unmarshal([]byte(found[1]), &count) // it has only digits
	}
	return count
}

func (d doors) wantRefusals(code api.Code, least int) {
	d.t.Helper()
	if count := d.refusals(code); count < least {
		d.t.Errorf("/metrics counts %d refusals with %s, want at least %d", count, code, least)
	}
}

const knockingCode = `import json, socket, urllib.request, urllib.error
def execute(current_user, http, nats, **kwargs):
    request = urllib.request.Request("http://" + http + "/api/user/create", b'{"id":"eve"}', {"Content-Type": "application/json", "Belfry-User": "admin"})
    try:
        status = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request).status
    except urllib.error.HTTPError as refusal:
        status = refusal.code
    host, port = nats.split(":")
    with socket.create_connection((host, int(port))) as conn:
        lines = conn.makefile()
        lines.readline()
        conn.sendall(b'CONNECT {"verbose":false,"user":"caller"}\r\nPING\r\n')
        return {"said": f"{status} {lines.readline().strip()}"}
`

func TestRequestsWithoutAValidTokenAreRefused(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t)
	ada, bob := d.user("ada", "editor"), d.user("bob", "editor")
	expired, revoked := d.do("user.token_create", `{"id":"ada","expires":"1ms"}`)["token"], d.do("user.token_create", `{"id":"ada"}`)["token"]
	d.do("user.token_delete", `{"token":"`+revoked+`"}`)
	gone := d.user("carl", "editor")
	d.do("user.delete", `{"id":"carl"}`)
	d.do("user.create", `{"id":"carl","restore":true}`)
	_, link, _ := strings.Cut(d.do("user.link", `{"id":"ada"}`)["url"], "#")

	cases := map[string][2]string{
		"no token": {}, "a name alone": {"admin", ""}, "an expired token": {"ada", expired}, "a revoked token": {"ada", revoked},
		"another user's token": {"ada", bob}, "a token under another name": {"admin", strings.Replace(ada, "_ada_", "_admin_", 1)},
		"a token of a user's former life": {"carl", gone}, "the secret of a link": {"ada", link}, "the hash in the log": {"ada", api.HashToken(ada)},
		"the name of the node's own connection": {"node", ""},
	}
	d.unchanged(func() {
		for name, c := range cases {
			for _, route := range []string{"POST /api/user/token_create", "GET /api/events", "GET /metrics"} {
				if a := d.send(route, "{}", basic(c[0], c[1])...); !a.refusedWith(api.Unauthorized) {
					t.Errorf("%s, %s: got %d %s, want unauthorized", name, route, a.status, a.body)
				}
			}
			if _, err := nats.Connect(d.URL, nats.UserInfo(c[0], c[1])); !errors.Is(err, nats.ErrAuthorization) {
				t.Errorf("%s, NATS: got %v, want a refusal", name, err)
			}
		}
	})
	d.wantRefusals(api.Unauthorized, 4*len(cases))
	waitLogged(t, d.Process, "refused a caller")
	if a := d.send("POST /api/user/token_list", "{}", basic("ada", ada)...); a.status != http.StatusOK {
		t.Errorf("ada's good token: got %d %s", a.status, a.body)
	}

	code, _ := json.Marshal(map[string]string{"name": "knock", "code": knockingCode})
	knock := d.do("function.create", string(code))["id"]
	ran := d.send("POST /api/function/run", `{"id":"`+knock+`","wait":"1m","data":{"http":"`+d.HTTP+`","nats":"`+strings.TrimPrefix(d.URL, "nats://")+`"}}`, bearer(d.admin)...)
	if want := "401 -ERR 'Authorization Violation'"; !strings.Contains(ran.body, want) {
		t.Errorf("a function has got %s, want %s", ran.body, want)
	}
}

func TestACallerActsOnlyAsItself(t *testing.T) {
	t.Parallel()
	d := startClosed(t, "--no-exec")
	ada, bob := d.user("ada", "editor"), d.user("bob", "editor")
	bobs := d.ConnWith(bob)
	inbox, err := bobs.SubscribeSync(api.InboxPrefix("bob") + ".>")
	if err = errors.Join(err, bobs.Flush()); err != nil {
		t.Fatal(err)
	}
	d.unchanged(func() {
		for name, do := range map[string]func(*nats.Conn) error{
			"a request as bob": publishing("belfry.api.bob.user.token_create", "{}"), "a message to bob's inbox": publishing("_INBOX_bob.x", "{}"),
			"an event": publishing("belfry.events.0", "[]"), "a request to a node": publishing("belfry.node.standalone.session.begin", "{}"),
			"the common inbox": subscribing("_INBOX.>"), "bob's inbox": subscribing("_INBOX_bob.>"), "the inbox of HTTP": subscribing("_INBOX_LOCAL.>"),
			"everything": subscribing(">"), "requests": subscribing("belfry.api.>"), "any first word": subscribing("*.x"),
		} {
			if !d.violates(ada, do) {
				t.Errorf("%s: NATS has allowed it", name)
			}
		}
		adas := d.ConnWith(ada)
		for _, reply := range []string{"_INBOX_bob.x", "_INBOX.x", "_INBOX_ada2.x"} {
			for _, verb := range []string{"user.token_create", "user.unknown"} {
				if err := adas.PublishRequest("belfry.api.ada."+verb, reply, []byte("{}")); err != nil {
					t.Fatal(err)
				}
			}
		}
		if m, err := adas.Request("belfry.api.ada.session.begin", []byte("{}"), wait.Timeout); err != nil || !strings.Contains(string(m.Data), "not_found") {
			t.Errorf("a verb of the doors: got %v, %v, want not_found", m, err)
		}
		for route, body := range map[string]string{"user/token_create": `{"id":"bob"}`, "user/link": `{"id":"admin"}`, "user/token_list": `{"id":"bob"}`, "user/token_delete": `{"token":"` + bob + `"}`} {
			if a := d.send("POST /api/"+route, body, bearer(ada)...); !a.refusedWith(api.Forbidden) {
				t.Errorf("%s for another user: got %d %s, want forbidden", route, a.status, a.body)
			}
		}
		if a := d.send("POST /api/user/token_create", "{}", append(bearer(ada), "Belfry-User", "bob")...); !a.refusedWith(api.Forbidden) {
			t.Errorf("Belfry-User: bob: got %d %s, want forbidden", a.status, a.body)
		}
	})
	if _ = bobs.Flush(); inbox.IsValid() {
		if pending, _, _ := inbox.Pending(); pending > 0 {
			t.Errorf("bob has got %d messages", pending)
		}
	}
	d.wantRefusals(api.Forbidden, 10+3+4+1)
}

// Each row of the manual is tried as each role. Tests of node/web and node/cluster/broker check that no row is missing.
func TestRoutesAndSubjectsFollowTheManual(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	manual, err := os.ReadFile("../../node/manual/reference/endpoints.md")
	if err != nil {
		t.Fatal(err)
	}
	d := startClosed(t, "--no-exec")
	levels := []string{"everybody", "none", "viewer", "sender", "auditor", "operator", "editor", "maintainer", "superuser"}
	tokens := []string{""}
	for _, role := range levels[1 : len(levels)-1] {
		tokens = append(tokens, d.user(role, role))
	}
	tokens = append(tokens, d.admin)

	rows := regexp.MustCompile("(?m)^\\| `(GET|POST|DELETE|publish|subscribe) ([^`]+)` \\| `?(\\w+)`? \\|").FindAllStringSubmatch(string(manual), -1)
	if len(rows) < 18 {
		t.Fatalf("the manual has %d rows of routes and subjects, want 18 or more", len(rows))
	}
	for _, row := range rows {
		allowed := false
		for n, token := range tokens {
			allowed = allowed || levels[n] == row[3]
			target := strings.NewReplacer("USER", api.UserOfToken(token), "{entity}/{verb}", "user/token_list", "{token}", "x").Replace(row[2])
			var refused bool
			switch {
			case strings.HasPrefix(target, "/"):
				a := d.send(row[1]+" "+target, "{}", bearer(token)...)
				refused = a.refusedWith(api.Forbidden) || a.refusedWith(api.Unauthorized)
			case token == "":
				continue // NATS refuses the connection
			case row[1] == "publish":
				refused = d.violates(token, publishing(strings.Replace(target, ">", "PING", 1), ""))
			default:
				refused = d.violates(token, subscribing(target))
			}
			if refused == allowed {
				t.Errorf("%s %s as %s: refused is %t, and the manual allows it from %s on", row[1], target, levels[n], refused, row[3])
			}
		}
	}
	if a := d.send("GET /readyz", ""); a.body != "ready\n" {
		t.Errorf("/readyz says %q, want no details", a.body)
	}
}

func TestAClientThatReconnectsGetsInAfterARestart(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t) // the start of its executor leaves time for many attempts
	nc := d.ConnWith(d.user("ada", "viewer"), nats.ReconnectWait(time.Millisecond), nats.ReconnectJitter(0, 0), ignoreErrors())
	for range 2 {
		before := nc.Stats().Reconnects
		d.Kill()
		d.Start()
		wait.Until(t, "the client is back, or has given up", func() bool { return nc.IsClosed() || nc.IsConnected() && nc.Stats().Reconnects > before })
		if _, err := nc.Request("belfry.api.ada.item.list", []byte("{}"), wait.Timeout); err != nil {
			t.Fatalf("got %v, and the connection's last error is %v", err, nc.LastError())
		}
	}
	if strings.Contains(d.Stderr(), "refused") {
		t.Errorf("the node has logged a refusal:\n%s", d.Stderr())
	}
}

func TestOnANATSOfOnesOwnTokensCountForHTTP(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	m := cluster.NewMembersOn(t, cluster.NewNATS(t, 1, cluster.JetStream).URL(), 1, "--no-exec")
	p := m.Nodes[0]
	if _, stderr, status := p.Belfry("cluster", "key", "--data", p.Dir); status != 0 {
		t.Fatal(stderr)
	}
	m.Start()
	d := doors{Process: p, t: t, admin: p.Token(api.Admin)}
	viewer := d.user("ada", "viewer")
	if a := d.send("POST /api/user/list", "{}"); !a.refusedWith(api.Unauthorized) {
		t.Errorf("without a token: got %d %s, want unauthorized", a.status, a.body)
	}
	if a := d.send("POST /api/audit/events", "{}", withCookie(d.logIn(`{"token":"`+viewer+`"}`))...); !a.refusedWith(api.Forbidden) {
		t.Errorf("with a viewer's session: got %d %s, want forbidden", a.status, a.body)
	}
	if _, err := m.Client(api.Admin).Roles(wait.Context(t), api.RoleList{}); err != nil {
		t.Errorf("over NATS, which has admitted the caller: %v", err)
	}
}
