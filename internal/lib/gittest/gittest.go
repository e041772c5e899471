// Package gittest keeps the git commands of tests away from the developer's repository and settings. Under a hook or
// `git rebase --exec`, GIT_DIR names that repository, and a test's `git commit` would go there.
package gittest

import (
	"os"
	"strings"
)

// Isolate changes the environment of the process. A package whose tests run git calls it from TestMain.
func Isolate() {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if strings.HasPrefix(name, "GIT_") && name != "GIT_EXEC_PATH" {
			os.Unsetenv(name)
		}
	}
	os.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	os.Setenv("GIT_CONFIG_SYSTEM", os.DevNull)
}
