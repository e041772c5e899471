//go:build !unix

package jointoken

func handOver(string) error { return nil }
