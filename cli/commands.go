package cli

import (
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
	"github.com/belfryhq/belfry/cli/internal/cmdkit"
)

// commands lists the commands in the order of the help.
func commands() []cmdkit.Command {
	all := append(servercmd.Commands(),
		functioncmd.Command(servercmd.Rehearse()),
		triggercmd.Command(),
		itemcmd.Command(projectcmd.MoveToBroker()),
		rulecmd.Command(),
		hookcmd.Command(),
		secretcmd.Command(),
		secretcmd.Variable(),
		limitcmd.Command(),
		calendarcmd.Command(),
		messagecmd.Command(),
		automationcmd.Command(),
		runcmd.Command(),
		projectcmd.Apply(),
		projectcmd.Lock(),
		projectcmd.Export(),
		usercmd.Command(),
		logincmd.Login(),
		logincmd.Logout(),
		clustercmd.Cluster(servercmd.ClusterKey(), servercmd.ClusterSecrets(), servercmd.ClusterInit()),
		projectcmd.Import(),
		backupcmd.Command(),
		auditcmd.Command(),
		clustercmd.History(),
		apicmd.Command(),
		projectcmd.SDK(),
		docscmd.Command(),
		cmdkit.Completion(),
	)
	return withGuides(all, "", "")
}
