package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

func TestStoredVariables(t *testing.T) {
	large := strings.Repeat("x", api.VariableBytesMax)
	var fill string
	for n := range api.VariablesBytesMax/api.VariableBytesMax - 1 {
		fill += fmt.Sprintf("\n"+`variable.set {"name":"V%d","value":%q}`, n, large)
	}

	tell(t, map[string]story{
		"a variable is set, replaced, deleted and set again": `
		variable.list {} => {"variables":[]}
		variable.set {"name":"MODE","value":"one"} => {"name":"MODE","value":"one","created_by":"admin"}
		function.update {"id":"hello","env":["MODE"]}
		bob:variable.set {"name":"MODE","value":""} => {"created_by":"admin","modified_by":"bob"}
		variable.set {"name":"MODE","value":""} => {"modified_by":"bob"}
		variable.list {} => {"variables":[{"name":"MODE","value":"","functions":[{"name":"hello"}]}]}
		secret.list {} => {"secrets":[]}
		audit.at {"id":"var_MODE","seq":99} => {"name":"MODE","revision":2,"value":""}
		variable.delete {"name":"MODE"} => in_use name
		variable.delete {"name":"MODE","force":true} => {"deleted":true}
		variable.delete {"name":"MODE"} => not_found name
		bob:variable.set {"name":"MODE","value":"three"} => {"created_by":"bob"}
		audit.events {"id":"var_MODE"} => {"events":[{"revision":1},{"revision":2},{"revision":3},{"revision":4}]}`,

		"a secret becomes a variable without a gap, and keeps its value to itself": `
		secret.set {"name":"MODE","value":"hidden"}
		function.update {"id":"hello","env":["MODE"]}
		variable.set {"name":"MODE","value":"shown"} => conflict name
		variable.list {} => {"variables":[]}
		variable.set {"name":"MODE","value":"shown","force":true} => {"overridden":true}
		secret.delete {"name":"MODE"} => {"deleted":true}
		variable.list {} => {"variables":[{"value":"shown","overridden":null}]}`,

		"a pattern needs what it matches, and an optional name does not": `
		secret.set {"name":"SHOP_KEY","value":"x"}
		variable.set {"name":"SHOP_URL","value":"x"}
		variable.set {"name":"SHOP_DEBUG","value":"x"}
		function.update {"id":"hello","env":["SHOP_*","SHOP_DEBUG?"]}
		secret.list {} => {"secrets":[{"functions":[{"name":"hello"}]}]}
		variable.list {} => {"variables":[{"functions":[{"name":"hello"}]},{"functions":[{"name":"hello"}]}]}
		secret.delete {"name":"SHOP_KEY"} => in_use name
		variable.delete {"name":"SHOP_URL"} => in_use name
		variable.delete {"name":"SHOP_DEBUG"} => {"deleted":true}`,

		"a duplicate request does not bring an old value back": `
		variable.set#a {"name":"MODE","value":"one"}
		variable.set#b {"name":"MODE","value":"two"}
		variable.set#a {"name":"MODE","value":"one"} => ={"value":"one"}
		variable.set#a {"name":"MODE","value":"three"} => conflict Belfry-Request-Id
		variable.list {} => {"variables":[{"value":"two"}]}`,

		"only roles that see payloads read values, and only editors change them": `
		variable.set {"name":"MODE","value":"one"}
		user.set_role {"id":"bob","role":"viewer"}
		bob:variable.list {} => forbidden
		user.set_role {"id":"bob","role":"operator"}
		bob:variable.list {} => {"variables":[{"value":"one"}]}
		bob:variable.set {"name":"MODE","value":"two"} => forbidden
		bob:variable.delete {"name":"MODE"} => forbidden`,

		"bad input stores nothing": story(`
		variable.set {"value":"x"} => invalid name
		variable.set {"name":"PYTHONPATH","value":"x"} => invalid name
		variable.set {"name":"MODE"} => invalid value
		variable.set {"name":"MODE","value":"a\u0000"} => invalid value
		variable.set {"name":"MODE","value":"` + large + `x"} => too_large value
		variable.delete {} => invalid name
		function.update {"id":"hello","env":["` + pastedKey + `?"]} => invalid env
		variable.list {} => {"variables":[]}`),

		"all values together have a limit": story(fill + `
		variable.set {"name":"MORE","value":"` + large + `"} => too_large value
		variable.set {"name":"V0","value":"` + large[1:] + `"}`),
	})
}

func TestSavingAFunctionWarnsOfAPatternWithoutAMatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.announceVariables("x1", "default", []string{"BELFRY_TOKEN", "FILE_A"})
		c.announceVariables("x2", "default", []string{})
		c.must("a", "variable.set", "", `{"name":"SHOP_URL","value":""}`)

		response, err := c.ask("b", "function.create", "", `{"name":"f","code":"pass","env":["SHOP_URL","SHOP_*","FILE_*","MAYBE?","BEL*"]}`)
		if err != nil {
			t.Fatal(err)
		}
		if note := field(t, response, "note"); !strings.HasPrefix(note, "BEL* matches no secret") || strings.Contains(note, "\n") {
			t.Errorf("got the note %q, want one line about BEL*", note)
		}
	})
}
