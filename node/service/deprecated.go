package service

import "github.com/belfryhq/belfry/node/query"

// Output is the former name of query.Output.
//
// Deprecated: use query.Output.
type Output = query.Output

// Printed is the former name of query.Printed.
//
// Deprecated: use query.Printed.
type Printed = query.Printed

// OutputPlace is the former name of query.OutputPlace.
//
// Deprecated: use query.OutputPlace.
type OutputPlace = query.OutputPlace
