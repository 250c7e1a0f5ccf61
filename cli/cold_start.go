package cli

import (
	"fmt"
	"time"

	"github.com/belfryhq/belfry/node/api"
)

// coldStartInWords says how long a new worker loaded the function, and why; "" for nil.
func coldStartInWords(cold *api.ColdStart) string {
	if cold == nil {
		return ""
	}
	return fmt.Sprintf("%s (%s), because %s", formatSpan(time.Duration(cold.LoadMS)*time.Millisecond), cold.Reason, cold.Words)
}
