package server

import "testing"

func TestLinksBeginWithTheURL(t *testing.T) {
	for url, want := range map[string]string{
		"https://belfry.example.com/": "https://belfry.example.com", "http://proxy:8080/belfry": "http://proxy:8080/belfry",
		"belfry.example.com": "", "ftp://belfry": "", "https://": "", "https://belfry?a=1": "", "https://belfry#a": "",
	} {
		cfg := Config{DataDir: "data", URL: url}.WithDefaults()
		if err := cfg.Validate(); (err != nil) != (want == "") {
			t.Errorf("--url %s: got the error %v, want the site %q", url, err, want)
		} else if site := (&Node{cfg: cfg}).site(); err == nil && site != want {
			t.Errorf("--url %s: got the site %q, want %q", url, site, want)
		}
	}
}
