package cli

import (
	"cmp"
	"strings"

	"github.com/belfryhq/belfry/cli/internal/cmdkit"
)

// guides returns the page of the manual for each command. A subcommand without an entry has the page of its parent.
func guides() map[string]string {
	return map[string]string{
		"up":         "deploy",
		"dev":        "develop",
		"node":       "high-availability",
		"exec":       "executors",
		"restore":    "backup",
		"upgrade":    "upgrade",
		"function":   "functions",
		"trigger":    "schedules",
		"item":       "scheduled-items",
		"rule":       "rules",
		"hook":       "webhooks",
		"secret":     "secrets",
		"variable":   "variables",
		"limit":      "rate-limits",
		"calendar":   "holidays",
		"message":    "rules",
		"automation": "automations",
		"run":        "failures",
		"apply":      "projects",
		"lock":       "packages",
		"export":     "projects",
		"user":       "authentication",
		"login":      "authentication",
		"logout":     "authentication",
		"cluster":    "high-availability",
		"import":     "migrate-from-cron",
		"backup":     "backup",
		"audit":      "audit-log",
		"history":    "retention",
		"api":        "api",
		"sdk":        "python-client",
		"docs":       "README",
		"completion": "reference/cli",

		"function rehearse":   "testing",
		"function templates":  "notifications",
		"trigger backfill":    "missed-runs",
		"trigger ledger":      "ledger",
		"item move-to-broker": "celery",
		"run queues":          "monitoring",
		"run signal":          "steps",
		"run skip":            "steps",
		"user delete":         "roles",
		"user set-role":       "roles",
		"user roles":          "roles",
		"user identity":       "sso",
		"cluster status":      "monitoring",
		"cluster executors":   "executors",
		"cluster key":         "authentication",
		"cluster secrets":     "kubernetes",
		"cluster drain":       "maintenance",
		"cluster resume":      "backup",
		"history cut":         "personal-data",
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
