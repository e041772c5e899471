package storage

import "github.com/erwik/erwik/internal/lib/budget"

// The limits of one node.
const (
	// maxPending and maxPendingBytes bound the commits that wait for a parent. More are
	// dropped, and pulled again later. The other two bound the share of one log, so that
	// it can't block the others.
	maxPending           = 8192
	maxPendingBytes      = budget.WaitingCommits
	maxPendingOfLog      = 2048
	maxPendingBytesOfLog = 8 << 20
	// blockCacheSize bounds the blocks of the database in memory, in bytes.
	blockCacheSize = budget.DatabaseBlocks
	// memTableSize is in bytes. An idle Pebble keeps two memtables in memory, and four write-ahead logs of
	// this size on the disk.
	memTableSize = 8 << 20
	// maxBatchDrafts and maxBatchBytes bound one Save or Receive. More returns
	// ErrTooLarge.
	maxBatchDrafts = 4096
	maxBatchBytes  = 32 << 20
)
