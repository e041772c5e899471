//go:build !unix

package cluster

func handOver(string) error { return nil }
