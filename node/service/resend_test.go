package service

import (
	"encoding/json/jsontext"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// The leader may have stored a copy whose outcome is unknown. The rejection of another copy must not hide that, in either
// order.
func TestAnUnknownOutcomeOfOneCopyOutweighsARejection(t *testing.T) {
	unknown := errNoAnswer()
	rejected := api.Errorf(api.NotFound, "", "there is no such function")

	for _, errs := range [][2]error{{unknown, rejected}, {rejected, unknown}} {
		synctest.Test(t, func(t *testing.T) {
			copies := openCopies{results: make(chan copyResult), abandoned: make(chan struct{})}
			defer close(copies.abandoned)
			copies.add(func() (jsontext.Value, error) { return nil, errs[1] })

			if _, err := copies.settle(copyResult{err: errs[0]}, time.Second); !api.Is(err, api.Timeout) {
				t.Errorf("after %v: error %v, want %s", errs, err, api.Timeout)
			}
		})
	}
}
