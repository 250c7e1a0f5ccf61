package service

import (
	"fmt"
	"strings"
	"testing"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/testing/setting"
)

// messagesWith returns a request with a message for each number from 1 to count.
func messagesWith(format string, count int) string {
	var all []string
	for n := range count {
		all = append(all, fmt.Sprintf(format, n+1))
	}
	return `message.send_many {"messages":[` + strings.Join(all, ",") + `]}`
}

func TestARuleTellsWhatItDidWithItsLastMessages(t *testing.T) {
	tell(t, map[string]story{
		"the newest first, with its own effects alone": followUp + `}
			rule.create {"name":"other","subject":">","after":"1d","function":"hello"}
			rule.messages {"id":"follow up"} => {"messages":[]}
			message.send ` + leadClosed + `
			message.send {"subject":"other"}
			message.send ` + leadCreated + `
			rule.messages {"id":"follow up"} => {"messages":[{"data":{"id":42},"effects":[{"did":"withheld","key":"lead/42"}]},{"subject":"crm.lead.closed"}]}
			rule.get {"name":"follow up"} => {"withheld":1}
			rule.messages {"id":"gone"} => not_found id`,
		"twenty of them": story(followUp + `}
			` + messagesWith(`{"subject":"crm.lead.created","data":{"id":%d}}`, 30) + `
			message.send ` + leadCreated + `
			rule.messages {"id":"follow up"} => {"messages":[{"data":{"id":42}},{"data":{"id":30}},` + strings.Repeat("{},", 17) + `{"data":{"id":12}}]}`),
	})
}

func TestARuleThatFailsIsNamed(t *testing.T) {
	tell(t, map[string]story{"until it is changed": followUp + `,"id":"rul_1234567890123456"}
		run.failures {} => {"rules":null}
		message.send {"subject":"crm.lead.created"} => {"names":{"rul_1234567890123456":"follow up"}}
		message.send_many {"messages":[{"subject":"crm.lead.created"}]} => {"names":{"rul_1234567890123456":"follow up"}}
		run.failures {} => {"rules":[{"rule":{"name":"follow up"},"count":2,"error":"key: the message has no event.id"}]}
		wait 1s
		rule.update {"id":"follow up","key":"lead"}
		run.failures {} => {"rules":null}`})
}

func TestUnmatchedSubjectsAreCounted(t *testing.T) {
	setting.Long(t)
	tell(t, map[string]story{
		"for a day": followUp + `,"when":"event.id == 42"}
			message.send {"subject":"crm.leads.created"}
			message.send {"subject":"crm.lead.created"}
			message.send ` + leadCreated + `
			message.send {"subject":"crm.leads.created"}
			message.unmatched {} => {"subjects":[{"subject":"crm.leads.created","count":2,"rule":null},{"count":1,"rule":{"name":"follow up"}}]}
			wait 24h1s
			message.unmatched {} => {"subjects":[]}`,
		"the latest ones": story(messagesWith(`{"subject":"s%d"}`, api.UnmatchedMax+1) + `
			message.unmatched {} => {"subjects":[{"subject":"s101"},` + strings.Repeat("{},", api.UnmatchedMax-2) + `{"subject":"s2"}]}`),
	})
}
