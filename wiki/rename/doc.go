// Package rename gives pages, files and folders other names, and keeps that from changing their readers unasked.
//
// Every rename passes [Check], which compares the readers before and after, and lets the rules of a folder follow it.
// The browser and the API call [Run], which checks, changes the links, and saves. A git push, a synced folder, an
// import and an undo have found their renames themselves, and save them together with other changes, so they call
// only Check. Nobody can be asked there, so Check refuses wider readers.
//
// The package starts no goroutine.
//
// A [BelongingsFinder] lists the files that a change of a rule would miss.
package rename
