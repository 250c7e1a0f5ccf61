// Package template has the ready functions that send messages to people. Users copy and edit them, so each function is
// one file that includes the modules that it imports from the folder shared.
package template

import (
	"encoding/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
)

// All returns the ready functions.
func All() []api.FunctionTemplate {
	return []api.FunctionTemplate{
		ready("slack", "Posts a message to a Slack channel", "slack_message.py", "SLACK_WEBHOOK_URL"),
		ready("email", "Sends an e-mail to your team", "email_message.py", "SMTP_URL", "MAIL_FROM", "MAIL_TO"),
		ready("email-to", "Sends an e-mail to the person in its data", "email_to_person.py", "SMTP_URL", "MAIL_FROM"),
		ready("webhook", "Posts a message as JSON to an address", "webhook_message.py", "WEBHOOK_URL"),
		ready("teams", "Posts a message to a channel of Microsoft Teams", "teams_message.py", "TEAMS_WEBHOOK_URL"),
		ready("pagerduty", "Triggers and resolves an alert in PagerDuty", "pagerduty_alert.py", "PAGERDUTY_URL", "PAGERDUTY_ROUTING_KEY"),
	}
}

func ready(name, description, file string, env ...string) api.FunctionTemplate {
	return api.FunctionTemplate{
		Name: name, Description: description, Code: bundle(file), Env: env,
		// The attempts span 20 minutes, which outlasts a restart of the receiver.
		Retry: api.RetryInput{MaxAttempts: new(8), Backoff: new("10s")},
		Test:  jsontext.Value(`{"text":"This is a test message from Belfry.","belfry_test":true}`),
	}
}
