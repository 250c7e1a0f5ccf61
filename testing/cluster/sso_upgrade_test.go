package cluster_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/testing/cluster"
	"github.com/belfryhq/belfry/testing/internal/oidcmock"
	"github.com/belfryhq/belfry/testing/setting"
	"github.com/belfryhq/belfry/testing/wait"
)

// A login of the first release with single sign-on has created a user. The person's issuer and subject still lead to it.
// The archive also has the user's id and the provider's issuer.
func TestUpgradesKeepTheUsersOfSSO(t *testing.T) {
	provider, node := prepareSSO(t, oidcmock.Okta())
	dir := loadRelease(t, releaseOfBackups, "sso", node)
	user := string(must[[]byte](t)(os.ReadFile(filepath.Join(dir, "user"))))
	formerIssuer := string(must[[]byte](t)(os.ReadFile(filepath.Join(dir, "issuer"))))

	node.Start()
	s := sso{doorsOf(t, node), provider}
	link := func(issuer string) {
		s.do("user.identity_link", fmt.Sprintf(`{"id":%q,"issuer":%q,"subject":%q}`, user, issuer, grace().Subject))
	}

	// A link stores nothing if the identity already leads to the user.
	s.unchanged(func() { link(formerIssuer) })

	// The provider has another port than in the stored data, and so another issuer.
	link(provider.Issuer)
	if got := s.admitted(grace())["id"]; got != user {
		t.Errorf("the person logs in as %s, want %s", got, user)
	}
	cluster.Judge(t, s.log)
}

func TestUpgradesKeepSSOWorking(t *testing.T) {
	setting.Long(t)
	t.Parallel()
	provider := oidcmock.Start(t, oidcmock.Okta())
	m := cluster.NewMembers(t, 3, slices.Concat([]string{"--no-exec", "--url", "http://localhost"}, provider.Flags())...)
	key := clusterkey.New()
	for _, p := range m.Nodes {
		if err := errors.Join(os.MkdirAll(p.Dir, 0o700), key.Create(filepath.Join(p.Dir, clusterkey.File))); err != nil {
			t.Fatal(err)
		}
	}

	old, current := m.Nodes[0], m.Nodes[1]
	old.Program = cluster.LastRelease(t)
	m.Start()
	s := sso{doorsOf(t, current), provider}
	person := grace()

	var user string
	for _, leader := range []*cluster.Process{old, current} {
		wait.Until(t, leader.Name+" leads", func() bool {
			s.send("POST /api/cluster/transfer", `{"to":"`+leader.Name+`"}`, bearer(s.admin)...)
			return strings.Contains(s.send("GET /status", "", bearer(s.admin)...).body, `"leader":"`+leader.Name+`"`)
		})

		person.Family = leader.Name
		provider.Set(oidcmock.Settings{Person: person})
		logInAcross(t, old, current)
		user = logInAcross(t, current, old)
	}

	if got := logInAcross(t, old, old); got != user {
		t.Errorf("the former release logs the person in as %s, want %s", got, user)
	}
	wantPerson(t, s.do("user.get", `{"id":"`+user+`"}`), "Grace n2 (n2) <grace@example.com>")

	link := func() httpAnswer {
		return s.send("POST /api/user/identity_link", `{"id":"admin","identity":"`+user+`"}`, bearer(s.admin)...)
	}

	if err := old.Stop(); err != nil {
		t.Fatal(err)
	}
	old.Program = ""
	old.Start()

	wait.Until(t, "the link is stored", func() bool { return link().status == http.StatusOK })
	if got := logInAcross(t, old, old); got != api.Admin {
		t.Errorf("after the link the person is %s, want admin", got)
	}
	cluster.Judge(t, s.log)
}

// logInAcross begins a login on one node and finishes it on another, as behind a load balancer. It returns the user.
func logInAcross(t *testing.T, from, to *cluster.Process) string {
	t.Helper()
	var b *ssoBrowser

	// A login also fails with the reason "provider" if the cluster cannot store the session, as during an election.
	wait.Until(t, "the provider and the cluster are available for a login", func() bool {
		b = newSSOBrowser(t, from.HTTP)
		page := b.begin("/runs")

		b.node = to.HTTP
		b.finish(page)
		return !strings.Contains(b.at, "failed=provider")
	})

	if b.at != "/runs" {
		t.Fatalf("a login from %s to %s ends at %s:\n%s", from.Name, to.Name, b.at, to.Stderr())
	}
	return b.session().User
}
