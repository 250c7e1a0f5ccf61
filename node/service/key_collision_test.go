package service

import (
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
)

func TestAKeyOfAnotherFunctionIsNeverTakenSilently(t *testing.T) {
	const (
		code   = `"code":"def execute(current_user, **data): pass"`
		ofMail = `
			function.create {"name":"mail",` + code + `,"applied":{"project":"shop","file":"belfry.toml"}}
			function.create {"name":"text",` + code + `,"applied":{"project":"shop","file":"belfry.toml"}}
			function.create {"name":"lead",` + code + `,"applied":{"project":"crm","file":"belfry.toml"}}
			item.create {"function":"mail","key":"k","after":"1d"} => {"id":"$mail","warning":null}`
		text     = `"name":"n","function":"text","key":"k","after":"1d"`
		kept     = `"warning":"a job of \"mail\" has the key, so \"text\" does not run…"`
		replaced = `"warning":"a job of \"mail\" had the key, and \"text\" has replaced it…"`
	)

	tell(t, map[string]story{
		"keep warns, also with an id and a wait": ofMail + `
			item.create {` + text + `,"again":"keep"} => ={"id":"$mail",` + kept + `}
			item.create {` + text + `,"again":"keep","wait":"1s"} => ={"id":"$mail",` + kept + `}
			item.create {` + text + `,"again":"keep","id":"sci_1234567890123456"} => {"id":"$mail",` + kept + `}
			item.create {` + text + `,"again":"keep","id":"sci_1234567890123456"} => ={"id":"$mail",` + kept + `}
			item.create_many {"items":[{` + text + `,"again":"keep"}]} => ={"results":[{` + kept + `}]}
			item.create {"function":"mail","key":"k","again":"keep"} => ={"warning":null}
			item.get {"id":"$mail"} => {"warning":null}`,
		"replace warns, also in a duplicate request": ofMail + `
			item.create#r {` + text + `,"again":"replace"} => {` + replaced + `}
			item.create#r {` + text + `,"again":"replace"} => ={` + replaced + `}`,
		"a list warns, also in a duplicate request": ofMail + `
			item.create_many#r {"items":[{` + text + `,"again":"replace"}]} => {"results":[{` + replaced + `}]}
			item.create_many#r {"items":[{` + text + `,"again":"replace"}]} => ={"results":[{` + replaced + `}]}`,
		"a manual run warns": ofMail + `
			function.run {"id":"text","key":"k","again":"replace"} => {` + replaced + `}
			function.run {"id":"mail","key":"k","again":"keep"} => ={"warning":"a job of \"text\" has the key…"}`,
		"a function without a project gets a warning": ofMail + `
			item.create {"function":"hello","key":"k","again":"replace"} => {"warning":"a job of \"mail\" had the key…"}`,
		"follow is refused": ofMail + `
			item.create {` + text + `,"again":"follow"} => already_exists key`,
		"another project is refused": ofMail + `
			item.create {"function":"lead","key":"k","again":"keep"} => already_exists key
			item.create {"function":"lead","key":"k","again":"replace"} => already_exists key
			function.run {"id":"lead","key":"k","again":"replace"} => already_exists key`,
		"a rule warns": ofMail + `
			rule.create {"name":"keeps","subject":"keep","function":"text","key":"k","again":"keep"}
			rule.create {"name":"replaces","subject":"replace","function":"text","key":"k","again":"replace"}
			message.send {"subject":"keep"} => {"other":[{"did":"kept",` + kept + `}]}
			message.send {"subject":"replace"} => {"created":[{` + replaced + `}]}
			rule.update {"id":"replaces","function":"lead"}
			message.send {"subject":"replace"} => {"created":[{"warning":null}]}`,
		"a rule of another project fails": ofMail + `
			rule.create {"name":"keeps","subject":"keep","function":"lead","key":"k","again":"keep"}
			rule.create {"name":"replaces","subject":"replace","function":"lead","key":"k","again":"replace"}
			message.send {"subject":"keep"} => {"other":[{"did":"failed"}]}
			message.send {"subject":"replace"} => {"canceled":[],"other":[{"did":"failed"}]}
			item.get {"id":"$mail"} => {"status":"Queued","count":null}`,
	})
}

func TestACollisionNamesBothFunctions(t *testing.T) {
	withAStandby(t, func(c *testCluster) {
		c.must("a", "function.create", "", `{"name":"text","code":"def execute(current_user, **data): pass"}`)
		first := c.must("a", "item.create", "", `{"function":"hello","key":"k","after":"1d"}`)

		_, err := c.ask("a", "item.create", "", `{"function":"text","key":"k"}`)
		if !api.Is(err, api.AlreadyExists) || !strings.Contains(err.Error(), `runs "hello", not "text"`) || strings.Contains(err.Error(), "again") {
			t.Errorf("the error is %v, want both functions and no advice to keep or replace", err)
		}

		c.wantPart("b", "item.create", `{"function":"text","key":"k","again":"replace","wait":"1s"}`, `"warning":"a job of`)
		c.wantPart("b", "item.get", `{"id":"`+first+`"}`, `which runs \"text\" in place of \"hello\"`)
	})
}
