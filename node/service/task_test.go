package service

import (
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/command"
	"github.com/belfryhq/belfry/projection"
	"github.com/belfryhq/belfry/testing/memlog"
)

const createMailTask = `function.create {"name":"mail","task":{"name":"shop.mail","module":"shop.tasks","signature":"to, /, *cc, copies: int = 1"}}`

func TestTasksAreFunctions(t *testing.T) {
	tell(t, map[string]story{
		"a task has no limits by default": createMailTask + ` => {"code":"","timeout":"0s","memory_limit":"0B","process_limit":0,"file_limit":0,"keep_worker":true}
			function.update {"id":"mail","timeout":"1m","memory_limit":"1GiB","cpu_limit":"9s"} => {"timeout":"1m","memory_limit":"1GiB","version":1}
			function.update {"id":"mail","timeout":null,"memory_limit":null,"keep_worker":null} => {"timeout":"0s","memory_limit":"0B","keep_worker":true}
			function.update {"id":"hello","timeout":"0s"} => invalid timeout`,
		"it needs no executor, and its pool may be named like a queue": `
			function.create {"id":"fun_0000000000000000","name":"t","task":{"name":"t"},"pool":"High_priority.v2"}
			function.create {"id":"fun_0000000000000000","name":"t","task":{"name":"t"},"pool":"High_priority.v2"} => =
			function.update {"id":"t","pool":"other:1"} => {"pool":"other:1"}
			function.update {"id":"t","pool":"a,b"} => invalid pool
			function.update {"id":"t","pool":"*"} => invalid pool
			function.update {"id":"hello","pool":"High"} => invalid pool`,
		"it refuses code, and settings without an effect": createMailTask + `
			function.create {"name":"t","task":{"name":"t"},"code":"pass"} => invalid code
			function.create {"name":"t","task":{}} => invalid code
			function.create {"name":"t","task":{"module":"m"}} => invalid task.name
			function.create {"name":"t","task":{"name":"a\nb"}} => invalid task.name
			function.create {"name":"t","task":{"name":"t","signature":"` + story(strings.Repeat("a", 17_000)) + `"}} => too_large task.signature
			function.create {"name":"t","task":{"name":"t","hash":"a\nb"}} => invalid task.hash
			function.run_draft {"id":"mail","code":"pass"} => invalid id
			function.update {"id":"mail","task":{"module":"m"}} => invalid task.name
			function.update {"id":"mail","code":"pass"} => invalid code
			function.update {"id":"mail","files":{"a.py":""}} => invalid files
			function.update {"id":"mail","lock":"a==1"} => invalid lock
			function.update {"id":"mail","env":["A"]} => invalid env
			function.update {"id":"mail","sandbox":"isolated"} => invalid sandbox
			function.update {"id":"mail","keep_worker":false} => invalid keep_worker
			function.update {"id":"mail","memory_limit":"1B"} => invalid memory_limit
			function.update {"id":"mail","code":"","files":{},"env":[]} => =`,
		"its signature gives the parameters": createMailTask + ` => {"data_fields":[{"name":"to","required":true},{"name":"copies","type":"integer"}]}
			item.create {"name":"a","after":"1h","function":"mail"} => {"note":"the function mail needs \"to\"…"}
			item.create {"name":"b","after":"1h","function":"mail","data":{"_celery":{"id":"b","args":["ann"]},"copies":2}} => {"note":null}
			item.list {"name":"b"} => {"records":[{"about":"copies: 2"}]}
			item.create {"name":"c","after":"1h","function":"mail","data":{"to":"ann","_django_args":["to"]}} => {"note":null}
			item.list {"name":"c"} => {"records":[{"about":"to: ann"}]}
			function.update {"id":"mail","task":{"name":"shop.mail"}} => {"version":2,"data_fields":null}
			item.create {"name":"a","after":"1h","function":"mail"} => {"note":null}`,
		"stored code becomes a task and back": `
			function.update {"id":"hello","env":["A?"],"timeout":"1m"}
			function.update {"id":"hello","task":{"name":"t"},"pool":"High"} => {"code":"","env":[],"timeout":"1m","memory_limit":"0B","version":2}
			function.update {"id":"hello","task":null} => invalid code
			function.update {"id":"hello","task":null,"code":"pass"} => invalid pool
			function.update {"id":"hello","task":null,"code":"pass","pool":null} => {"task":null,"memory_limit":"512MiB","process_limit":64,"isolation":"warm","keep_worker":null}
			function.versions {"name":"hello"} => {"versions":[{"task":null},{"code":"","task":{"name":"t"}},{"code":"pass"}]}`,
		"unfinished work keeps its kind of executor": createMailTask + `
			function.run_draft {"id":"hello","code":"unsaved"}
			function.update {"id":"hello","task":{"name":"t"}} => in_use task
			item.create {"name":"a","after":"1h","function":"mail","pool":"High"}
			function.update {"id":"mail","task":null,"code":"pass"} => in_use task`,
		"an item that names the pool of the code follows its function": createMailTask + `
			item.create {"name":"a","key":"k","after":"1h","function":"mail","pool":"default"}
			item.create {"name":"b","id":"sci_0000000000000000","after":"1h","function":"mail","pool":"default"}
			function.update {"id":"mail","pool":"heavy","task":{"name":"shop.mail","code_pool":"default"}}
			item.create {"name":"a","key":"k","after":"1h","function":"mail","pool":"default"} => ={"pool":"default"}
			item.create {"name":"b","id":"sci_0000000000000000","after":"1h","function":"mail","pool":"default"} => ={"pool":"default"}
			item.create {"name":"c","after":"1h","function":"mail","pool":"default"} => {"pool":null}
			item.create {"name":"d","after":"1h","function":"mail","pool":"urgent"} => {"pool":"urgent"}
			item.update {"id":"c","pool":"default"} => {"pool":"default"}
			item.create {"name":"e","key":"e","after":"1h","function":"mail","pool":"default"} => {"pool":null}
			function.update {"id":"mail","pool":"default"}
			item.create {"name":"e","key":"e","after":"1h","function":"mail","pool":"default"} => ={"pool":null}
			item.create {"name":"f","after":"1h","function":"mail","pool":"default"} => {"pool":"default"}`,
		"a message finds the function of its application": `
			function.create {"name":"mail","task":{"name":"mail","on_abort":"belfry.aborted.shop"}}
			function.create {"name":"mail@crm","task":{"name":"mail","on_abort":"belfry.aborted.crm"}}
			function.create {"name":"call","task":{"name":"call","on_abort":"belfry.aborted.crm"}}
			function.create {"name":"celery.chord_unlock","task":{"name":"celery.chord_unlock","module":"celery.app.builtins"}}
			function.create {"name":"celery.chord_unlock@crm","task":{"name":"celery.chord_unlock","module":"celery.app.builtins","on_abort":"belfry.aborted.crm"}}
			item.create {"name":"a","after":"1h","function":"mail","data":{"_celery":{"app":"crm"}}} => {"function":{"name":"mail@crm"}}
			item.create {"name":"b","after":"1h","function":"celery.chord_unlock","data":{"_celery":{"id":"1","args":["g",{"task":"call"}]}}} => {"function":{"name":"celery.chord_unlock@crm"}}
			item.create {"name":"c","after":"1h","function":"celery.chord_unlock","data":{"_celery":{"id":"1","args":["g",{"task":"mail"}]}}} => {"function":{"name":"celery.chord_unlock"}}
			function.delete {"id":"mail"}
			item.create {"name":"d","after":"1h","function":"mail","data":{"_celery":{}}} => {"function":{"name":"mail@crm"}}
			item.create {"name":"e","after":"1h","function":"mail","data":{"_celery":{"app":"shop"}}} => not_found function`,
		"only the item of a task has a pool and a timeout": createMailTask + `
			item.create {"name":"a","after":"1h","function":"hello","pool":"gpu"} => invalid pool
			item.create {"name":"a","after":"1h","function":"hello","timeout":"1s"} => invalid timeout
			item.create {"name":"a","after":"1h","function":"mail","pool":"a b"} => invalid pool
			item.create {"name":"a","after":"1h","function":"mail","timeout":"8d"} => invalid timeout
			item.create {"name":"a","key":"k","after":"1h","function":"mail","pool":"High","timeout":"9s"}
			item.create {"name":"a","key":"k","after":"1h","function":"mail","pool":"High","timeout":"9s"} => =
			item.update {"id":"a","priority":1} => {"pool":"High","timeout":"9s"}
			item.update {"id":"a","pool":"Low","timeout":"1m"} => {"pool":"Low","timeout":"1m"}
			item.update {"id":"a","function":"hello"} => invalid pool
			item.update {"id":"a","function":"hello","pool":null,"timeout":null} => {"pool":null,"timeout":null}`,
		"so has its schedule": createMailTask + `
			trigger.create {"name":"a","cron_schedule":"@yearly","function":"hello","pool":"gpu"} => invalid pool
			trigger.create {"name":"a","cron_schedule":"@yearly","function":"mail","pool":"a b"} => invalid pool
			trigger.create {"name":"a","cron_schedule":"@yearly","function":"mail","timeout":"8d"} => invalid timeout
			trigger.create {"name":"a","cron_schedule":"@yearly","function":"mail","pool":"High","timeout":"9s"} => {"pool":"High","timeout":"9s"}
			trigger.update {"id":"a","function":"hello"} => invalid pool
			function.update {"id":"mail","task":null,"code":"pass"} => in_use task
			trigger.run {"id":"a"} => {"pool":"High"}
			trigger.update {"id":"a","pool":null,"timeout":null} => {"pool":null,"timeout":null}
			trigger.run {"id":"a","overlap":"allow"} => {"pool":null}`,
	})
}

