package usercmd

import (
	"context"
	"slices"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/cli/internal/kit/cmdkit"
	"github.com/belfryhq/belfry/cli/internal/kit/input"
	"github.com/belfryhq/belfry/cli/internal/show/render"
	"github.com/belfryhq/belfry/node/api"
)

func identityCommand() cmdkit.Command {
	return cmdkit.Group("identity", "manage the single sign-on (SSO) accounts that log in as a user", linkIdentity(), listIdentities(), unlinkIdentity())
}

func linkIdentity() cmdkit.Command {
	var in api.IdentityLink
	return cmdkit.Command{
		Name: "link", Usage: "let a single sign-on account log in as an existing user", Argument: "USER [IDENTITY]", SeveralArguments: true,
		Notes: "IDENTITY is the code that the person's refused login shows, or the user that their first login has created. " +
			"The account gets all rights of USER, so take the code only from that person.",
		Example: "belfry user identity link ann k3j4h5g6f7d2s7a2\nbelfry user identity link ann ann-k3j4h5g6f7d2s7a2\n" +
			"belfry user identity link ann --issuer https://example.okta.com --subject 00u5t60iloOHN9pBi0h7",
		Flags: bind.Flags{
			bind.String(&in.Issuer, "issuer", "the provider's `URL`, exactly as in --oidc-issuer; needs --subject"),
			bind.String(&in.Subject, "subject", "the person's `SUB` claim, instead of IDENTITY; needs --issuer"),
		},
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			switch args := s.Args; {
			case len(args) == 2 && in.Issuer == "" && in.Subject == "":
				in.Identity = args[1]
			case len(args) != 1 || in.Issuer == "" || in.Subject == "":
				return input.Usagef("link takes USER and IDENTITY, or USER with --issuer and --subject: see belfry user identity link --help")
			}
			in.ID = s.Args[0]

			return cmdkit.AskAndPrint(ctx, s, "user", "identity_link", in, func(done api.IdentityChange) error {
				defer cmdkit.NoteWarnings(s, done.Note)
				return s.Term.Print(done.Identity, " logs in as ", done.ID, "\n")
			})
		},
	}
}

func listIdentities() cmdkit.Command {
	origins := map[bool]string{true: "link", false: "first login"}
	columns := []render.Column[api.Identity]{
		{Head: "IDENTITY", Cell: func(i api.Identity) string { return i.Identity }},
		{Head: "USER", Cell: func(i api.Identity) string { return i.User }},
		{Head: "FROM", Cell: func(i api.Identity) string { return origins[i.Linked] }},
	}
	return cmdkit.Command{
		Name: "list", Usage: "show which user each single sign-on account logs in as", Argument: "[USER]",
		Example: "belfry user identity list\nbelfry user identity list ann",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			return cmdkit.AskAndPrint(ctx, s, "user", "identity_list", api.IdentityList{ID: s.Arg()}, func(found api.Identities) error {
				return s.Term.Print(render.Table(columns, found.Identities, true))
			})
		},
	}
}

func unlinkIdentity() cmdkit.Command {
	return cmdkit.Command{
		Name: "unlink", Usage: "undo a link, and end the sessions that began with it", Argument: "USER IDENTITY", SeveralArguments: true,
		Example: "belfry user identity unlink ann k3j4h5g6f7d2s7a2",
		Run: func(ctx context.Context, s *cmdkit.Session) error {
			if len(s.Args) != 2 || slices.Contains(s.Args, "") {
				return input.Usagef("unlink takes two arguments, USER and IDENTITY: see belfry user identity unlink --help")
			}

			in := api.IdentityUnlink{ID: s.Args[0], Identity: s.Args[1]}
			return cmdkit.AskAndPrint(ctx, s, "user", "identity_unlink", in, func(done api.IdentityChange) error {
				defer cmdkit.NoteWarnings(s, done.Note)
				return s.Term.Print(done.Identity, " no longer logs in as ", done.ID, "\n")
			})
		},
	}
}
