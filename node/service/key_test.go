package service

import (
	"strings"
	"testing"
)

// keyedItem begins a request for an item with the key k.
const keyedItem = `{"name":"n","function":"hello","after":"1d","key":"k"`

func TestNoTwoOpenItemsHaveTheSameKey(t *testing.T) {
	const first = `item.create ` + keyedItem + `,"data":{"a":1,"b":2}} => {"id":"$1","key":"k","run_date_time":"2000-01-02T00:00:00.000Z"}`
	tell(t, map[string]story{
		"the same content answers with what exists, also later": first + `
			wait 1s
			item.create ` + keyedItem + `,"data":{"b":2,"a":1}} => ={"id":"$1"}`,
		"other content is refused": first + `
			item.create ` + keyedItem + `} => already_exists key
			bob:item.create ` + keyedItem + `,"data":{"a":1,"b":2}} => already_exists key`,
		"keep answers with what exists": first + `
			item.create ` + keyedItem + `,"again":"keep"} => ={"id":"$1","data":{"a":1}}`,
		"replace cancels what exists, and its repetition does nothing": first + `
			item.create#r ` + keyedItem + `,"again":"replace"} => {"id":"$2","key":"k","status":"Queued"}
			item.create#r ` + keyedItem + `,"again":"replace"} => ={"id":"$2","status":"Queued"}
			item.get {"id":"$1"} => {"status":"Canceled"}`,
		"the key is free after the end, and never changes": first + `
			item.update {"id":"$1","key":"other"} => invalid key
			item.update {"id":"$1","key":null} => invalid key
			item.cancel {"key":"k"} => {"id":"$1","status":"Canceled"}
			item.create ` + keyedItem + `} => {"status":"Queued"}`,
		"a create with an id and after can be repeated later": `
			item.create ` + keyedItem + `,"id":"sci_1234567890123456"}
			wait 1s
			item.create ` + keyedItem + `,"id":"sci_1234567890123456"} => ={"key":"k"}`,
		"items and runs share keys": first + `
			function.run {"id":"hello","key":"k","again":"keep"} => already_exists key
			function.run#r {"id":"hello","key":"k","again":"replace"} => {"id":"$run","key":"k"}
			function.run#r {"id":"hello","key":"k","again":"replace"} => ={"id":"$run"}
			function.run {"id":"hello","key":"k"} => ={"id":"$run"}
			function.run {"id":"hello","key":"k","data":{"a":1}} => already_exists key
			item.create ` + keyedItem + `} => already_exists key
			item.get {"key":"k"} => not_found key
			run.cancel {"key":"k"} => {"id":"$run","status":"Canceled"}
			run.retry#s {"key":"k"} => {"id":"$retry","retry_of":"$run"}
			run.retry#s {"key":"k"} => ={"id":"$retry"}`,
		"an automation runs under a key": `
			automation.create {"name":"welcome","steps":[{"name":"first","function":"hello"}]}
			automation.run {"id":"welcome","key":"k"} => {"key":"k"}`,
		"create_many decides in order, and its repetition does nothing": first + `
			item.create_many#r {"items":[` + keyedItem + `},` + keyedItem + `,"again":"replace"},` + keyedItem + `}]} => {"results":[{"error":{"code":"already_exists"}},{"id":"$2"},{"id":"$2"}],"existing":[2]}
			item.create_many#r {"items":[` + keyedItem + `},` + keyedItem + `,"again":"replace"},` + keyedItem + `}]} => ={"results":[{},{"id":"$2","status":"Queued"},{"id":"$2"}]}`,
	})
}

func TestKeysSelectItems(t *testing.T) {
	const item = `item.create {"name":"n","function":"hello","after":"1d"`
	tell(t, map[string]story{
		"a key means the open item, or else the newest": `
			item.get {"key":"k"} => not_found key
			item.create ` + keyedItem + `} => {"id":"$1"}
			wait 1s
			item.create ` + keyedItem + `,"again":"replace"} => {"id":"$2"}
			item.update {"key":"k","name":"m","after":"2d"} => {"id":"$2","name":"m","run_date_time":"2000-01-03T00:00:01.000Z"}
			item.cancel {"key":"k"} => {"id":"$2"}
			item.get {"key":"k"} => {"id":"$2","status":"Canceled"}`,
		"a repeated cancel leaves the next item of the key alone": `
			item.create ` + keyedItem + `} => {"id":"$1"}
			item.cancel#r {"key":"k"}
			item.create ` + keyedItem + `}
			item.cancel#r {"key":"k"} => ={"id":"$1"}`,
		"a star selects the keys that begin so, at any age": item + `,"key":"lead/4/a"}
			` + item + `,"key":"lead/4/b"}
			` + item + `,"key":"lead/42/a"}
			` + item + `}
			item.count {"key":"*"} => {"count":3}
			item.count {"key":"lead/4"} => {"count":0}
			item.cancel_many {"key":"lead/4/*"} => {"canceled":2}
			item.list {"key":"lead/4/*"} => {"records":[{"status":"Canceled"},{"status":"Canceled"}]}
			item.list {"key":"lead/42/a"} => {"records":[{"status":"Queued"}]}
			item.cancel {"key":"lead/*"} => invalid key`,
		"bad input is refused": story(item + `,"key":"a*"} => invalid key
			` + item + `,"key":"a~2"} => invalid key
			` + item + `,"key":"a\nb"} => invalid key
			` + item + `,"key":"` + strings.Repeat("é", 501) + `"} => invalid key
			` + item + `,"key":"` + strings.Repeat("é", 500) + `"}
			` + item + `,"key":"k","again":"add"} => invalid again
			` + item + `,"again":"keep"} => invalid again
			` + item + `,"run_date_time":"2030-01-01T00:00:00Z"} => invalid after
			` + item + `,"rule":"rul_1"} => invalid rule
			` + item + `,"count":2} => invalid count
			` + item + `,"led_by":["rul_1"]} => invalid led_by
			item.create {"name":"n","function":"hello","after":"-1s"} => invalid after
			item.get {"key":"k","name":"n"} => invalid key
			function.get {"key":"k"} => invalid key
			trigger.create {"name":"daily","cron_schedule":"@daily","function":"hello"}
			trigger.run {"id":"daily","key":"k"} => invalid key`),
	})
}

func TestRunCancelReachesAnItemThatHasNotBegun(t *testing.T) {
	tell(t, map[string]story{"by its key": `
		item.create {"name":"i","function":"hello","after":"1d","key":"k"} => {"id":"$item"}
		run.resolve {"key":"k"} => not_found id
		bob:run.cancel#1 {"key":"k","reason":"gone"} => {"id":"$run","status":"Canceled","canceled_by":"bob","cancel_reason":"gone"}
		bob:run.cancel#1 {"key":"k","reason":"gone"} => ={"id":"$run","status":"Canceled"}
		run.cancel {"id":"$run"} => ={"status":"Canceled"}
		item.get {"id":"$item"} => {"status":"Canceled"}`})
}
