// Package webhook reads the webhooks of vendors: it checks their signatures, and turns them into messages.
package webhook
