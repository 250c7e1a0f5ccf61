package cli

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

// guides returns the page or section of the manual for each command. A subcommand without an entry has the page of its parent.
func guides() map[string]string {
	return map[string]string{
		"up":         "deploy.md",
		"dev":        "develop.md",
		"node":       "high-availability.md",
		"exec":       "executors.md",
		"restore":    "backup.md",
		"upgrade":    "upgrade.md",
		"function":   "functions.md",
		"trigger":    "schedules.md",
		"item":       "scheduled-items.md",
		"rule":       "rules.md",
		"hook":       "webhooks.md",
		"secret":     "secrets.md",
		"variable":   "secrets.md#variables",
		"limit":      "rate-limits.md",
		"calendar":   "holidays.md",
		"message":    "rules.md",
		"automation": "automations.md",
		"run":        "failures.md",
		"apply":      "projects.md",
		"lock":       "packages.md",
		"export":     "projects.md",
		"user":       "authentication.md",
		"login":      "authentication.md",
		"logout":     "authentication.md",
		"cluster":    "high-availability.md",
		"import":     "migrate-from-cron.md",
		"backup":     "backup.md",
		"audit":      "audit-log.md",
		"history":    "retention.md",
		"api":        "api.md",
		"sdk":        "python-client.md",
		"docs":       "README.md",
		"completion": "reference/cli.md",

		"function rehearse":   "testing.md",
		"function templates":  "notifications.md",
		"trigger backfill":    "missed-runs.md",
		"trigger ledger":      "ledger.md",
		"item move-to-broker": "celery.md#go-back-to-another-broker",
		"run queues":          "monitoring.md",
		"run signal":          "steps.md",
		"run skip":            "steps.md",
		"user delete":         "roles.md",
		"user set-role":       "roles.md",
		"user roles":          "roles.md",
		"user identity":       "sso.md",
		"cluster status":      "monitoring.md",
		"cluster executors":   "executors.md",
		"cluster key":         "authentication.md",
		"cluster secrets":     "kubernetes.md",
		"cluster drain":       "maintenance.md",
		"cluster resume":      "backup.md",
		"history cut":         "personal-data.md",
	}
}

// withGuides sets the Guide of the commands below the path parent, and of their subcommands.
func withGuides(commands []cmdkit.Command, parent, parentGuide string) []cmdkit.Command {
	pages := guides()
	for i, cmd := range commands {
		path := strings.TrimSpace(parent + " " + cmd.Name)
		commands[i].Guide = cmp.Or(pages[path], parentGuide)
		commands[i].Subcommands = withGuides(cmd.Subcommands, path, commands[i].Guide)
	}
	return commands
}
