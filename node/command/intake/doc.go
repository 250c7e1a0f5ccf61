// Package intake encrypts the secrets and the confidential arguments in all data that enters at the leader, before Decide.
//
// The node has one Keeper, which knows the stored secrets. It makes an Intake for each request of a client or an executor.
package intake
