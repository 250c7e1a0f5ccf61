// Package hookcmd implements belfry hook.
package hookcmd
