package service

import "testing"

func TestAnItemNeedsOnlyItsFunction(t *testing.T) {
	tell(t, map[string]story{
		"it has the name of its function, and is due now": `
			function.get {"id":"hello"} => {"id":"$hello"}
			wait 1s
			item.create {"function":{"id":"$hello"}} => {"name":"hello","run_date_time":"2000-01-01T00:00:01…"}
			item.create {"function":"hello","after":"1d"} => {"name":"hello","run_date_time":"2000-01-02T00:00:01…"}
			item.create {"function":"hello","name":"n"} => {"name":"n","run_date_time":"2000-01-01T00:00:01…"}
			automation.create {"name":"welcome","steps":[{"name":"first","function":"hello"}]}
			item.create {"automation":"welcome"} => {"name":"welcome"}`,
		"a later duplicate finds it by its key or its id": `
			item.create {"function":"hello","key":"k"} => {"id":"$1"}
			item.create {"function":"hello","id":"sci_1234567890123456"}
			wait 1s
			item.create {"function":"hello","key":"k"} => ={"id":"$1"}
			item.create {"function":"hello","key":"k","name":"hello","after":"0s"} => ={"id":"$1"}
			item.create {"function":"hello","id":"sci_1234567890123456"} => ={"name":"hello"}`,
		"a value that is null or empty starts nothing": `
			item.create {} => invalid function
			item.create {"function":"hello","run_date_time":null} => invalid run_date_time
			item.create {"function":"hello","run_date_time":""} => invalid_time run_date_time
			item.create {"function":"hello","after":null} => invalid run_date_time
			item.create {"function":"hello","after":""} => invalid after
			item.create {"function":"hello","time_zone":"Europe/Berlin"} => invalid time_zone
			item.create {"function":"hello","at":"2030-01-01T00:00:00Z"} => invalid at
			item.create {"function":"hello","name":""} => invalid name`,
		"the items of a list need a name and a time": `
			item.create_many {"items":[{"function":"hello","name":"n"},{"function":"hello","after":"0s"}]} => ={"results":[{"error":{"field":"run_date_time"}},{"error":{"field":"name"}}]}`,
	})
}
