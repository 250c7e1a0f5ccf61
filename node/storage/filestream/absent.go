package filestream

import (
	"errors"
	"strings"

	"github.com/nats-io/nats.go/jetstream"
)

// IsName reports whether one of Belfry's streams is that of files.
func IsName(stream string) bool { return strings.HasSuffix(stream, "_FILES") }

// IsAbsent reports whether the lookup of one of Belfry's streams has failed only because no run has attached a file yet.
func IsAbsent(stream string, err error) bool {
	return IsName(stream) && errors.Is(err, jetstream.ErrStreamNotFound)
}
