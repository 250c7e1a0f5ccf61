package broker

import "github.com/nats-io/nats-server/v2/server"

// serverHandle contains a *server.Server. It hides that type from the packages that import this one, because each of them
// would compile the server's generic types again. For the same reason, no method of an exported type mentions the server's
// Options or StreamDetail, which lead to those types too.
type serverHandle struct{ hidden any }

func serverOf(handle serverHandle) *server.Server { return handle.hidden.(*server.Server) }
