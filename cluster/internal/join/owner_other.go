//go:build !unix

package join

func handOver(string) error { return nil }
