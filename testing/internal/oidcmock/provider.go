package oidcmock

import (
	"cmp"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"encoding/json/v2"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"golang.org/x/oauth2"
)

const (
	client = "belfry"
	secret = "Q~8s.e-c_r+e/t" // with characters that HTTP Basic must escape
)

// Claims are those of an ID token or of userinfo.
type Claims map[string]any

// Person has an account at a provider.
type Person struct {
	Subject, Given, Family, Email string
	Groups                        []string
	// Token and Userinfo add claims, as optional claims and custom mappings do.
	Token, Userinfo Claims
}

// Settings are what a test can change while a Provider runs.
type Settings struct {
	// Person logs in next.
	Person Person
	// Error and Description refuse the next logins.
	Error, Description string
	// Status replaces all responses whose path ends with a key, as a proxy does during an outage.
	Status map[string]int
	// Issuer replaces the one that the provider publishes.
	Issuer string
	// Algorithm replaces the one that the provider publishes.
	Algorithm string
	// Secret replaces that of the client.
	Secret string
}

// Provider is a running mock.
type Provider struct {
	// Root is the address of its server, and Issuer the value of --oidc-issuer.
	Root, Issuer string

	vendor     Vendor
	key        crypto.Signer
	secretFile string

	mu       sync.Mutex
	settings Settings
	codes    map[string]grant
	accesses map[string]grant // by access token
}

// grant is one login.
type grant struct {
	person  Person
	request url.Values
}

func (g grant) scopes() []string { return strings.Fields(g.request.Get("scope")) }

// Start runs a provider on loopback until the test ends.
func Start(t testing.TB, vendor Vendor) *Provider {
	t.Helper()
	p := &Provider{vendor: vendor, secretFile: filepath.Join(t.TempDir(), "secret"), codes: map[string]grant{}, accesses: map[string]grant{}}

	var err error
	if vendor.algorithm == "ES256" {
		p.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	} else {
		p.key, err = rsa.GenerateKey(rand.Reader, 2048)
	}
	if err == nil {
		err = os.WriteFile(p.secretFile, []byte(secret), 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}

	server := httptest.NewUnstartedServer(http.HandlerFunc(p.serve))
	p.Root = "http://" + server.Listener.Addr().String()
	p.Issuer = p.Root + vendor.issuerPath
	server.Start()
	t.Cleanup(server.Close)
	return p
}

// Flags returns the flags with which a node uses the provider. The issuer comes last.
func (p *Provider) Flags() []string {
	return []string{"--oidc-client", client, "--oidc-secret-file", p.secretFile, "--oidc-issuer", p.Issuer}
}

// Set replaces all settings.
func (p *Provider) Set(settings Settings) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.settings = settings
}

func (p *Provider) serve(w http.ResponseWriter, r *http.Request) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for suffix, status := range p.settings.Status {
		if strings.HasSuffix(r.URL.Path, suffix) {
			http.Error(w, "<html>no backend</html>", status)
			return
		}
	}

	switch base, isDiscovery := strings.CutSuffix(r.URL.Path, "/.well-known/openid-configuration"); {
	case isDiscovery:
		p.discovery(w, base)
	case r.URL.Path == "/authorize":
		p.authorize(w, r)
	case r.URL.Path == "/token":
		p.token(w, r)
	case r.URL.Path == "/userinfo":
		p.userinfo(w, r)
	default:
		keys := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: p.key.Public(), KeyID: "k", Algorithm: p.vendor.algorithm}}}
		keys.ServeHTTP(w, r)
	}
}

func reply(w http.ResponseWriter, status int, body Claims) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.MarshalWrite(w, body) // the node reports a broken response
}

func (p *Provider) discovery(w http.ResponseWriter, base string) {
	issuer, known := p.vendor.otherIssuers[base]
	if base == strings.TrimSuffix(p.vendor.issuerPath, "/") {
		issuer = p.vendor.issuerPath
	} else if !known {
		reply(w, http.StatusNotFound, Claims{"error": "not_found"})
		return
	}

	reply(w, http.StatusOK, Claims{
		"issuer": cmp.Or(p.settings.Issuer, p.Root+issuer), "jwks_uri": p.Root + "/keys",
		"authorization_endpoint": p.Root + "/authorize", "token_endpoint": p.Root + "/token", "userinfo_endpoint": p.Root + "/userinfo",
		"scopes_supported": p.vendor.scopes, "id_token_signing_alg_values_supported": []string{cmp.Or(p.settings.Algorithm, p.vendor.algorithm)},
	})
}

func (p *Provider) authorize(w http.ResponseWriter, r *http.Request) {
	login := grant{p.settings.Person, r.URL.Query()}
	back := url.Values{"state": {r.FormValue("state")}}
	unknown := func(scope string) bool { return !slices.Contains(p.vendor.scopes, scope) }

	switch {
	case p.settings.Error != "":
		back.Set("error", p.settings.Error)
		back.Set("error_description", p.settings.Description)
	case slices.ContainsFunc(login.scopes(), unknown):
		back.Set("error", "invalid_scope")
	default:
		back.Set("code", rand.Text())
		p.codes[back.Get("code")] = login
	}
	http.Redirect(w, r, r.FormValue("redirect_uri")+"?"+back.Encode(), http.StatusFound)
}

func (p *Provider) token(w http.ResponseWriter, r *http.Request) {
	_, escaped, _ := r.BasicAuth()
	shown, _ := url.QueryUnescape(escaped) // a damaged one is wrong
	if cmp.Or(shown, r.FormValue("client_secret")) != cmp.Or(p.settings.Secret, secret) {
		reply(w, http.StatusUnauthorized, Claims{"error": "invalid_client", "error_description": "The client secret is invalid."})
		return
	}

	login, known := p.codes[r.FormValue("code")]
	delete(p.codes, r.FormValue("code"))
	if !known || oauth2.S256ChallengeFromVerifier(r.FormValue("code_verifier")) != login.request.Get("code_challenge") {
		reply(w, http.StatusBadRequest, Claims{"error": "invalid_grant"})
		return
	}

	claims := p.vendor.token(login)
	maps.Copy(claims, Claims{"iss": p.Issuer, "aud": client, "sub": login.person.Subject, "nonce": login.request.Get("nonce"), "exp": time.Now().Add(time.Hour).Unix()})
	maps.Copy(claims, login.person.Token)
	raw, _ := json.Marshal(claims) // plain values

	access := rand.Text()
	p.accesses[access] = login
	reply(w, http.StatusOK, Claims{"access_token": access, "token_type": "Bearer", "id_token": oidctest.SignIDToken(p.key, "k", p.vendor.algorithm, string(raw))})
}

func (p *Provider) userinfo(w http.ResponseWriter, r *http.Request) {
	login, known := p.accesses[strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")]
	if !known {
		reply(w, http.StatusUnauthorized, Claims{"error": "invalid_token"})
		return
	}

	claims := p.vendor.userinfo(login)
	claims["sub"] = login.person.Subject
	maps.Copy(claims, login.person.Userinfo)
	reply(w, http.StatusOK, claims)
}
