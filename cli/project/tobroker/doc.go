// Package tobroker moves the queued tasks of a Celery application to another broker.
//
//	pause the functions → publish a batch, then cancel it, until nothing runs or waits → pause the schedules → resume the functions
//
// The pause keeps a published task from starting in Belfry. It outlasts an interrupted move, whose last batch is then in both brokers.
package tobroker
