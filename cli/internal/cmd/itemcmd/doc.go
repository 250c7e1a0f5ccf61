// Package itemcmd implements belfry item.
package itemcmd
