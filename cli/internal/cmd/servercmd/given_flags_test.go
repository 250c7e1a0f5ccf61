package servercmd

import (
	"path/filepath"
	"testing"

	"github.com/belfryhq/belfry/cli/internal/kit/bind"
	"github.com/belfryhq/belfry/node/api"
)

func TestDescribedFlagsHaveAbsolutePathsAndNoSecrets(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	for given, want := range map[bind.Given]api.NodeFlag{
		{Name: "nats", Value: "nats://ann:sesame@a:4222, tls://sesame@b,nats://c"}: {Value: "nats://ann:PASSWORD@a:4222,tls://TOKEN@b,nats://c"},
		{Name: "url", Value: "https://ann:sesame@belfry"}:                          {Value: "https://ann:PASSWORD@belfry"},
		{Name: "package-index", Value: "https://ann@index/simple"}:                 {Value: "https://ann@index/simple"},
		{Name: "package-index", Value: "wheels"}:                                   {Value: filepath.Join(dir, "wheels"), Path: true},
		{Name: "nats-creds", Value: "a.creds", Placeholder: "FILE"}:                {Value: filepath.Join(dir, "a.creds"), Path: true},
		{Name: "python", Value: "python3", Placeholder: "PROGRAM"}:                 {Value: "python3"},
		{Name: "advertise", Value: "n1"}:                                           {Value: "n1", Own: true},
	} {
		want.Name = given.Name
		if got := describeFlags([]bind.Given{given})[0]; got != want {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
}
