// Package runcmd implements belfry run.
package runcmd
