// Package usercmd implements belfry user.
package usercmd
