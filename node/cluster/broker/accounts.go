package broker

import (
	"strings"

	"github.com/nats-io/nats-server/v2/server"

	"github.com/belfryhq/belfry/node/api"
)

// The accounts.
const (
	accountNode      = "BELFRY"
	accountCallers   = "CALLERS"
	accountExecutors = "EXECUTORS"
	accountSystem    = "SYS"
)

// accounts says which subjects pass from one account to another, in the server's configuration language.
// A service carries a request and its reply. A stream carries messages one way, which is three times
// cheaper. So the messages of each run use streams.
//
// CALLERS imports $JS.API.INFO, although callers have no permission to use it. Without this import the
// server would import all of $JS.API from the system account, which answers that it has no JetStream.
// PREFIX stands for the prefix of the subjects, and STREAM for that of the streams' names.
const accounts = `
accounts {
  SYS {}
  BELFRY {
    jetstream: enabled
    exports: [
      {service: "$JS.API.INFO", accounts: [CALLERS]}
      {service: "$JS.API.STREAM.INFO.STREAM_EVENTS",    accounts: [CALLERS]}
      {service: "$JS.API.STREAM.MSG.GET.STREAM_EVENTS", accounts: [CALLERS]}
      {stream:  "PREFIX.feed.>",   accounts: [CALLERS]}
      {stream:  "PREFIX.run.*.*",  accounts: [EXECUTORS]}
      {stream:  "PREFIX.exec.*.*", accounts: [EXECUTORS]}
      {service: "PREFIX.logs.>",   accounts: [EXECUTORS]}
      {service: "_INBOX_NODE.>",   accounts: [EXECUTORS]}
    ]
    imports: [
      {stream: {account: EXECUTORS, subject: "PREFIX.announce.*"}}
      {stream: {account: EXECUTORS, subject: "PREFIX.result.*.*"}}
      {stream: {account: EXECUTORS, subject: "PREFIX.schedule.*.*"}}
    ]
  }
  CALLERS {
    imports: [
      {service: {account: BELFRY, subject: "$JS.API.INFO"}}
      {service: {account: BELFRY, subject: "$JS.API.STREAM.INFO.STREAM_EVENTS"}}
      {service: {account: BELFRY, subject: "$JS.API.STREAM.MSG.GET.STREAM_EVENTS"}}
      {stream:  {account: BELFRY, subject: "PREFIX.feed.>"}}
    ]
  }
  EXECUTORS {
    exports: [
      {stream: "PREFIX.announce.*", accounts: [BELFRY]}
      {stream: "PREFIX.result.*.*", accounts: [BELFRY]}
      {stream: "PREFIX.schedule.*.*", accounts: [BELFRY]}
    ]
    imports: [
      {stream:  {account: BELFRY, subject: "PREFIX.run.*.*"}}
      {stream:  {account: BELFRY, subject: "PREFIX.exec.*.*"}}
      {service: {account: BELFRY, subject: "PREFIX.logs.>"}}
      {service: {account: BELFRY, subject: "_INBOX_NODE.>"}}
    ]
  }
}
system_account: SYS
`

// accountsOf returns accounts for a prefix, which must be valid.
func accountsOf(prefix string) string {
	return strings.NewReplacer("PREFIX.", prefix+".", "STREAM_", strings.ToUpper(prefix)+"_").Replace(accounts)
}

// Inbox prefixes. That of an executor is inboxExecutor + its name. Names have no capital letters, so it
// always differs from inboxNode.
const (
	inboxNode     = "_INBOX_NODE"
	inboxExecutor = "_INBOX_"
	inboxCaller   = "_INBOX"
)

// replyWithin bounds how long an executor may take to answer a request. A reload may take as long as its caller waits.
const replyWithin = api.WaitMax

// internal returns the subjects on which no reply may be published. Replies to callers may use all others,
// because NATS clients can choose their inbox prefix.
func internal(p string) []string {
	return []string{p + ".>", "$JS.>", "$SRV.>", "$SYS.>", inboxNode + ".>"}
}

// deniedToCallers returns the subjects to which no caller may subscribe: the internal ones except
// PREFIX.feed. A permission cannot have exceptions, so each other subject is listed. Of these, only api has
// messages in the account of callers.
func deniedToCallers(p string) []string {
	subjects := append(internal(p)[1:], p+".*")
	for _, word := range []string{"api", "events", "run", "exec", "announce", "result", "schedule", "logs", "node", "hash"} {
		subjects = append(subjects, p+"."+word+".>")
	}
	return subjects
}

func servicePermissions(p string) *server.Permissions {
	return &server.Permissions{
		Publish:   &server.SubjectPermission{Deny: internal(p)},
		Subscribe: &server.SubjectPermission{Allow: []string{p + ".api.>", "$SRV.>"}},
	}
}

// answeredByNATS returns the subjects for callers that the server or its library answers, not Belfry's service.
func answeredByNATS(p string) []string {
	stream := strings.ToUpper(p) + "_EVENTS"
	return []string{"$SRV.>", "$JS.API.STREAM.INFO." + stream, "$JS.API.STREAM.MSG.GET." + stream}
}

// callerPermissions are those of a caller without a token.
func callerPermissions(p string) *server.Permissions {
	return &server.Permissions{
		Publish: &server.SubjectPermission{Allow: append(answeredByNATS(p), p+".api.>")},
		// A caller that subscribes to ">" in a queue group could take requests away from the nodes.
		Subscribe: &server.SubjectPermission{Deny: append(deniedToCallers(p), "> >")},
	}
}

// executorPermissions expects a valid name.
func executorPermissions(p, name string) *server.Permissions {
	return &server.Permissions{
		Publish: &server.SubjectPermission{Allow: []string{
			p + ".announce." + name,
			p + ".result." + name + ".*",
			p + ".schedule." + name + ".*",
			p + ".logs." + name + ".>",
		}},
		Subscribe: &server.SubjectPermission{Allow: []string{
			p + ".run.*." + name,
			p + ".exec." + name + ".>",
			inboxExecutor + name + ".>",
		}},
		Response: &server.ResponsePermission{MaxMsgs: 1, Expires: replyWithin},
	}
}
