//go:build !unix

package owner

// Preserve does nothing on this system, where new files inherit the permissions of their directory.
func Preserve(dir, reference string) (handOver func() error) { return func() error { return nil } }
