package service

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/belfryhq/belfry/node/api"
)

// withShops runs a test with the limit "shops" of the function "hello". The function "free" has no limit. Node b is a standby.
func withShops(t *testing.T, test func(*testing.T, *testCluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := newTestCluster(t, "a", "b")
		defer c.stop()
		c.createFunction()
		c.must("a", "function.create", "", `{"name":"free","code":"pass"}`)
		c.must("a", "limit.create", "", `{"name":"shops","functions":["hello"],"concurrency":5,"rate":"10/s","burst":2,"group_by":"data.shop","group_concurrency":1}`)
		test(t, c)
		c.checkLog()
	})
}

// wantRefusal expects an error with a code, about a field, and with a text.
func (c *testCluster) wantRefusal(verb, body string, code api.Code, field, text string) {
	c.t.Helper()
	if answer, err := c.ask("b", verb, "", body); !api.Is(err, code) || api.AsError(err).Field != field || !strings.Contains(err.Error(), text) {
		c.t.Errorf("%s %.200s answers %s, %v, want %s of %q with %q", verb, body, answer, err, code, field, text)
	}
}

// wantPart expects an answer with a text.
func (c *testCluster) wantPart(node, verb, body, text string) {
	c.t.Helper()
	if answer, err := c.ask(node, verb, "", body); err != nil || !strings.Contains(string(answer), text) {
		c.t.Errorf("%s %s at %s answers %s, %v, want %s", verb, body, node, answer, err, text)
	}
}

func TestWrongBoundsAreRefused(t *testing.T) {
	numbers := map[string]string{`-1`: "out of range", `1000001`: "out of range", `"many"`: "", `1.5`: "", `1e30`: ""}
	rates := map[string]string{
		`"0/1s"`: "out of range", `"-1/1s"`: "out of range", `"1000001/1s"`: "out of range", `"1/999ms"`: "a period of", `"1/0s"`: "a period of",
		`"1/-1s"`: "", `"1/367d"`: "a period of", `"fast"`: "not a rate", `"10"`: "not a rate", `"0.5/1s"`: "not a rate", `"99999999999999999999/1s"`: "not a rate", `10`: "",
	}
	withShops(t, func(_ *testing.T, c *testCluster) {
		before := c.lastSeq()
		refused := func(field, value, text string) {
			c.wantRefusal("limit.create", fmt.Sprintf(`{"name":"x","functions":["free"],%q:%s}`, field, value), api.Invalid, field, text)
			c.wantRefusal("limit.update", fmt.Sprintf(`{"id":"shops",%q:%s}`, field, value), api.Invalid, field, text)
		}
		for _, of := range []string{"", "group_"} {
			refused(of+"concurrency", "0", "pause the limit")
			for value, text := range numbers {
				refused(of+"concurrency", value, text)
				refused(of+"burst", value, text)
			}
			for value, text := range rates {
				refused(of+"rate", value, text)
			}
		}
		for _, path := range []string{"shop", "data", "data.", "data..shop", "data.shops[0]", "{{ data.shop }}", "event.shop"} {
			refused("group_by", `"`+path+`"`, "write it like data.shop")
		}
		if after := c.lastSeq(); after != before {
			c.t.Errorf("the log has grown from %d to %d", before, after)
		}
	})
}

func TestRequestsThatContradictALimitAreRefused(t *testing.T) {
	const free = `{"name":"x","functions":["free"]`
	withShops(t, func(_ *testing.T, c *testCluster) {
		c.must("a", "function.create", "", `{"name":"other","code":"pass"}`)
		c.must("a", "limit.create", "", `{"name":"plain","functions":["other"]}`)
		for _, test := range []struct {
			verb, body  string
			code        api.Code
			field, text string
		}{
			{"limit.create", `{"name":"x"}`, api.Invalid, "functions", "functions is missing"},
			{"limit.create", `{"name":"x","functions":["none"]}`, api.NotFound, "functions", `"none"`},
			{"limit.create", `{"name":"x","functions":["free"` + strings.Repeat(`,"free"`, api.LimitFunctionsMax) + `]}`, api.Invalid, "functions", "at most 1000"},
			{"limit.create", `{"name":"shops","functions":["free"]}`, api.AlreadyExists, "name", `"shops"`},
			{"limit.create", `{"name":"x","functions":["free","hello"]}`, api.Conflict, "functions", `"hello" is in the limit "shops"`},
			{"limit.update", `{"id":"plain","functions":["other","hello"]}`, api.Conflict, "functions", `"hello" is in the limit "shops"`},
			{"limit.update", `{"id":"shops","functions":[]}`, api.Invalid, "functions", "functions is missing"},
			{"limit.update", `{"id":"shops","functions":null}`, api.Invalid, "functions", ""},
			{"function.delete", `{"id":"hello"}`, api.InUse, "", `the limit "shops"`},

			{"limit.create", free + `,"group_concurrency":1}`, api.Invalid, "group_by", "needs group_by"},
			{"limit.create", free + `,"group_rate":"1/1s"}`, api.Invalid, "group_by", "needs group_by"},
			{"limit.update", `{"id":"plain","group_rate":"1/1s"}`, api.Invalid, "group_by", "needs group_by"},
			{"limit.update", `{"id":"shops","group_by":null}`, api.Invalid, "group_by", "needs group_by"},
			{"limit.create", free + `,"burst":1}`, api.Invalid, "burst", "give rate"},
			{"limit.update", `{"id":"shops","rate":null}`, api.Invalid, "burst", "give rate"},
			{"limit.update", `{"id":"shops","group_burst":1}`, api.Invalid, "group_burst", "give group_rate"},

			{"limit.pause", `{"id":"none"}`, api.NotFound, "id", `"none"`},
			{"limit.pause", `{"id":"shops","if_revision":9}`, api.Conflict, "if_revision", ""},
			{"limit.pause", `{"id":"shops","until":"1999-12-31T00:00:00Z"}`, api.InvalidTime, "until", "has passed"},
			{"limit.pause", `{"id":"shops","until":"soon"}`, api.InvalidTime, "until", ""},
			{"limit.pause", `{"id":"shops","group":"` + strings.Repeat("x", 201) + `"}`, api.Invalid, "group", "more than 200 bytes"},
			{"limit.pause", `{"id":"shops","reason":"` + strings.Repeat("x", api.ReasonLengthMax+1) + `"}`, api.Invalid, "reason", ""},
			{"limit.pause", `{"id":"plain","group":"acme"}`, api.Invalid, "group", "has no groups"},
			{"limit.resume", `{"id":"plain","group":"acme"}`, api.Invalid, "group", "has no groups"},
			{"limit.resume", `{"id":"none"}`, api.NotFound, "id", `"none"`},
			{"limit.resume", `{"id":"shops","until":"2001-01-01T00:00:00Z"}`, api.Invalid, "until", "leave it out"},
		} {
			c.wantRefusal(test.verb, test.body, test.code, test.field, test.text)
		}
		c.must("a", "limit.delete", "", `{"id":"shops"}`)
		c.must("a", "limit.update", "", `{"id":"plain","functions":["hello"]}`)
		c.must("a", "function.delete", "", `{"id":"other"}`)
	})
}

