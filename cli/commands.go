package cli

import (
	"slices"

	"github.com/belfryhq/belfry/cli/internal/cmd/apicmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/auditcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/automationcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/backupcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/calendarcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/clustercmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/docscmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/functioncmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/hookcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/itemcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/limitcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/logincmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/messagecmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/projectcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/rulecmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/runcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/secretcmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/servercmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/triggercmd"
	"github.com/belfryhq/belfry/cli/internal/cmd/usercmd"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
)

// commands lists the commands in the order of the help.
func commands() []cmdkit.Command {
	all := slices.Concat(
		category("Start",
			servercmd.Up(),
			servercmd.Dev(),
			docscmd.Command(),
		),
		category("Store code and its settings",
			functioncmd.Command(servercmd.Rehearse()),
			automationcmd.Command(),
			secretcmd.Command(),
			secretcmd.Variable(),
		),
		category("Say when code runs",
			triggercmd.Command(),
			itemcmd.Command(projectcmd.MoveToBroker()),
			rulecmd.Command(),
			messagecmd.Command(),
			hookcmd.Command(),
			calendarcmd.Command(),
			limitcmd.Command(),
		),
		category("See what happened",
			runcmd.Command(),
			auditcmd.Command(),
		),
		category("Deploy projects and the tasks of applications",
			projectcmd.Apply(),
			projectcmd.Lock(),
			projectcmd.Export(),
			projectcmd.Import(),
			projectcmd.SDK(),
		),
		category("Manage access",
			logincmd.Login(),
			logincmd.Logout(),
			usercmd.Command(),
		),
		category("Operate servers",
			servercmd.Node(),
			servercmd.Exec(),
			clustercmd.Cluster(servercmd.ClusterKey(), servercmd.ClusterSecrets(), servercmd.ClusterInit()),
			backupcmd.Command(),
			servercmd.Restore(),
			servercmd.Upgrade(),
			clustercmd.History(),
		),
		category("Use Belfry from a shell",
			apicmd.Command(),
			cmdkit.Completion(),
		),
	)
	return withGuides(all, "", "")
}

// category puts commands below one heading of the help.
func category(heading string, commands ...cmdkit.Command) []cmdkit.Command {
	for i := range commands {
		commands[i].Category = heading
	}
	return commands
}
