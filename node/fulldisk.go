package node

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"

	"github.com/erwik/erwik/access/directory"
	"github.com/erwik/erwik/internal/lib/errno"
	"github.com/erwik/erwik/storage"
)

// This file starts and stops a node on a full disk.

// readOnly reports whether the disk was too full to write at the start.
func (n *Node) readOnly() bool {
	if n.store == nil {
		return false
	}
	readOnly, _ := n.store.ReadOnly()
	return readOnly
}

// checkReadOnlyStart ends a start that must write first, before other parts complain. Any other gets a log line.
func (n *Node) checkReadOnlyStart() error {
	if !n.readOnly() {
		return nil
	}
	asked, err := n.store.ReadState(directory.EndLoginsState)
	if err != nil {
		return err
	}
	disk := n.store.Disk()
	if len(asked) > 0 && !n.cfg.DryRun {
		return fmt.Errorf("open data directory %s: %w: the end of all logins, which the restore asked for, needs space",
			n.cfg.Data, storage.ErrDiskFull)
	}
	n.log.Error("the disk is full; this node only reads until there is space", "free_bytes", disk.Free, "reserve_bytes", disk.Reserve)
	return nil
}

// excuseFullDisk turns the error of a close into a warning if a full disk is its only cause. It is for parts
// that have synced all that they acknowledged.
func excuseFullDisk(log *slog.Logger, err error) error {
	if !onlyDiskFull(err) {
		return err
	}
	log.Warn("the disk is full, so the shutdown could not write everything; no saves are lost", "err", err.Error())
	return nil
}

// onlyDiskFull reports whether all errors that err joins mean a full disk.
func onlyDiskFull(err error) bool {
	switch e := err.(type) {
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(e.Unwrap(), func(part error) bool { return !onlyDiskFull(part) })
	case interface{ Unwrap() error }:
		return onlyDiskFull(e.Unwrap())
	}
	return errors.Is(err, storage.ErrDiskFull) || errno.IsDiskFull(err)
}
