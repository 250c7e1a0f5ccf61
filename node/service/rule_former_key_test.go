package service

import (
	"fmt"
	"strings"
	"testing"
)

func TestACancelFindsItemsUnderAFormerKey(t *testing.T) {
	const (
		rule     = `rule.create {"name":"r","subject":"created","key":"lead/{{ event.id }}","after":"1d","function":"hello"`
		later    = "\nwait 1s\n"
		created  = `{"subject":"created","data":{"id":42}}`
		lead     = "\nmessage.send " + created + later
		given    = rule + `,"cancel_on":[{"subject":"closed"}]} => {"id":"$rule"}` + lead
		newKey   = `rule.update {"id":"r","key":"crm/{{ event.id }}"}`
		canceled = `
			message.send {"subject":"closed","data":{"id":42}} => {"canceled":[{"key":"lead/42"}]}`
	)

	var experiments, generations strings.Builder
	for n := range 12 {
		fmt.Fprintf(&experiments, `rule.update {"id":"r","key":"%d/{{ event.id }}"}`+later, n)
	}
	for n := range 10 {
		fmt.Fprintf(&generations, `rule.update {"id":"r","key":"%d/{{ event.id }}"}`+later+"message.send "+created+later, n)
	}

	tell(t, map[string]story{
		"and opens no suppression window": given + newKey + canceled + `
			message.send {"subject":"created","data":{"id":42}} => {"created":[{"key":"crm/42"}]}`,
		"together with those of the new key": given + newKey + lead + `message.send {"subject":"closed","data":{"id":42}} => {"canceled":[{},{}]}`,
		"after a deploy":                     given + `project.deploy {"changes":[{"kind":"rule","update":{"id":"$rule","key":"crm/{{ event.id }}"}}]}` + canceled,
		"with a cancel_on that came later": rule + `}` + lead + newKey + `
			rule.update {"id":"r","cancel_on":[{"subject":"closed"}]}` + canceled,
		"by the former key of its entry": rule + `,"cancel_on":[{"subject":"closed","key":"lead/{{ event.lead }}"}]}` + lead +
			`rule.update {"id":"r","key":"crm/{{ event.id }}","cancel_on":[{"subject":"closed","key":"crm/{{ event.lead }}"}]}
			message.send {"subject":"closed","data":{"id":42,"lead":7}} => {"canceled":[]}
			message.send {"subject":"closed","data":{"id":7,"lead":42}} => {"canceled":[{"key":"lead/42"}]}`,
		"but spares a later item whose key looks the same": given + `rule.update {"id":"r","key":"lead/{{ event.lead }}"}
			wait 1s
			message.send {"subject":"created","data":{"lead":7}}
			message.send {"subject":"closed","data":{"id":7,"lead":8}} => {"canceled":[]}
			message.send {"subject":"closed","data":{"lead":7}} => {"canceled":[{"key":"lead/7"}]}
			rule.get {"id":"r"} => {"failed":0,"open":1}`,
		"keys without items do not count towards the limit": given + story(strings.TrimSpace(experiments.String())) + canceled,
		"at the limit, it refuses another key": given + story(generations.String()) + newKey + ` => in_use key
			item.cancel {"key":"lead/42"}
			` + newKey,
	})
}
