// Package rulekey says what a new key of a rule does to its unfinished items.
package rulekey
