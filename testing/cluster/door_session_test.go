package cluster_test

import (
	"bytes"
	"io/fs"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/unpack"
	"github.com/belfryhq/belfry/testing/setting"
)

// sessionCookie returns the cookie that an answer sets for the whole page, or nil.
func (a httpAnswer) sessionCookie() *http.Cookie {
	for _, c := range (&http.Response{Header: a.header}).Cookies() {
		if c.Path == "/" {
			return c
		}
	}
	return nil
}

func (d doors) logIn(body string) *http.Cookie {
	d.t.Helper()
	a := d.send("POST /api/session", body)
	if a.sessionCookie() == nil {
		d.t.Fatalf("login: got %d %s, want a cookie", a.status, a.body)
	}
	return a.sessionCookie()
}

func withCookie(c *http.Cookie, headers ...string) []string {
	return append(headers, "Cookie", c.Name+"="+c.Value)
}

func TestALinkGivesOneSession(t *testing.T) {
	t.Parallel()
	d := startClosed(t, "--no-exec")
	waitLogged(t, d.Process, "belfry user link admin --data "+d.Dir)
	token := d.user("ada", "viewer")
	page, secret, _ := strings.Cut(d.do("user.link", `{"id":"ada"}`)["url"], "#")
	cookie := d.logIn(`{"link":"` + secret + `"}`)
	if page != "http://"+d.HTTP+"/login" || !cookie.HttpOnly || cookie.SameSite != http.SameSiteStrictMode || cookie.MaxAge != 30*24*3600 {
		t.Errorf("got the page %s and the cookie %s", page, cookie)
	}
	d.unchanged(func() {
		for _, body := range []string{`{"link":"` + secret + `"}`, `{"link":"` + cookie.Value + `"}`, `{"link":"x"}`, `{"user":"admin","token":"` + token + `"}`} {
			if a := d.send("POST /api/session", body); !a.refusedWith(api.Unauthorized) || a.sessionCookie() != nil {
				t.Errorf("%s: got %d %s, want unauthorized", body, a.status, a.body)
			}
		}
		for _, site := range [][]string{{"Sec-Fetch-Site", "same-site"}, {"Origin", "http://127.0.0.1:1"}} {
			for _, route := range []string{"POST /api/user/token_create", "GET /api/changes", "GET /api/session", "DELETE /api/session"} {
				if a := d.send(route, "{}", withCookie(cookie, site...)...); !a.refusedWith(api.Forbidden) {
					t.Errorf("%s with %v: got %d %s, want forbidden", route, site, a.status, a.body)
				}
			}
		}
	})

	loggedIn := func(c *http.Cookie) bool {
		return strings.Contains(d.send("GET /api/session", "", withCookie(c, basic("proxy", "password")...)...).body, `"user":"ada"`)
	}
	ofToken := d.logIn(`{"user":"Ada","token":" ` + token + ` "}`)
	if !loggedIn(cookie) || !loggedIn(ofToken) {
		t.Fatal("a session does not know ada")
	}
	if d.do("user.token_delete", `{"token":"`+token+`"}`); !loggedIn(cookie) || loggedIn(ofToken) {
		t.Error("the token's session must end with it, and no other")
	}
	if d.send("DELETE /api/session", "", withCookie(cookie)...); loggedIn(cookie) {
		t.Error("a copy of the cookie works after the logout")
	}
	cluster.Judge(t, d.log)
}

func TestAnOpenBelfryChecksOnlyItsOwnTokens(t *testing.T) {
	t.Parallel()
	p := cluster.New(t, "--no-exec")
	p.Start()
	d := doorsOf(t, p)
	viewer := d.user("ada", "viewer")
	old := d.logIn(`{"token":"` + viewer + `"}`)
	d.send("DELETE /api/session", "", withCookie(old)...)
	for name, c := range map[string]struct {
		headers []string
		status  int
	}{
		"the password of a proxy": {append(basic("ops", "secret"), "User-Agent", "billing/1.0"), 200}, "an old cookie": {withCookie(old), 200},
		"a viewer's token": {bearer(viewer), 403}, "a wrong token": {bearer(viewer + "A"), 401}, "a cut token": {bearer(viewer[:20]), 401},
	} {
		if a := d.send("POST /api/audit/events", "{}", c.headers...); a.status != c.status {
			t.Errorf("%s: got %d %s, want %d", name, a.status, a.body, c.status)
		}
	}
	nc, err := nats.Connect(d.URL, nats.Name("mailer"))
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	if out, _, _ := d.Belfry("cluster", "status"); !strings.Contains(out, "mailer") || !strings.Contains(out, "billing/1.0") {
		t.Errorf("cluster status does not name the clients without a token:\n%s", out)
	}
}

func TestNoTokenIsWrittenAnywhere(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	d := startClosed(t, "--no-exec", "--log-level", "debug")
	token := d.user("ada", "editor")
	_, link, _ := strings.Cut(d.do("user.link", `{"id":"ada"}`)["url"], "#")
	secrets := []string{d.admin, token, link, d.logIn(`{"link":"` + link + `"}`).Value, d.logIn(`{"token":"` + token + `"}`).Value}
	for _, wrong := range []nats.Option{nats.UserInfo("admin", token), nats.UserInfo(token, "ada"), nats.Token(link)} {
		if _, err := nats.Connect(d.URL, wrong); err == nil {
			t.Error("NATS has admitted wrong credentials")
		}
	}
	d.send("GET /status", "", basic(token, "ada")...)
	d.send("POST /api/session", `{"user":"`+token+`","token":"`+token+`"}`)
	d.send("POST /api/user/token_delete", `{"id":"`+d.admin+`"}`, bearer(token)...)
	d.do("user.token_delete", `{"token":"`+token+`"}`)

	file := filepath.Join(t.TempDir(), "backup")
	backup := exec.Command(cluster.Binary(t), "backup", file)
	backup.Env = append(os.Environ(), "BELFRY_NATS="+d.URL, "BELFRY_TOKEN="+d.admin)
	if out, err := backup.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	places := map[string][]byte{"the backup": unpack.Backup(t, file)}
	for _, c := range cluster.Commits(t, d.log) {
		places["the log"] = append(places["the log"], c.Body...)
	}
	for name, content := range places {
		if !bytes.Contains(content, []byte(api.HashToken(token))) {
			t.Errorf("%s lacks the hash, so the search would find nothing", name)
		}
	}
	if err := d.Stop(); err != nil {
		t.Fatal(err)
	}
	places["the node's log"] = []byte(d.Stderr())
	_ = filepath.WalkDir(d.Dir, func(path string, _ fs.DirEntry, _ error) error {
		places[path], _ = os.ReadFile(path)
		return nil
	})
	for name, content := range places {
		for _, secret := range secrets {
			if bytes.Contains(content, []byte(secret[strings.LastIndex(secret, "_")+1:])) {
				t.Errorf("%s holds the token %s", name, secret)
			}
		}
	}
}
