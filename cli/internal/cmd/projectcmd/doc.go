// Package projectcmd implements belfry apply, lock, export, import, sdk and item move-to-broker.
package projectcmd
