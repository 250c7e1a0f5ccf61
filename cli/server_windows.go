package cli

import (
	"context"
	"io"
)

// errServer is the answer to commands that run a part of Belfry. On Windows there is only the command line.
var errServer = usagef("Belfry does not run on Windows: run it on Linux or macOS, and name it with --nats")

func serverVerbs() []verb {
	return []verb{serverVerb("up"), serverVerb("node"), serverVerb("exec"), serverVerb("restore")}
}

func backupStopped(context.Context, *session) error { return errServer }

func initVerb() verb { return serverVerb("init") }

func clusterKeyVerb() verb { return serverVerb("key") }

func rehearseVerb() verb {
	v := serverVerb("rehearse")
	v.argument = "[FILE]"
	v.do = func(context.Context, *session) error {
		return usagef("functions do not run on Windows: rehearse them on Linux or macOS, such as in WSL")
	}
	return v
}

func serverVerb(name string) verb {
	return verb{
		name: name, usage: "not on Windows: Belfry runs on Linux and macOS", example: "belfry --nats nats://127.0.0.1:4222 cluster status",
		do: func(context.Context, *session) error { return errServer },
	}
}

func serveJudge(context.Context, io.Reader, io.Writer) error { return errServer }
