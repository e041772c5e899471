package servecmd

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/erwik/erwik/node/admin"
)

func TestLaunchRepeatsAllButSecrets(t *testing.T) {
	parse := func(args string) (*settings, admin.Launch) {
		s, flags := &settings{}, pflag.NewFlagSet("", pflag.ContinueOnError)
		s.flags(flags)
		if err := flags.Parse(strings.Fields(args)); err != nil {
			t.Fatal(err)
		}
		return s, s.launch(flags, func(string) string { return "secret" })
	}
	const plain = "--data d --private --search-documents=false --max-file 3MiB --file-space 0 --folder a,b --folder c --drain 1m --edit-token-file f"
	_, launch := parse(plain + " --token secret --mirror https://a:secret@git.example --nats-upstream nats://secret@n.example")
	var again []string
	for _, f := range launch.Flags {
		again = append(again, "--"+f.Name+"="+f.Value)
	}
	got, _ := parse(strings.Join(again, " "))
	if want, _ := parse(plain); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want the settings of %s", again, plain)
	}
	if want := []string{"ERWIK_SECRET", "--mirror", "--nats-upstream"}; !slices.Equal(launch.Withheld, want) {
		t.Errorf("withheld: got %v, want %v", launch.Withheld, want)
	}
}
