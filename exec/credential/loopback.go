package credential

import "net"

// IsLoopback reports whether a host is localhost or a loopback address. It does not resolve names.
func IsLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}
