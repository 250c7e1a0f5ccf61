package broker

import (
	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/api"
)

// identity says what a connection may do.
type identity struct {
	account     string
	inbox       string              // prefix of its reply subjects
	permissions *server.Permissions // nil allows everything in the account
}

// Users whose connections come from this process. That of an executor is userExecutor + its name.
const (
	userNode     = "node"
	userService  = "service"
	userCaller   = "caller"
	userSystem   = "system"
	userExecutor = "executor "
)

// localIdentities returns the identities of connections from this process, by user.
func localIdentities(cfg Config) map[string]identity {
	service := servicePermissions(cfg.Prefix)
	service.Subscribe.Deny = cfg.ServiceDeny
	local := map[string]identity{
		userNode:    {accountNode, inboxNode, nil},
		userService: {accountCallers, inboxCaller, service},
		userCaller:  {accountCallers, inboxCaller, callerPermissions(cfg.Prefix)},
		userSystem:  {accountSystem, inboxNode, nil},
	}
	if cfg.Logins.Closed() { // so the service can tell its replies from those that a caller with a token may not name
		local[userCaller] = identity{accountCallers, api.LocalInboxPrefix, callerPermissions(cfg.Prefix)}
	}
	for _, name := range cfg.Executors {
		local[userExecutor+name] = executorIdentity(cfg.Prefix, name)
	}
	return local
}

// executorIdentity expects a valid name.
func executorIdentity(prefix, name string) identity {
	return identity{accountExecutors, inboxExecutor + name, executorPermissions(prefix, name)}
}
