package service

import (
	"context"
	"os"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/auth/secretkey"
)

func TestTheStatusComparesTheKeysOfMembersWithoutStoredSecrets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()

		want := func(problem string) {
			t.Helper()
			members := []api.NodeStatus{{Name: "a", Alive: true}, {Name: "b", Alive: true}, {Name: "down"}}

			got := strings.Join(c.nodes["a"].cluster.keys.problems(context.Background(), members), "; ")
			if !strings.Contains(got, problem) || problem == "" && got != "" || strings.Contains(got, "down") {
				t.Errorf("got the problems %q, want %q", got, problem)
			}
		}

		for _, node := range c.nodes {
			os.Remove(node.cfg.Scheduler.SecretsKey().Path)
		}
		want("")

		one := secretkey.NewText()
		other := secretkey.NewText()
		c.writeSecretsKey("a", one)
		want("node b cannot decrypt what node a encrypts, because secrets.key is missing")

		c.writeSecretsKey("b", other)
		want("node a cannot decrypt what node b encrypts, because secrets.key has another key")

		c.writeSecretsKey("a", one+other)
		c.writeSecretsKey("b", other+one)
		want("")
	})
}
