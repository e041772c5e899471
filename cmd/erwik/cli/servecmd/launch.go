package servecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/spf13/pflag"

	"github.com/erwik/erwik/node/admin"
)

// launch returns how to start the node again with the settings in flags, wherever those came from. Admins see the
// result, so it only names a setting whose value may be a secret. It omits what only the first start needs.
func (s *settings) launch(flags *pflag.FlagSet, getenv func(string) string) (launch admin.Launch) {
	if s.config != "" {
		launch.File, _ = filepath.Abs(s.config) // without it, admins get the flags
	}
	launch.Dir, _ = os.Getwd() // without it, the command begins with no cd
	if getenv("ERWIK_SECRET") != "" {
		launch.Withheld = append(launch.Withheld, "ERWIK_SECRET")
	}
	flags.VisitAll(func(f *pflag.Flag) {
		values := s.valuesOf(f)
		switch {
		case len(values) == 0, slices.Contains([]string{"join-carried", "token", "token-file"}, f.Name):
		case slices.Contains([]string{"mirror", "nats-upstream"}, f.Name): // a URL may have a password
			launch.Withheld = append(launch.Withheld, "--"+f.Name)
		default:
			for _, value := range values {
				launch.Flags = append(launch.Flags, admin.Flag{Name: f.Name, Value: value})
			}
		}
	})
	return launch
}

// valuesOf returns one value for each time that f must be given, and so none if it has its default.
func (s *settings) valuesOf(f *pflag.Flag) []string {
	switch { // the flags for sizes do not keep their text
	case f.Name == "max-file" && s.MaxFile > 0:
		return []string{fmt.Sprint(s.MaxFile)}
	case f.Name == "file-space" && s.FileSpace != nil:
		return []string{fmt.Sprint(*s.FileSpace)}
	case f.Value.String() == f.DefValue:
		return nil
	}
	if list, repeats := f.Value.(pflag.SliceValue); repeats {
		return list.GetSlice()
	}
	return []string{f.Value.String()}
}
