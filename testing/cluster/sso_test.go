package cluster_test

import (
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/oidcmock"
)

func grace(groups ...string) oidcmock.Person {
	return oidcmock.Person{Subject: "00u5t60iloOHN9pBi0h7", Given: "Grace", Family: "Hopper", Email: "grace@example.com", Groups: groups}
}

func wantPerson(t *testing.T, user map[string]string, want string) {
	t.Helper()
	if got := fmt.Sprintf("%s (%s) <%s>", user["name"], user["last_name"], user["email"]); got != want {
		t.Errorf("the user is %s, want %s", got, want)
	}
}

func TestSSOWithEntra(t *testing.T) {
	const group = "0b7d2c54-1e9f-4a36-8c70-5d4e3f2a1b09"
	s := startSSO(t, oidcmock.Entra(), "--oidc-domain", "example.com", "--oidc-group", group)
	person := grace(group)

	s.wantRefusal(oidcmock.Settings{Person: person}, "restricted", "add --oidc-trust-email")

	person.Token = oidcmock.Claims{"xms_edov": true}
	wantPerson(t, s.admitted(person), "Grace Hopper (Hopper) <grace@example.com>")

	person.Groups = append(slices.Repeat([]string{"other"}, 200), group)
	s.wantRefusal(oidcmock.Settings{Person: person}, "setup", "use app roles with --oidc-groups-claim roles")

	s.restartWith("--oidc-groups-claim", "roles", "--oidc-group", "Belfry.User", "--oidc-trust-email")
	s.wantRefusal(oidcmock.Settings{Person: person}, "restricted", `sent nothing in the claim \"roles\"`)

	person.Token = oidcmock.Claims{"roles": []string{"Belfry.User"}}
	person.Email = ""
	s.wantRefusal(oidcmock.Settings{Person: person}, "restricted", "give the person one there")

	person.Email = "hopper@EXAMPLE.com"
	wantPerson(t, s.admitted(person), "Grace Hopper (Hopper) <hopper@EXAMPLE.com>")
	cluster.Judge(t, s.log)
}

func TestSSOWithOkta(t *testing.T) {
	s := startSSO(t, oidcmock.Okta(), "--oidc-domain", "example.com", "--oidc-group", "Ops, Europe")
	person := grace("Everyone", "Ops, Europe")

	first := s.admitted(person)
	wantPerson(t, first, "Grace Hopper (Hopper) <grace@example.com>")

	person.Family = "Murray"
	person.Email = "murray@example.com"
	again := s.admitted(person)
	wantPerson(t, again, "Grace Murray (Murray) <murray@example.com>")
	if again["id"] != first["id"] {
		t.Errorf("the person is %s after the change, want %s", again["id"], first["id"])
	}

	// The user exists, and each login is checked all the same.
	refused := s.wantRefusal(oidcmock.Settings{Person: grace("Everyone", "Ops")}, "restricted", `such as [\"Everyone\" \"Ops\"], include no --oidc-group`)
	s.wantAnotherAccount(refused, person)

	s.wantRefusal(oidcmock.Settings{Person: person, Status: map[string]int{"/userinfo": http.StatusBadGateway}}, "provider", "read userinfo: 502")
	s.wantRefusal(oidcmock.Settings{Person: person, Secret: "renewed"}, "setup", "The client secret is invalid.")

	person.Userinfo = oidcmock.Claims{"sub": "another"}
	s.wantRefusal(oidcmock.Settings{Person: person}, "invalid", "userinfo names another subject")

	person.Userinfo = nil
	person.Email = "grace@eu.example.com"
	s.wantRefusal(oidcmock.Settings{Person: person}, "restricted", `at \"eu.example.com\": to let them in, add that as --oidc-domain`)

	s.restartWith("--oidc-domain", "eu.example.com")
	wantPerson(t, s.admitted(person), "Grace Murray (Murray) <grace@eu.example.com>")
	cluster.Judge(t, s.log)
}

// wantAnotherAccount follows the login page's hint. Without a prompt, a provider uses the account of its session again.
func (s sso) wantAnotherAccount(refused *ssoBrowser, other oidcmock.Person) {
	s.t.Helper()
	s.provider.Set(oidcmock.Settings{Person: other})

	page := refused.begin("/")
	refused.finish(page)
	if !strings.Contains(page, "prompt=login") || !refused.session().LoggedIn {
		s.t.Errorf("the login after a refusal goes to %s and ends at %s, want a prompt and a session", page, refused.at)
	}

	if later := refused.begin("/"); strings.Contains(later, "prompt=") {
		s.t.Errorf("a later login goes to %s, want no prompt", later)
	}
}

func TestSSOWithAuthentik(t *testing.T) {
	provider, node := prepareSSO(t, oidcmock.Authentik(), "--oidc-group", "ops")

	provider.Set(oidcmock.Settings{Issuer: provider.Root + "/"})
	node.Start()
	sso{doorsOf(t, node), provider}.waitForLog("a different issuer for each provider")
	node.Kill()

	unsigned := oidcmock.Settings{Person: grace("ops"), Algorithm: "HS256"}
	provider.Set(unsigned)
	node.Start()
	s := sso{doorsOf(t, node), provider}
	s.waitForLog("give it an RSA or EC signing key")
	s.wantRefusal(unsigned, "setup", "refused a caller")

	wantPerson(t, s.admitted(grace("ops")), "Grace Hopper () <>")

	s.restartWith("--oidc-trust-email")
	wantPerson(t, s.admitted(grace("ops")), "Grace Hopper () <grace@example.com>")
}

