// Package api defines what callers and Belfry send each other: subjects, requests, responses and
// errors. node/client, node/service and node/command share it.
//
// Everything is JSON with names in snake_case. Times are RFC 3339 in UTC, to the millisecond.
//
//	belfry.api.<user>.<entity>.<verb>   request → record, page, or {"error": …}
//
// Programs can use encoding/json for all types. It writes a nil list as null, where Belfry sends []; lists that
// came from Belfry are never nil.
//
// # Concurrency
//
// All types are plain values; functions are safe for concurrent use.
package api
