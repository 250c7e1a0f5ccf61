package service

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/access"
	"github.com/belfryhq/belfry/testing/memlog"
)

const (
	someIdentity  = "k3j4h5g6f7d2s7a2"
	otherIdentity = "aaaaaaaaaaaaaaaa"
)

// logInPerson does what the HTTP port does after a provider has described a person.
func (c *testCluster) logInPerson(user, person string) error {
	_, err := c.askAs(user, "a", "session.begin", `{"hash":"`+api.HashToken(person)+`","name":"","person":{"role":"none",`+person+`}}`)
	return err
}

func TestBadLinksOfIdentitiesStoreNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		created := "grace-" + someIdentity
		if err := c.logInPerson(created, `"name":"Grace"`); err != nil {
			t.Fatal(err)
		}
		c.must("a", "user.create", "", `{"id":"ci-productiondeploy"}`)
		for n := range api.IdentitiesMax {
			c.must("a", "user.identity_link", "", fmt.Sprintf(`{"id":"admin","issuer":"https://login.example","subject":"%d"}`, n))
		}
		before, _ := c.log.Info(t.Context())

		for _, bad := range []struct {
			verb, body string
			want       api.Code
		}{
			{"link", `{"id":"nobody","identity":"` + otherIdentity + `"}`, api.NotFound},
			{"link", `{"id":"admin"}`, api.Invalid},
			{"link", `{"id":"admin","subject":"1"}`, api.Invalid},
			{"link", `{"id":"admin","identity":"` + otherIdentity + `","subject":"1"}`, api.Invalid},
			{"link", `{"id":"admin","identity":"grace@example.com"}`, api.Invalid},
			{"link", `{"id":"admin","identity":"ci-productiondeploy"}`, api.Invalid},
			{"link", `{"id":"admin","identity":"` + otherIdentity + `"}`, api.TooLarge},
			{"link", `{"id":"` + created + `","issuer":"https://login.example","subject":"1"}`, api.AlreadyExists},
			{"unlink", `{"id":"admin","identity":"` + otherIdentity + `"}`, api.NotFound},
			{"unlink", `{"id":"` + created + `","identity":"` + someIdentity + `"}`, api.IllegalTransition},
			{"list", `{"id":"nobody"}`, api.NotFound},
		} {
			if _, err := c.ask("a", "user.identity_"+bad.verb, "", bad.body); !api.Is(err, bad.want) {
				t.Errorf("%s %s: got %v, want %s", bad.verb, bad.body, err, bad.want)
			}
		}

		// The HTTP port has seen a link that has ended since.
		if err := c.logInPerson("admin", `"linked":"`+otherIdentity+`"`); !api.Is(err, api.Unauthorized) {
			t.Errorf("a login without its link: got %v, want unauthorized", err)
		}
		c.must("a", "user.identity_link", "", `{"id":"admin","issuer":"https://login.example","subject":"1"}`) // again

		if after, _ := c.log.Info(t.Context()); after.LastSeq != before.LastSeq {
			t.Errorf("the log has grown from %d to %d", before.LastSeq, after.LastSeq)
		}

		// The hints of the refusals: unlink one first, and link it to another user.
		c.must("a", "user.identity_unlink", "", `{"id":"admin","identity":"`+access.IdentityOf("https://login.example", "1")+`"}`)
		c.must("a", "user.identity_link", "", `{"id":"admin","identity":"`+created+`"}`)
	})
}

func TestALoginRefreshesOnlyWhatIsSafe(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		user := "grace-" + someIdentity
		c.must("a", "user.create", "", `{"id":"ann","name":"Ann","email":"ann@example.com"}`)

		for _, step := range []struct{ person, want string }{
			{`"name":"grace@example.com","email":"grace@example.com","verified":true`, user + " grace@example.com"},
			{`"name":"Grace","email":"grace@example.com","verified":true`, "Grace grace@example.com"},
			{`"name":"Hopper","email":"hopper@example.com","verified":true`, "Hopper hopper@example.com"},
			{`"name":"","email":"","verified":true`, "Hopper hopper@example.com"},
			{`"name":"Ann","email":"ANN@example.com","verified":true`, "Hopper hopper@example.com"},
			{`"name":"ann","email":"chosen@example.com"`, "Hopper hopper@example.com"},
			{`"name":"a\nb"`, "Hopper hopper@example.com"},
			{`"name":"new@example.com","email":"new@example.com","verified":true`, "Hopper new@example.com"},
			{`"name":"New@Example.com","email":"new@example.com","verified":true`, "Hopper new@example.com"},
			{`"name":"Hopper (private@example.org)"`, "Hopper new@example.com"},
			{`"name":"Hopper @ Navy"`, "Hopper @ Navy new@example.com"},
		} {
			if err := c.logInPerson(user, step.person); err != nil {
				t.Fatal(err)
			}

			record, _ := c.ask("a", "user.get", "", `{"id":"`+user+`"}`)
			if got := field(t, record, "name") + " " + field(t, record, "email"); got != step.want {
				t.Errorf("after %s the user is %s, want %s", step.person, got, step.want)
			}
		}
	})
}

func TestAnErasureKeepsOnlyCurrentLinksAndAddresses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a")
		defer c.stop()
		c.must("a", "user.create", "", `{"id":"gone"}`)
		c.must("a", "user.identity_link", "", `{"id":"gone","identity":"`+otherIdentity+`"}`)
		c.must("a", "user.delete", "", `{"id":"gone"}`)
		c.must("a", "user.identity_link", "", `{"id":"admin","identity":"`+someIdentity+`"}`)
		for _, email := range []string{"former@example.com", "current@example.com"} {
			if err := c.logInPerson("admin", `"linked":"`+someIdentity+`","verified":true,"email":"`+email+`"`); err != nil {
				t.Fatal(err)
			}
		}

		c.mark()
		c.cut()

		var log strings.Builder
		info, _ := c.log.Info(t.Context())
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		_ = c.log.Follow(ctx, info.FirstSeq, func(m eventlog.Message) error { // the cancel ends it
			log.Write(m.Body)
			if m.Seq == info.LastSeq {
				cancel()
			}
			return nil
		})

		for text, want := range map[string]bool{otherIdentity: false, "former@": false, `"identities":["` + someIdentity: true, "current@": true} {
			if got := strings.Contains(log.String(), text); got != want {
				t.Errorf("the log has %s: %v, want %v", text, got, want)
			}
		}

		c.start("b", memlog.Faults{}) // it folds only what is left
		c.must("a", "user.identity_unlink", "", `{"id":"admin","identity":"`+someIdentity+`"}`)
		if tokens, err := c.ask("b", "user.token_list", "", `{"strong":true}`); string(tokens) != `{"tokens":[]}` {
			t.Errorf("got %s, %v after the unlink, want no session", tokens, err)
		}
	})
}
