// Package projectcmd implements belfry apply, lock, export, import and sdk.
package projectcmd
