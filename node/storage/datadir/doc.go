// Package datadir manages the data directory of a node. It locks the directory, knows which node it
// belongs to, and checks that it still has everything that was acknowledged.
//
//	belfry.json   which node the directory belongs to, and its format
//	belfry-executors.json  the versions of tasks that the executors have, for the next start
//	belfry.lock   held by the process that uses the directory
//	.gitignore    hides all these files from git: a new one needs a pattern in git.go
//	raft/         what the members have agreed on, such as the id of the event stream
//	nats/         the streams: events, the output of functions, and the files of runs
//	reached       the last acknowledged sequence of the event stream; only in a single node
//	state/        the store with the state, so that a start reads only newer events
//	state/prepared-FORM/  the store of the next release: see node/storage/prepared
//	reclaimed     the last cut and the last erasure that the node has removed from its files
//	cluster.key   closes the Belfry: see node/auth/clusterkey
//	certificate.pem  Belfry's own certificate, for programs that verify the node
//	executors.key the secret that admits executors
//	secrets.key   encrypts stored secrets: see node/auth/secretkey
//	python/       files of the Python runtime, unpacked at each start
//	before-cluster/  the former single node, after belfry cluster init
package datadir
