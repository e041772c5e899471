// Package authz has the terms in which all parts speak of permissions: the caller of a request ([Principal]), what a
// route requires of it ([Permission]), and the folders that it may read and write ([Scope]). It holds no rules itself.
//
// # Who decides
//
// access/rules evaluates the access rules. access.Control is the [Authority]: it turns the [Credentials] of a request
// into a Principal. Without an authority, [Credentials.Principal] decides.
//
// # Who filters
//
// wiki/server refuses a request whose principal lacks the route's Permission. The handler then gets the pages through
// wiki/scoped, where an unreadable page does not exist and a forbidden save fails. So handlers of the wiki decide
// nothing. A feature with data of its own, such as comments, asks [Principal.CanRead] for the page that the data
// belongs to.
//
// # Who asks
//
// Whatever changes the readers of a text first compares them in a [Rulebook], and asks for a confirmation that names
// those who gain or lose it. wiki/rename does so for a move, and access/web for a rule, a webhook or a guest link.
// [Belongings] finds the files that such a change would leave behind.
package authz
