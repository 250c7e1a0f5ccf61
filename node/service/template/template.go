// Package template has the templates of functions, which send notifications or hand jobs to other services. Users copy
// and edit them, so each function is one file that includes the modules that it imports from the folder shared.
package template

import (
	"cmp"
	"encoding/json/jsontext"
	"fmt"
	"hash/crc32"
	"regexp"
	"strings"

	"github.com/belfryhq/belfry/node/api"
)

// All returns the templates. The secrets of a service are named after function, or after their template if that is "".
func All(function string) []api.FunctionTemplate {
	return []api.FunctionTemplate{
		notifier("slack", "Posts a message to a Slack channel", "slack_message.py", "SLACK_WEBHOOK_URL"),
		notifier("email", "Sends an e-mail to your team", "email_message.py", "SMTP_URL", "MAIL_FROM", "MAIL_TO"),
		notifier("email-to", "Sends an e-mail to the person in its data", "email_to_person.py", "SMTP_URL", "MAIL_FROM"),
		notifier("webhook", "Posts a message as JSON to an address", "webhook_message.py", "WEBHOOK_URL"),
		notifier("teams", "Posts a message to a channel of Microsoft Teams", "teams_message.py", "TEAMS_WEBHOOK_URL"),
		notifier("pagerduty", "Triggers and resolves an alert in PagerDuty", "pagerduty_alert.py", "PAGERDUTY_URL", "PAGERDUTY_ROUTING_KEY"),
		service("http", "Runs each job in your service, over HTTP", "http_job.py", function),
		service("nats", "Runs each job in your service, over NATS", "nats_job.py", function),
	}
}

func notifier(name, description, file string, env ...string) api.FunctionTemplate {
	return api.FunctionTemplate{
		Name: name, Description: description, Code: bundle(file), Env: env, Retry: retry(),
		Test: jsontext.Value(`{"text":"This is a test message from Belfry.","belfry_test":true}`),
	}
}

// service has no test, since the service would take any data for a job.
func service(name, description, file, function string) api.FunctionTemplate {
	prefix := secretPrefix(cmp.Or(function, name))
	url := prefix + "_URL"
	secret := prefix + "_SECRET"
	code := strings.NewReplacer("SERVICE_URL", url, "SERVICE_SECRET", secret).Replace(bundle(file))

	return api.FunctionTemplate{
		Name: name, Description: description, Code: code, Env: []string{url, secret}, Retry: retry(),
		RunsPerWorker: 500, Isolation: "shared", // the runs only wait, so those of all users share a process
	}
}

// retry has attempts that span 20 minutes, which outlasts a restart of the receiver.
func retry() api.RetryInput { return api.RetryInput{MaxAttempts: new(8), Backoff: new("10s")} }

var (
	separators     = regexp.MustCompile(`[[:punct:][:space:]]+`)
	validPrefix    = regexp.MustCompile(`^[A-Z][A-Z0-9_]{0,99}$`)
	reservedPrefix = regexp.MustCompile(`^(PYTHON|(LD|BELFRY)(_|$))`)
)

// secretPrefix turns "send invoice" into SEND_INVOICE. A name that no secret can have gets a checksum: if its other
// letters were dropped, two functions could share an address by accident.
func secretPrefix(function string) string {
	prefix := strings.Trim(separators.ReplaceAllString(strings.ToUpper(function), "_"), "_")
	if validPrefix.MatchString(prefix) && !reservedPrefix.MatchString(prefix) {
		return prefix
	}
	return fmt.Sprintf("SERVICE_%08X", crc32.ChecksumIEEE([]byte(function)))
}
