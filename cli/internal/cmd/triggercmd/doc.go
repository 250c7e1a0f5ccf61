// Package triggercmd implements belfry trigger.
package triggercmd
