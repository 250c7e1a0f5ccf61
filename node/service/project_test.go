package service

import (
	"encoding/json/v2"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/exec/wire"
	"github.com/belfryhq/belfry/node/api"
)

func TestTheFieldProject(t *testing.T) {
	ofShop := `function.create {"name":"mail","code":"pass",` + appliedBy("shop") + `} => {"name":"mail"}`
	const daily = `"cron_schedule":"0 9 * * *"`

	tell(t, map[string]story{
		"an unknown or empty project is an error": story(ofShop + `
			item.list {"project":"shopp"} => not_found project
			item.cancel_many {"status":"Queued","project":""} => invalid project
			item.cancel_many {"status":"Queued","project":" "} => invalid project
			item.cancel_many {"status":"Queued","project":null} => invalid project
			item.list {"project":5} => invalid project`),
		"it is no filter of a bulk change": story(ofShop + `
			item.cancel_many {"project":"shop"} => invalid`),
		"a request id belongs to one project": story(ofShop + `
			function.create {"name":"bill","code":"pass",` + appliedBy("pay") + `} => {"name":"bill"}
			item.create {"name":"n","function":"mail","after":"1h","project":"shop"} => {"status":"Queued"}
			item.cancel_many#1 {"status":"Queued","project":"shop"} => {"canceled":1}
			item.cancel_many#1 {"status":"Queued","project":"pay"} => conflict Belfry-Request-Id`),
		"a duplicate succeeds after the project's last record is gone": story(ofShop + `
			function.delete#1 {"id":"mail","project":"shop"} => {"deleted":true}
			function.delete#1 {"id":"mail","project":"shop"} => {"deleted":true}
			project.list {} => {"projects":[]}`),
		"the owner of a schedule comes before that of its function": story(ofShop + `
			trigger.create {"name":"theirs","function":"mail",` + daily + `,` + appliedBy("pay") + `} => {"id":"$theirs"}
			trigger.create {"name":"by hand","function":"mail",` + daily + `} => {"name":"by hand"}
			project.list {} => {"projects":["pay","shop"]}
			trigger.list {"project":"shop"} => {"records":[{"name":"by hand"}]}
			trigger.list {"project":"pay"} => {"records":[{"name":"theirs"}]}
			trigger.get {"id":"$theirs","project":"pay"} => {"name":"theirs"}
			trigger.pause {"id":"$theirs","project":"shop"} => forbidden project
			trigger.pause {"id":"$theirs","project":"pay"} => {"active":false}
			trigger.run {"id":"$theirs","project":"pay"} => forbidden project`),
		"a name is looked up within the project": story(ofShop + `
			trigger.create {"name":"daily","function":"mail",` + daily + `} => {"id":"$own"}
			trigger.create {"name":"daily","function":"hello",` + daily + `} => {"name":"daily"}
			trigger.pause {"id":"daily","project":"shop"} => {"id":"$own"}`),
		"a project has only its user's jobs of a built-in task": story(ofShop + `
			function.create {"name":"celery.backend_cleanup","task":{"name":"celery.backend_cleanup","module":"celery.app.builtins"}} => {"name":"celery.backend_cleanup"}
			bob:item.create {"name":"n","function":"celery.backend_cleanup","after":"1h","data":{"_celery":{"id":"1"}},"project":"shop"} => {"id":"$bobs"}
			bob:item.count {"project":"shop"} => {"count":1}
			item.count {"project":"shop"} => {"count":0}
			item.cancel {"id":"$bobs","project":"shop"} => forbidden project
			function.pause {"id":"celery.backend_cleanup","project":"shop"} => forbidden project`),
		"a user keeps a free field of that name": `
			user.create {"id":"ann","project":"shop"} => {"project":"shop"}`,
	})
}

func TestTheScopeOfATokenAppliesBesidesTheProject(t *testing.T) {
	withTwoProjects(t, func(p *twoProjects) {
		ask := (&payroll{p.testCluster, p.node, p.ids}).token(api.Admin, `"functions":["mail"]`)

		if got, err := ask("item.count", "", `{"project":"pay"}`); !strings.Contains(got, `"count":0`) {
			p.t.Errorf("item.count: got %s, %v", got, err)
		}
		if got, err := ask("item.cancel", "", `{"id":"$item","project":"pay"}`); !api.Is(err, api.Forbidden) {
			p.t.Errorf("item.cancel: got %s, %v", got, err)
		}
	})
}

func TestAProjectSeesTheProblemsOfTheClusterWithoutTheirPayloads(t *testing.T) {
	withTwoProjects(t, func(p *twoProjects) {
		cfg := p.nodes[p.node].cfg
		cfg.BackupAttention = func() []api.Attention {
			return []api.Attention{{Kind: api.AttentionBackup, Message: "the backup has failed", Detail: "confidential"}}
		}
		asked := New(cfg)
		defer asked.Stop()

		got, _, err := asked.Ask(p.t.Context(), "run.failures", api.Admin, "", []byte(`{"project":"shop"}`))
		if !strings.Contains(string(got), "the backup has failed") || strings.Contains(string(got), "confidential") {
			p.t.Errorf("got %s, %v", got, err)
		}
	})
}

func TestAMaintainerReloadsOnlyTheExecutorsOfAProject(t *testing.T) {
	withTwoProjects(t, func(p *twoProjects) {
		p.must("a", "user.create", "", `{"id":"deploy","access_role":"maintainer"}`)
		p.must("a", "user.create", "", `{"id":"ed"}`)
		p.must("a", "function.create", "", `{"name":"shop.add","task":{"name":"shop.add","app":"shop.app"},`+appliedBy("shop")+`}`)
		p.must("a", "function.create", "", `{"name":"pay.add","task":{"name":"pay.add","app":"pay.app"},`+appliedBy("pay")+`}`)

		time.Sleep(2 * wire.HeartbeatEvery)
		p.heartbeat()
		p.announceApp("shop-1", "shop.app", "shop", "shop.add")
		p.announceApp("shop-broken", "shop.app", "shop")
		p.announceApp("pay-1", "pay.app", "pay", "pay.add", "shop.add") // it imports the task to send it

		for body, want := range map[string]string{`{}`: "shop-1 shop-broken", `{"executors":"*-1"}`: "shop-1"} {
			var reloaded api.Reloaded
			got, err := p.as("deploy", "shop", "cluster.reload", body)
			_ = json.Unmarshal([]byte(got), &reloaded)

			var names []string
			for _, e := range reloaded.Executors {
				names = append(names, e.Name)
			}
			if strings.Join(names, " ") != want || len(reloaded.Nodes) > 0 {
				p.t.Errorf("%s at %s: got %s, %v; want %s", body, p.node, got, err, want)
			}
		}

		for _, request := range [][3]string{{"deploy", "", `{}`}, {"deploy", "", `{"executors":"shop-*"}`}, {"ed", "shop", `{}`}} {
			if got, err := p.as(request[0], request[1], "cluster.reload", request[2]); !api.Is(err, api.Forbidden) {
				p.t.Errorf("%v: got %s, %v; want forbidden", request, got, err)
			}
		}
		if got, err := p.as("deploy", "shop", "cluster.reload", `{"executors":"pay-*"}`); !api.Is(err, api.NotFound) {
			p.t.Errorf("the executor of another project: got %s, %v", got, err)
		}
	})
}
