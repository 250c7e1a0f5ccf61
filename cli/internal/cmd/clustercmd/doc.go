// Package clustercmd implements belfry cluster and history.
package clustercmd
