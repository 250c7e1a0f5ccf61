package service

import "github.com/belfryhq/belfry/node/query"

// These types have moved with the reads.
type (
	// Deprecated: use query.Output.
	Output = query.Output
	// Deprecated: use query.Printed.
	Printed = query.Printed
	// Deprecated: use query.OutputPlace.
	OutputPlace = query.OutputPlace
)
