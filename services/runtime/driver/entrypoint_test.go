package driver

import "testing"

func TestRoleOfAnEntrypointThatFails(t *testing.T) {
	for output, want := range map[string]role{
		"": unknownRole,
		"/bin/sh: /data/x: No such file or directory":  unknownRole,
		"will run /bin/sh -c exit 86\nunknown host db": unknownRole,
		"httpd: exit 86: No such file or directory":    programRole,
		`nginx: invalid option: "/bin/sh"`:             programRole,
		"unrecognized arguments: /bin/sh -c exit 86":   programRole,
		"unknown shorthand flag: 'c' in -c":            programRole,
	} {
		if got := roleAfterExit(1, output); got != want {
			t.Errorf("%q: got the role %d, want %d", output, got, want)
		}
	}
}
