package service

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
)

func TestAnItemNamesTheOriginsOfItsEvents(t *testing.T) {
	for _, again := range []string{"keep", "replace"} {
		synctest.Test(t, func(t *testing.T) {
			c := newTestCluster(t, "a")
			defer c.stop()
			c.createFunction()
			c.tellf(`rule.create {"name":"alert","subject":"belfry.feed.*.*.failed","function":"hello","key":"k","at_most_every":"1h","again":%q}`, again)

			fails := command.FinishAttempt{Ending: command.EndedFailed}
			c.finish(c.must("a", "item.create", "", `{"name":"ann@example.com","function":"hello","after":"0s"}`), fails)
			c.call("down", "")

			want := []string{"function hello"}
			for n := range 12 {
				name := fmt.Sprintf("%0180d", n) // ten of these have room
				trigger := c.must("a", "trigger.create", "", fmt.Sprintf(`{"name":%q,"cron_schedule":"@yearly","function":"hello"}`, name))
				c.finish(c.must("a", "trigger.run", "", fmt.Sprintf(`{"id":%q}`, trigger)), fails)
				want = append(want, "schedule "+name)
			}
			c.call("down", "")

			item := c.must("a", "item.get", "", `{"key":"k"}`)
			c.finish(item, fails)
			rerun := c.must("a", "run.retry", "", fmt.Sprintf(`{"id":%q}`, eventlog.RunOfItem(item)))

			err := c.leader.cfg.Scheduler.Look(func(st *projection.State) {
				for _, id := range []string{item, rerun} {
					if got := st.Job(id).Live; !slices.Equal(got.Origins, want[:11]) || got.OriginsLeftOut != 2 || got.Count != 15 {
						t.Errorf("with %s, %s stands for %d events of %+v", again, id, got.Count, got.Merged)
					}
				}
			})
			if err != nil {
				t.Fatal(err)
			}
		})
	}
}
