// Package automationcmd implements belfry automation.
package automationcmd