func TestThePoolAndTheTimeoutOfAnItemSurvivePruningAndARerun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		item := r.must("a", "item.create", "", `{"name":"a","after":"0s","function":"mail","pool":"High","timeout":"9s"}`)

		r.mark()
		r.cut()
		r.start("c", memlog.Faults{})
		shortPause()
		r.wantPart("c", "item.get", `{"name":"a"}`, `"pool":"High","timeout":"9s"`)
		r.wantPart("c", "function.get", `{"name":"mail"}`, `"process_limit":0`)

		r.testCluster.end(item, command.EndedFailed)
		r.id = eventlog.RunOfItem(item)
		rerun := r.must("a", "run.retry", "", `{"id":"`+r.id+`"}`)
		r.look(func(st *projection.State) {
			if l := st.Job(rerun).Live; l.Pool != "High" || l.TimeoutOr(0).String() != "9s" {
				t.Errorf("the rerun has the pool %q and the timeout %v", l.Pool, l.Timeout)
			}
		})

		r.tellAll(`
			run.cancel {"id":"` + rerun + `"}
			function.update {"id":"mail","task":null,"code":"pass"}
			run.retry {"id":"$r","repeat":true} => {"pool":null}`)
	})
}

func TestATaskIDNamesItsNewestRun(t *testing.T) {
	withRunByHand(t, func(r *byHand) {
		r.tell(createMailTask)
		send := func(function, name, nonce string) string {
			time.Sleep(time.Millisecond)
			return r.must("a", "item.create", "", `{"name":"`+name+`","key":"`+name+`/`+nonce+`","after":"0s","function":"`+function+`"}`)
		}

		first := send("mail", "t1", "z")
		shortPause()
		r.wantRefusal("run.get", `{"name":"t1"}`, api.NotFound, "name", first)

		r.testCluster.end(first, command.EndedFailed)
		second := send("mail", "t1", "a")
		r.testCluster.end(second, command.EndedFailed)
		r.tell(`item.get {"name":"t1"} => {"id":"` + second + `"}`)
		r.tell(`run.get {"name":"t1"} => {"source":{"id":"` + second + `"}}`)

		r.tell(`run.retry {"id":"t1"}`)
		r.tell(`run.get {"name":"t1"} => {"retry_of":"` + eventlog.RunOfItem(second) + `"}`)

		send("hello", "stored", "1")
		send("hello", "stored", "2")
		r.tell(`item.cancel {"id":"stored"} => ambiguous id`)
	})
}