func TestSSOStartNamesTheRightIssuer(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		vendor oidcmock.Vendor
		path   string
	}{
		"Authentik without its slash": {oidcmock.Authentik(), "/application/o/belfry"},
		"Okta with a slash":           {oidcmock.Okta(), "/"},
		"Okta's settings":             {oidcmock.Okta(), "/.well-known/openid-configuration"},
		"Entra for all tenants":       {oidcmock.Entra(), "/common/v2.0"},
		"Entra by its domain":         {oidcmock.Entra(), "/example.onmicrosoft.com/v2.0"},
	} {
		t.Run(name, func(t *testing.T) {
			provider, node := prepareSSO(t, c.vendor)
			issuer := &node.Args[len(node.Args)-1]
			*issuer = provider.Root + c.path

			node.Start()
			s := sso{doorsOf(t, node), provider}
			s.waitForLog("use --oidc-issuer")
			s.wantRefusal(oidcmock.Settings{Person: grace()}, "setup", "refused a caller")

			hint := regexp.MustCompile(`use --oidc-issuer ([^\s",]+)`).FindStringSubmatch(node.Stderr())
			*issuer = strings.ReplaceAll(hint[1], "TENANT_ID", oidcmock.Tenant)
			s.restartWith()
			s.admitted(grace())
		})
	}
}

func TestSSOOutagesKeepNoNodeFromStarting(t *testing.T) {
	provider, node := prepareSSO(t, oidcmock.Okta())
	down := oidcmock.Settings{Status: map[string]int{"": http.StatusNotFound}}
	provider.Set(down)

	node.Start()
	s := sso{doorsOf(t, node), provider}
	s.waitForLog("single sign-on does not work yet")
	s.wantRefusal(down, "provider", "refused a caller")

	b := s.logInWith(oidcmock.Settings{Person: grace(), Status: map[string]int{"/userinfo": http.StatusUnauthorized}})
	if b.session().Name != "Grace Hopper" {
		t.Errorf("without userinfo, the login ends at %s, want a session from the ID token", b.at)
	}
	s.waitForLog("has used only the ID token")

	wantPerson(t, s.admitted(grace()), "Grace Hopper (Hopper) <grace@example.com>")
}

func TestSSOInSeveralTabs(t *testing.T) {
	s := startSSO(t, oidcmock.Okta())
	s.provider.Set(oidcmock.Settings{Person: grace()})

	for _, order := range [][]string{{"/runs", "/items"}, {"/items", "/runs"}} {
		b := newSSOBrowser(t, s.HTTP)
		pages := map[string]string{}
		pages["/runs"] = b.begin("/runs")
		pages["/items"] = b.begin("/items")
		b.get("http://"+s.HTTP+"/oidc/callback?state=stale&code=c", nil)

		for _, next := range order {
			b.finish(pages[next])
			if b.at != next {
				t.Errorf("in the order %v, a login ends at %s, want %s", order, b.at, next)
			}
		}
	}

	b := newSSOBrowser(t, s.HTTP)
	var pages []string
	for range 100 {
		pages = append(pages, b.begin("/runs"))
	}

	if header := fmt.Sprint(b.client.Jar.Cookies(&url.URL{Scheme: "http", Host: s.HTTP, Path: "/oidc/callback"})); len(header) > 8000 {
		t.Errorf("abandoned logins leave %d bytes of cookies, more than nginx accepts", len(header))
	}
	b.finish(pages[90])
	if b.at != "/runs" {
		t.Errorf("one of the last ten logins ends at %s, want /runs", b.at)
	}
}

func TestSSOLogsEachErrorDescriptionAsText(t *testing.T) {
	s := startSSO(t, oidcmock.Entra())

	for _, c := range []struct{ code, description, reason, logged string }{
		{"access_denied", "AADSTS50105: not assigned\r\nlevel=ERROR \x1b[2J<b>", "denied", `AADSTS50105: not assigned\\r\\nlevel=ERROR \\x1b[2J<b>`},
		{"access_denied", "AADSTS53003: blocked" + strings.Repeat("x", 5000), "denied", "AADSTS53003: blocked"},
		{"invalid_scope", "AADSTS70011: scope", "setup", "AADSTS70011: scope"},
	} {
		b := s.wantRefusal(oidcmock.Settings{Error: c.code, Description: c.description}, c.reason, c.logged)
		if strings.Contains(b.at, "AADSTS") {
			t.Errorf("the browser is sent to %s, want no text of the provider", b.at)
		}
	}

	if strings.Contains(s.Stderr(), strings.Repeat("x", 1000)) {
		t.Error("the log has all of a long description, want its beginning")
	}
}
