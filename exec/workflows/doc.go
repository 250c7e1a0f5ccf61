// Package workflows has examples of functions with steps, in Python. Its tests rehearse them.
// node/manual/recipes.md describes each one.
package workflows
