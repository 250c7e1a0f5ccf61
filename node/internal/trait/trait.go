// Package trait has the traits of operations that concern only nodes. They are values of api.Trait, but no part of the API.
package trait

// The lower 16 bits belong to package api.
const (
	// Large marks a read that may visit thousands of records or lines. Only a few of them run at once.
	Large = 1 << (16 + iota)
	// Slow makes a node forward the request once, and wait until the deadline. A retry after a second would transfer
	// leadership again, create another token, miss the impacts of a deploy, or report as left over what the first attempt
	// still stores.
	Slow
	// ChecksCode allows the leader time to start Python.
	ChecksCode
	// RunsCode marks a read that can run code of the caller's choice, such as the build of a package. Auditors may not call it.
	RunsCode
	// Operates marks a change that operators may make. If a field of it brings data or code, the command must set access.Request.Edit.
	Operates
	// GivesLogin marks an operation that lets its caller log in. A narrowed token cannot have it.
	GivesLogin
	// Elects marks an operation whose response comes after an election.
	Elects
	// Leaderless marks an operation that works without a leader and without the event log.
	Leaderless
	// WholeRecord says that the request may have fields of the record as it was read, with both its id and its key.
	WholeRecord
	// Planned marks a change of one record that takes dry_run and assume of api.Options. Other dry runs are up to the handler.
	Planned
	// LateName leaves the lookup of a name to the command, which saves a read for each call of a function.
	LateName
	// ItemID says that the id of an item stands for its run, which may not have started yet.
	ItemID
	// Delivery marks the delivery of a webhook. It has a longer deadline, and the leader fetches a large body in parts.
	Delivery
	// Confidential keeps the body out of the digest of a request. Events have the digest, so their readers could test guesses.
	Confidential
	// Scoped marks an operation that a token for some functions may have. It must pass each job to access.CheckWork.
	Scoped
	// Signals makes a key select the run that gets its signals: see projection.State.SignalReceiver.
	Signals
)
