// Package owner lets root work in another user's data directory without locking that user out of it.
//
// It guarantees that nothing outside the directory changes its owner, nor a path that was root's before.
// A process that is killed hands nothing over.
package owner
