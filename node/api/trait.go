package api

// Trait is a property of an operation, or a set of them.
type Trait uint32

// The traits of operations.
const (
	// TraitRead changes nothing, so it needs no request id.
	TraitRead Trait = 1 << iota
	// TraitByName takes the name of a record in the field id.
	TraitByName
	// TraitByKey takes the field key in place of id.
	TraitByKey
	// TraitWaits takes the field wait, and may delay its response for that long.
	TraitWaits
	// TraitDryRun takes the field dry_run, and then stores nothing.
	TraitDryRun
	// TraitPaged returns a list in pages. The field next of a response is the cursor of the next request.
	TraitPaged
	// TraitBulk changes all records that its filters select. It refuses an empty filter.
	TraitBulk
	// TraitInProject takes the field project, and then reads no payload and changes no record outside that project.
	TraitInProject

	// The other traits concern only nodes, and may change in any release.

	// TraitLarge marks a read that may visit thousands of records or lines. Only a few of them run at once.
	TraitLarge
	// TraitSlow makes a node forward the request once, and wait until the deadline. A retry after a second would transfer
	// leadership again, create another token, miss the impacts of a deploy, or report as left over what the first attempt
	// still stores.
	TraitSlow
	// TraitChecksCode allows the leader time to start Python.
	TraitChecksCode
	// TraitRunsCode marks a read that can run code of the caller's choice, such as the build of a package. Auditors may not call it.
	TraitRunsCode
	// TraitOperates marks a change that operators may make. If a field of it brings data or code, the command must set access.Request.Edit.
	TraitOperates
	// TraitDeploys marks an operation of superusers that maintainers may call with the field project.
	TraitDeploys
	// TraitGivesLogin marks an operation that lets its caller log in. A narrowed token cannot have it.
	TraitGivesLogin
	// TraitElects marks an operation whose response comes after an election.
	TraitElects
	// TraitLeaderless marks an operation that works without a leader and without the event log.
	TraitLeaderless
	// TraitWholeRecord says that the request may have fields of the record as it was read, with both its id and its key.
	TraitWholeRecord
	// TraitPlanned marks a change of one record that takes dry_run and assume of api.Options. Other dry runs are up to the handler.
	TraitPlanned
	// TraitLateName leaves the lookup of a name to the command, which saves a read for each call of a function.
	TraitLateName
	// TraitItemID says that the id of an item stands for its run, which may not have started yet.
	TraitItemID
	// TraitDelivery marks the delivery of a webhook. It has a longer deadline, and the leader fetches a large body in parts.
	TraitDelivery
	// TraitConfidential keeps the body out of the digest of a request. Events have the digest, so their readers could test guesses.
	TraitConfidential
	// TraitScoped marks an operation that a scoped token has by default. It must pass each job to access.Scope.
	TraitScoped
	// TraitScopedAlso is TraitScoped for an operation that such a token gets only on request.
	TraitScopedAlso
	// TraitSignals makes a key select the run that gets its signals: see projection.State.SignalReceiver.
	TraitSignals
)
