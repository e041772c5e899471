//go:build unix && !linux && !darwin

package filesys

import "os"

// On the systems for which there is no release, only mode and owner are copied.

func copyExtended(_, _ *os.File) error { return nil }

func copyAccessList(_, _ *os.File, _ bool) (bool, error) { return false, nil }
