package cluster_test

import (
	"crypto/rand"
	"crypto/rsa"
	"encoding/json/v2"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/oauth2"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/setting"
)

// provider is a mock of OpenID Connect. It answers any code with the ID token that the test has set.
type provider struct {
	*httptest.Server
	key                *rsa.PrivateKey
	idToken, challenge atomic.Value
}

func rsaKey(t *testing.T) *rsa.PrivateKey {
	t.Helper()
	key, err := rsa.GenerateKey(rand.Reader, 2048)
	if err != nil {
		t.Fatal(err)
	}
	return key
}

func startProvider(t *testing.T) *provider {
	t.Helper()
	p := &provider{key: rsaKey(t)}
	keys := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: p.key.Public(), KeyID: "k", Algorithm: "RS256"}}}
	p.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch _, secret, _ := r.BasicAuth(); {
		case r.URL.Path != "/token":
			keys.ServeHTTP(w, r)
		case secret != "client-secret" || oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) != p.challenge.Load():
			http.Error(w, "wrong client", http.StatusUnauthorized)
		default:
			w.Header().Set("Content-Type", "application/json")
			_ = json.MarshalWrite(w, map[string]any{"access_token": "a", "token_type": "Bearer", "id_token": p.idToken.Load()})
		}
	}))
	t.Cleanup(p.Close)
	keys.SetIssuer(p.URL)
	return p
}

// logIn goes the way of a browser, and returns the answer at its end. changed replaces claims; "state" replaces that.
func (p *provider) logIn(d doors, next string, key *rsa.PrivateKey, changed map[string]any) httpAnswer {
	d.t.Helper()
	begun := d.send("GET /oidc/login?next="+url.QueryEscape(next), "")
	to, err := url.Parse(begun.header.Get("Location"))
	if err != nil || to.Query().Get("redirect_uri") != "https://belfry.example.com/oidc/callback" {
		d.t.Fatalf("got %d to %v, want the provider", begun.status, to)
	}
	claims := map[string]any{
		"iss": p.URL, "aud": "belfry", "sub": "1", "exp": time.Now().Add(time.Hour).Unix(), "nonce": to.Query().Get("nonce"), "state": to.Query().Get("state"),
		"name": "Grace Hopper", "email": "grace@example.com",
	}
	maps.Copy(claims, changed)
	raw, _ := json.Marshal(claims)
	p.idToken.Store(oidctest.SignIDToken(key, "k", "RS256", string(raw)))
	p.challenge.Store(to.Query().Get("code_challenge"))
	cookie, _, _ := strings.Cut(begun.header.Get("Set-Cookie"), ";")
	return d.send("GET /oidc/callback?code=c&state="+claims["state"].(string), "", "Cookie", cookie)
}

func TestOpenIDConnect(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	p, secret := startProvider(t), filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("\uFEFFclient-secret\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	d := startClosed(t, "--no-exec", "--url", "https://belfry.example.com", "--oidc-issuer", p.URL, "--oidc-client", "belfry", "--oidc-secret-file", secret)
	d.do("user.update", `{"id":"admin","email":"root@example.com"}`)

	d.unchanged(func() {
		for name, c := range map[string]struct {
			key     *rsa.PrivateKey
			changed map[string]any
			failed  string
		}{
			"another key":                  {rsaKey(t), nil, "invalid"},
			"another audience":             {p.key, map[string]any{"aud": "other"}, "invalid"},
			"another issuer":               {p.key, map[string]any{"iss": "https://other.example.com"}, "invalid"},
			"another nonce":                {p.key, map[string]any{"nonce": "other"}, "invalid"},
			"another state":                {p.key, map[string]any{"state": "other"}, "invalid"},
			"no subject":                   {p.key, map[string]any{"sub": ""}, "invalid"},
			"an old answer":                {p.key, map[string]any{"exp": time.Now().Add(-time.Hour).Unix()}, "invalid"},
			"admin's e-mail":               {p.key, map[string]any{"email": "Root@example.com", "email_verified": true}, "taken"},
			"admin's e-mail, not verified": {p.key, map[string]any{"email": "root@example.com"}, "taken"},
		} {
			if a := p.logIn(d, "/", c.key, c.changed); a.sessionCookie() != nil || !strings.HasPrefix(a.header.Get("Location"), "/login?failed="+c.failed) {
				t.Errorf("%s: got %v, want no session, and %s", name, a.header, c.failed)
			}
		}
	})

	sessionOf := func(next, wantNext string, changed map[string]any) (session api.Session) {
		t.Helper()
		a := p.logIn(d, next, p.key, changed)
		if a.sessionCookie() == nil || !a.sessionCookie().Secure || a.header.Get("Location") != wantNext {
			t.Fatalf("got %v, want a session and the way to %s:\n%s", a.header, wantNext, d.Stderr())
		}
		_ = json.Unmarshal([]byte(d.send("GET /api/session", "", withCookie(a.sessionCookie())...).body), &session)
		return session
	}
	first := sessionOf("/runs/run_1?tab=steps", "/runs/run_1?tab=steps", nil)
	if !strings.HasPrefix(first.User, "grace-") || first.Role != "none" || len(first.Ask) != 1 || first.Ask[0] != "admin <root@example.com>" {
		t.Errorf("got the session %+v, want a new user with the role none, who is told of admin", first)
	}
	var listed api.Tokens
	_ = json.Unmarshal([]byte(d.send("POST /api/user/token_list", `{"id":"`+first.User+`"}`, bearer(d.admin)...).body), &listed)
	if len(listed.Tokens) != 1 || listed.Tokens[0].Expires.Std().Sub(listed.Tokens[0].CreatedDate.Std()) != 12*time.Hour {
		t.Errorf("got %+v, want one session of 12 hours", listed)
	}
	d.do("user.set_role", `{"id":"`+first.User+`","role":"viewer"}`)
	if again := sessionOf("//other.example.com", "/", map[string]any{"email": "root@example.com"}); again.User != first.User || again.Role != "viewer" {
		t.Errorf("the same subject with another e-mail has got %+v, want %s as viewer", again, first.User)
	}
	if other := sessionOf("/\\other.example.com", "/", map[string]any{"sub": "2", "name": "admin", "email": "other@example.com", "email_verified": true}); other.User == first.User || other.Name == "admin" {
		t.Errorf("another subject has got %+v, want a user and a name of its own", other)
	} else if got, not := d.do("user.get", `{"id":"`+other.User+`"}`)["email"], d.do("user.get", `{"id":"`+first.User+`"}`)["email"]; got != "other@example.com" || not != "" {
		t.Errorf("the users have the addresses %q and %q, want only the verified one", got, not)
	}
	d.do("user.delete", `{"id":"`+first.User+`"}`)
	if back := sessionOf("/", "/", nil); back.Role != "none" {
		t.Errorf("a deleted person has come back as %+v, want the role none", back)
	}
	cluster.Judge(t, d.log)
}
