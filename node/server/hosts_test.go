package server

import (
	"strings"
	"testing"
)

func TestAllowedHostsAndTrustedProxiesAreChecked(t *testing.T) {
	for text, valid := range map[string]bool{
		"belfry.prod.svc": true, "belfry.prod.svc.": true, "shop_belfry_1": true, "10.0.0.1": true, "fd00::1": true,
		"": false, "*": false, "*.example.com": false, "belfry:8420": false, "https://belfry": false, "a..b": false, "bücher.example": false,
	} {
		err := Config{DataDir: "data", AllowedHosts: []string{text}}.WithDefaults().Validate()
		if (err == nil) != valid || err != nil && !strings.HasPrefix(err.Error(), "--allowed-host") {
			t.Errorf("--allowed-host %q: got %v, want valid=%t", text, err, valid)
		}
	}

	for text, valid := range map[string]bool{
		"10.0.0.9": true, "10.0.0.9/24": true, "fd00::/8": true, "::ffff:10.0.0.9": true,
		"": false, "proxy": false, "10.0.0.9:443": false, "10.0.0.0/33": false, "::ffff:10.0.0.0/120": false,
	} {
		err := Config{DataDir: "data", TrustedProxies: []string{text}}.WithDefaults().Validate()
		if (err == nil) != valid || err != nil && !strings.HasPrefix(err.Error(), "--trusted-proxy") {
			t.Errorf("--trusted-proxy %q: got %v, want valid=%t", text, err, valid)
		}
	}
}