func TestNullRemovesABound(t *testing.T) {
	withShops(t, func(_ *testing.T, c *testCluster) {
		for _, test := range []struct{ fields, want string }{
			{`"description":"d"`, `}],"concurrency":5,"rate":"10/1s","burst":2,"group_by":"data.shop","group_concurrency":1,"use"`},
			{`"concurrency":null`, `}],"rate":"10/1s","burst":2,"group_by":"data.shop","group_concurrency":1,"use"`},
			{`"rate":null,"burst":null`, `}],"group_by":"data.shop","group_concurrency":1,"use"`},
			{`"group_concurrency":null,"group_rate":"60/minute","group_burst":1`, `}],"group_by":"data.shop","group_rate":"60/1m","group_burst":1,"use"`},
			{`"group_by":null,"group_rate":"","group_burst":0`, `}],"use"`},
		} {
			c.must("a", "limit.update", "", `{"id":"shops",`+test.fields+`}`)
			c.wantPart("a", "limit.get", `{"name":"shops"}`, test.want)
		}
		c.elect("b") // which has read the changes from the log
		c.wantPart("b", "limit.get", `{"name":"shops"}`, `}],"use"`)
	})
}

// A deployment sends the same create each time. The function is in a limit by then, which is no conflict.
func TestACreateOfALimitWithItsIDCanBeRepeated(t *testing.T) {
	const create = `{"id":"lim_0000000000000001","name":"own","functions":["free"],"concurrency":2,"rate":"%s"}`
	withShops(t, func(t *testing.T, c *testCluster) {
		c.must("a", "limit.create", "", fmt.Sprintf(create, "10/s"))
		before := c.lastSeq()
		for _, rate := range []string{"10/s", "10/1s"} {
			c.wantPart("b", "limit.create", fmt.Sprintf(create, rate), `"revision":1,`)
		}
		c.wantRefusal("limit.create", fmt.Sprintf(create, "11/s"), api.AlreadyExists, "id", "")
		if after := c.lastSeq(); after != before {
			t.Errorf("the log has grown from %d to %d", before, after)
		}
		c.must("a", "limit.update", "", `{"id":"own","rate":"11/s"}`)
		for _, rate := range []string{"10/s", "11/s"} { // as it was created, and as it is
			c.wantPart("b", "limit.create", fmt.Sprintf(create, rate), `"rate":"11/1s"`)
		}
	})
}

func TestAStandbyAnswersWithTheUseOfALimit(t *testing.T) {
	withShops(t, func(_ *testing.T, c *testCluster) {
		c.must("a", "limit.pause", "", `{"id":"shops"}`)
		for _, shop := range []string{"acme", "bolt", "acme"} {
			c.must("a", "function.run", "", `{"id":"hello","data":{"shop":"`+shop+`"}}`)
		}
		shortPause()
		const use = `"use":{"running":0,"waiting":3,"groups":2,"longest":[{"group":"acme","running":0,"waiting":2,"held":{"reason":"paused"`
		for _, leader := range []string{"a", "b"} {
			c.elect(leader)
			shortPause()
			for _, node := range []string{"a", "b"} {
				c.wantPart(node, "limit.get", `{"name":"shops"}`, use)
				c.wantPart(node, "limit.list", `{}`, use)
			}
		}
	})
}
