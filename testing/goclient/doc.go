// Package goclient tests the Go client against a NATS server and an HTTP server whose responses the tests choose.
//
// These tests are not beside the client, since go mod tidy would then download the NATS server for every program that uses it.
package goclient
