package credential

import (
	"errors"
	"net/url"
	"strings"
)

// This file makes addresses of NATS fit for logs and errors, without users and passwords.
//
//	admin:secret@a:4222,nats://b:4222 ──▶ a:4222,nats://b:4222
//
// It also keeps the addresses that a connection has discovered: see KeepDiscovered.

// scheme is the scheme that nats.go adds to addresses without one.
const scheme = "nats://"

// unreadableAddress replaces addresses that cannot be parsed, as any part of them may be a secret.
const unreadableAddress = "the given address"

// ShownAddresses removes users, passwords and tokens from a list of addresses that are separated by commas.
func ShownAddresses(addresses string) string {
	list := strings.Split(addresses, ",")
	for i, address := range list {
		address = strings.TrimSpace(address)
		bare := address != "" && !strings.Contains(address, "://")
		if bare {
			address = scheme + address
		}
		u, err := url.Parse(address)
		if err != nil {
			return unreadableAddress
		}
		u.User = nil
		shown := u.String()
		if strings.Contains(shown, "@") { // a slash in the password has misled the parser
			return unreadableAddress
		}
		if bare {
			shown = strings.TrimPrefix(shown, scheme)
		}
		list[i] = shown
	}
	return strings.Join(list, ",")
}

// ConnectError returns an error about an address without the secrets in it. It replaces errors about the
// syntax, because they contain the address.
func ConnectError(err error) error {
	if named := new(url.Error); errors.As(err, &named) {
		return errors.New("it cannot be read as host:port")
	}
	return err
}
