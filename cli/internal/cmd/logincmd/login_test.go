package logincmd

import "testing"

func TestALoginKeepsHTTPAddressesAsTheCallerSeesThem(t *testing.T) {
	for _, test := range []struct{ nats, http, want string }{
		{"tls://belfry.test:4222", "127.0.0.1:8420", "belfry.test:8420"},
		{"tls://belfry.test:4222", "[::]:8420", "belfry.test:8420"},
		{"n1.test:4222,n2.test:4222", "n2.test:8420", "n2.test:8420"},
		{"nats://127.0.0.1:4222", "127.0.0.2:8420", "127.0.0.2:8420"},
	} {
		if got := seenFrom(test.nats, test.http); got != test.want {
			t.Errorf("%s through %s: got %s, want %s", test.http, test.nats, got, test.want)
		}
	}
}
