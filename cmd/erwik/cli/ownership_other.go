//go:build !unix

package cli

// prepareHandOver does nothing on this system, where new files inherit the permissions of their directory.
func prepareHandOver(dir, reference string) (handOver func() error) {
	return func() error { return nil }
}
