// Package template has the ready functions that send messages to people. Users copy and edit them, so each file stands
// alone and repeats what the others have.
package template

import (
	_ "embed" // for the code

	"github.com/go-json-experiment/json/jsontext"

	"github.com/belfryhq/belfry/node/api"
)

var (
	//go:embed slack_message.py
	slack string
	//go:embed email_message.py
	email string
	//go:embed email_to_person.py
	emailTo string
	//go:embed webhook_message.py
	webhook string
)

// All returns the ready functions.
func All() []api.FunctionTemplate {
	return []api.FunctionTemplate{
		ready("slack", "Posts a message to a Slack channel", slack, "SLACK_WEBHOOK_URL"),
		ready("email", "Sends an e-mail to your team", email, "SMTP_URL", "MAIL_FROM", "MAIL_TO"),
		ready("email-to", "Sends an e-mail to the person in its data", emailTo, "SMTP_URL", "MAIL_FROM"),
		ready("webhook", "Posts a message as JSON to an address", webhook, "WEBHOOK_URL"),
	}
}

func ready(name, description, code string, env ...string) api.FunctionTemplate {
	return api.FunctionTemplate{
		Name: name, Description: description, Code: code, Env: env,
		// The attempts span 20 minutes, which outlasts a restart of the receiver.
		Retry: api.RetryInput{MaxAttempts: new(8), Backoff: new("10s")},
		Test:  jsontext.Value(`{"text":"This is a test message from Belfry.","belfry_test":true}`),
	}
}
