package server

import (
	"crypto/x509"
	"encoding/pem"
	"log/slog"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/belfryhq/belfry/node/auth/clusterkey"
	"github.com/belfryhq/belfry/node/service"
)

func settingsProblems(a, b *Node) string {
	return strings.Join(service.SettingsProblems([]service.MemberSettings{a.settings(), b.settings()}), "\n")
}

// A new field of OIDCConfig fails this test until members compare it.
func TestMembersCompareEachLoginSetting(t *testing.T) {
	plain := &Node{cfg: Config{OIDC: &OIDCConfig{}}}
	for _, of := range []reflect.Type{reflect.TypeFor[OIDCConfig](), reflect.TypeFor[OIDCAllowed]()} {
		for _, field := range reflect.VisibleFields(of) {
			oidc := &OIDCConfig{Allowed: &OIDCAllowed{}}
			changed := reflect.ValueOf(oidc).Elem()
			if of != changed.Type() {
				changed = reflect.ValueOf(oidc.Allowed).Elem()
			}

			switch value := changed.FieldByIndex(field.Index); value.Kind() {
			case reflect.Pointer:
				continue
			case reflect.Bool:
				value.SetBool(true)
			case reflect.Slice:
				value.Set(reflect.ValueOf([]string{"sesame"}))
			default:
				value.SetString("sesame")
			}

			got := settingsProblems(plain, &Node{cfg: Config{OIDC: oidc}})
			if !strings.Contains(got, "--oidc-") || strings.Contains(got, "sesame") {
				t.Errorf("%s differs: got %q, want its flag without its value", field.Name, got)
			}
		}
	}
}

func TestOtherSpellingsOfASettingAgree(t *testing.T) {
	a := Config{URL: "https://Belfry.example.com:443/", OIDC: &OIDCConfig{Allowed: &OIDCAllowed{Domains: []string{"A.example", "b.example"}}}}
	b := Config{URL: "https://belfry.example.com", OIDC: &OIDCConfig{Role: "none", Allowed: &OIDCAllowed{Domains: []string{"b.example", "a.example"}}}}

	if got := settingsProblems(&Node{cfg: a}, &Node{cfg: b}); got != "" {
		t.Errorf("got %q, want no problem", got)
	}
}

// readCertificate has a node read a certificate of the authority that follows from key.
func readCertificate(t *testing.T, n *Node, key clusterkey.Key, host string) {
	t.Helper()
	cert, _, _ := key.Certificate([]string{host})
	private, _ := x509.MarshalPKCS8PrivateKey(cert.PrivateKey)
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Leaf.Raw}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)

	if n.cert == nil {
		file := filepath.Join(t.TempDir(), "both.pem")
		n.cert = &certificate{certFile: file, keyFile: file, log: slog.New(slog.DiscardHandler)}
	}
	if err := os.WriteFile(n.cert.certFile, text, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := n.cert.reload(); err != nil {
		t.Fatal(err)
	}
}

func TestARenewalIsAProblemOnlyIfAMemberMissesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const host = "belfry.example.com"
		a, b := &Node{cfg: Config{URL: "https://" + host}}, &Node{cfg: Config{URL: "https://" + host}}
		former, renewed := clusterkey.New(), clusterkey.New()
		wants := func(when, want string) {
			t.Helper()
			if got := settingsProblems(a, b); !strings.Contains(got, want) || (got == "") != (want == "") {
				t.Errorf("%s: got %q, want %q", when, got, want)
			}
		}

		readCertificate(t, a, former, host)
		wants("one has no certificate", "no TLS")

		readCertificate(t, b, former, host)
		readCertificate(t, a, renewed, host)
		wants("one has renewed", "")

		time.Sleep(renewalWindow)
		wants("the other has missed the renewal", "in --tls-cert")

		readCertificate(t, b, renewed, "other.example.com")
		wants("the other has a certificate for another name", "only other names")

		readCertificate(t, b, renewed, host)
		wants("both have renewed", "")
	})
}
