package service_test

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"strings"
	"testing"
	"time"

	"github.com/belfryhq/belfry/node/api"
	"github.com/belfryhq/belfry/node/service"
)

func member(name string, flags int, shared ...service.Setting) service.MemberSettings {
	return service.MemberSettings{Started: api.ClusterSettings{Node: name, Flags: make([]api.NodeFlag, flags)}, Shared: shared}
}

func TestProblemsNameTheMembersThatDiffer(t *testing.T) {
	url := service.PublicSetting("--url", "https://a")
	noURL := service.PublicSetting("--url", "")
	for name, test := range map[string]struct {
		members []service.MemberSettings
		want    string
	}{
		"all agree":                      {[]service.MemberSettings{member("a", 0, url), member("b", 0, url)}, ""},
		"only one release has a setting": {[]service.MemberSettings{member("a", 0, url), member("b", 0, url, service.PrivateSetting("--new", "1"))}, ""},
		"the first is the odd one": {
			[]service.MemberSettings{member("a", 9, noURL), member("b", 0, url), member("c", 0, url)}, "node a differs from node b in --url (a has none, b has https://a):",
		},
		"one of two has forgotten a flag": {[]service.MemberSettings{member("a", 1, noURL), member("b", 2, url)}, "node a differs from node b"},
		"a private value is not shown": {
			[]service.MemberSettings{member("a", 0, service.PrivateSetting("--oidc-group", "x")), member("b", 0, service.PrivateSetting("--oidc-group", "y"))}, "in --oidc-group: restart",
		},
	} {
		got := service.SettingsProblems(test.members)
		if len(got) != min(len(test.want), 1) || !strings.Contains(strings.Join(got, ""), test.want) {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

// issued is a certificate with its key, and with the chain that a node shows.
type issued struct {
	cert  *x509.Certificate
	key   ed25519.PrivateKey
	chain [][]byte
}

// issue makes a certificate that has long expired. Without a parent, it is self-signed.
func issue(t *testing.T, name string, isCA bool, parent *issued) *issued {
	t.Helper()
	public, key, _ := ed25519.GenerateKey(nil)
	cert := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: time.Unix(1, 0), NotAfter: time.Unix(9, 0), IsCA: isCA, BasicConstraintsValid: true}
	if parent == nil {
		parent = &issued{cert: cert, key: key}
	}

	raw, err := x509.CreateCertificate(rand.Reader, cert, parent.cert, public, parent.key)
	if err != nil {
		t.Fatal(err)
	}
	cert, _ = x509.ParseCertificate(raw)

	chain := [][]byte{raw}
	if parent.cert.Issuer.CommonName != parent.cert.Subject.CommonName { // nodes show no root
		chain = append(chain, parent.chain...)
	}
	return &issued{cert, key, chain}
}

func TestCertificatesAgreeIfTheyShareAnAuthority(t *testing.T) {
	root := func(name string) *issued { return issue(t, name, true, nil) }
	leaf := func(parent *issued) *issued { return issue(t, "belfry", false, parent) }
	private, public, otherPublic, selfSigned := root("private"), root("public"), root("other public"), leaf(nil)
	system := x509.NewCertPool()
	system.AddCert(public.cert)
	system.AddCert(otherPublic.cert)

	for name, test := range map[string]struct {
		a, b  *issued
		agree bool
	}{
		"one self-signed certificate":        {selfSigned, selfSigned, true},
		"two self-signed ones with one name": {selfSigned, leaf(nil), false},
		"two of one authority":               {leaf(private), leaf(private), true},
		"two intermediates of one authority": {leaf(issue(t, "R1", true, private)), leaf(issue(t, "R2", true, private)), true},
		"two authorities with one name":      {leaf(private), leaf(root("private")), false},
		"two authorities of the system":      {leaf(public), leaf(otherPublic), true},
		"a public and a private authority":   {leaf(public), leaf(private), false},
	} {
		shows := func(c *issued) service.MemberSettings {
			return member("n", 0, service.Setting{Name: "--tls-cert", Values: service.Authorities(c.chain, system)})
		}
		if got := service.SettingsProblems([]service.MemberSettings{shows(test.a), shows(test.b)}); (len(got) == 0) != test.agree {
			t.Errorf("%s: got %q, want agreement=%t", name, got, test.agree)
		}
	}
}
