package cluster_test

import (
	"encoding/json/v2"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/oidcmock"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// sso is a node with a mock of a provider.
type sso struct {
	doors
	provider *oidcmock.Provider
}

// prepareSSO returns a provider, and a node that has not started yet.
func prepareSSO(t *testing.T, vendor oidcmock.Vendor, args ...string) (*oidcmock.Provider, *cluster.Process) {
	t.Helper()
	setting.Long(t)
	t.Parallel()

	provider := oidcmock.Start(t, vendor)
	node := cluster.New(t)
	node.Args = slices.Concat([]string{"--login", "--no-exec", "--url", "http://" + node.HTTP}, args, provider.Flags())
	return provider, node
}

func startSSO(t *testing.T, vendor oidcmock.Vendor, args ...string) sso {
	t.Helper()
	provider, node := prepareSSO(t, vendor, args...)
	node.Start()
	return sso{doorsOf(t, node), provider}
}

// restartWith adds flags to the node, as an operator does after a hint.
func (s sso) restartWith(args ...string) {
	s.t.Helper()
	if err := s.Stop(); err != nil {
		s.t.Fatal(err)
	}
	s.Args = append(s.Args, args...)
	s.Start()
}

// logIn goes through a login in a new browser.
func (s sso) logIn(person oidcmock.Person) *ssoBrowser {
	s.t.Helper()
	return s.logInWith(oidcmock.Settings{Person: person})
}

func (s sso) logInWith(settings oidcmock.Settings) *ssoBrowser {
	s.t.Helper()
	s.provider.Set(settings)

	b := newSSOBrowser(s.t, s.HTTP)
	b.finish(b.begin("/"))
	return b
}

// admitted returns the record of the user that a person logs in as.
func (s sso) admitted(person oidcmock.Person) map[string]string {
	s.t.Helper()
	b := s.logIn(person)

	user := b.session().User
	if user == "" {
		s.t.Fatalf("the login ends at %s, want a session:\n%s", b.at, s.Stderr())
	}
	return s.do("user.get", `{"id":"`+user+`"}`)
}

// wantRefusal checks that a login stores nothing, names a reason to the person, and logs a text.
func (s sso) wantRefusal(settings oidcmock.Settings, reason, logged string) (b *ssoBrowser) {
	s.t.Helper()
	s.unchanged(func() { b = s.logInWith(settings) })

	if !strings.HasPrefix(b.at, "/login?failed="+reason+"&") || b.session().LoggedIn {
		s.t.Fatalf("the login ends at %s as %q, want the failure %q:\n%s", b.at, b.session().User, reason, s.Stderr())
	}
	s.waitForLog(logged)
	return b
}

func (s sso) waitForLog(text string) {
	s.t.Helper()
	wait.Until(s.t, "the log has "+text, func() bool { return strings.Contains(s.Stderr(), text) })
}

// belfry runs a command as admin, and returns all that it prints.
func (s sso) belfry(wantSuccess bool, line string) string {
	s.t.Helper()
	cmd := exec.CommandContext(wait.Context(s.t), cluster.Binary(s.t), strings.Fields(line)...)
	cmd.Env = append(os.Environ(), "BELFRY_NATS="+s.URL, "BELFRY_TOKEN="+s.admin)

	printed, err := cmd.CombinedOutput()
	if (err == nil) != wantSuccess {
		s.t.Fatalf("belfry %s ends with %v: %s", line, err, printed)
	}
	return string(printed)
}

// ssoBrowser keeps cookies, and follows one redirect at a time.
type ssoBrowser struct {
	t      *testing.T
	client *http.Client
	node   string // host:port
	at     string // the path at which the last login has ended
}

func newSSOBrowser(t *testing.T, node string) *ssoBrowser {
	jar, _ := cookiejar.New(nil) // it never fails
	stay := func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	return &ssoBrowser{t: t, client: &http.Client{Jar: jar, CheckRedirect: stay}, node: node}
}

// get returns where a URL redirects to. It decodes the body into a value that is not nil.
func (b *ssoBrowser) get(address string, into any) string {
	b.t.Helper()
	request, err := http.NewRequestWithContext(wait.Context(b.t), http.MethodGet, address, nil)
	if err != nil {
		b.t.Fatal(err)
	}

	response, err := b.client.Do(request)
	if err != nil {
		b.t.Fatal(err)
	}
	defer response.Body.Close()

	if into != nil {
		if err := json.UnmarshalRead(response.Body, into); err != nil {
			b.t.Fatal(err)
		}
	}
	return response.Header.Get("Location")
}

// begin returns the provider's page, or a path of the node after a failure.
func (b *ssoBrowser) begin(next string) string {
	b.t.Helper()
	return b.get("http://"+b.node+"/oidc/login?next="+url.QueryEscape(next), nil)
}

// finish logs in at the provider's page, and returns to b.node.
func (b *ssoBrowser) finish(page string) {
	b.t.Helper()
	b.at = page
	if strings.HasPrefix(page, "/") {
		return
	}

	_, query, _ := strings.Cut(b.get(page, nil), "/oidc/callback")
	b.at = b.get("http://"+b.node+"/oidc/callback"+query, nil)
}

func (b *ssoBrowser) session() (session api.Session) {
	b.t.Helper()
	b.get("http://"+b.node+"/api/session", &session)
	return session
}
