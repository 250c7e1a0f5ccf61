// Package workflows has examples of functions with steps, in Python. Its tests rehearse them.
package workflows
