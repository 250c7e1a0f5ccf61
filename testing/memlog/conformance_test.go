package memlog_test

import (
	"testing"

	"github.com/belfryhq/belfry/eventlog"
	"github.com/belfryhq/belfry/testing/conformance"
	"github.com/belfryhq/belfry/testing/memlog"
)

func TestConformance(t *testing.T) {
	conformance.Log(t, func(*testing.T) eventlog.Log { return memlog.New(memlog.Faults{}) })
}

func TestPurge(t *testing.T) {
	log := memlog.New(memlog.Faults{})
	conformance.Purge(t, log, log.Purge)
}
