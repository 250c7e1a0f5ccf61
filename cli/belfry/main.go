// On macOS and Windows, SSL_CERT_FILE would otherwise replace the system's authorities, such as a company's in the keychain.
//go:debug x509sslcertoverrideplatform=0

// Command belfry is Belfry: the server, and the command line that asks it.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/belfryhq/belfry/cli"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the process at once
	os.Exit(cli.Main(ctx, os.Args, os.Stdin, os.Stdout, os.Stderr))
}
