package api

import (
	"net/http"

	"github.com/erwik/erwik/internal/lib/i18n"
)

// Error is an error response, and the one error type of handlers. A host converts the other errors that it knows to
// it, and the rest become status 500.
type Error struct {
	Status int
	Code   string // for programs, such as "not_found"
	Detail i18n.Message
	Next   i18n.Message // what the caller can do

	Allow string // with status 405, the methods that the address has
	To    string // the new name of a page that was moved
}

// Error returns the text for logs, which is in English.
func (e *Error) Error() string { return e.Detail.String() }

// Message lets the error be translated as the argument of another.
func (e *Error) Message() i18n.Message { return e.Detail }

// Problem returns the fields of the response, in English.
func (e *Error) Problem() (status int, code, next string) { return e.Status, e.Code, e.Next.String() }

// Refuse returns an error response. next says what the caller can do. It and format are keys of translations, so what
// varies belongs into args. Advice that has arguments needs an [Error] with [i18n.Format].
func Refuse(status int, code, next, format string, args ...any) error {
	return &Error{Status: status, Code: code, Detail: i18n.Format(format, args...), Next: i18n.Phrase(next)}
}

// TryAgain is the advice for a mistake that the detail names.
const TryAgain = "correct it and try again"

// BadRequest returns the error for an invalid part of a request.
func BadRequest(part, format string, args ...any) error {
	detail := i18n.Format("%s: %s", i18n.Phrase(part), i18n.Format(format, args...))
	return &Error{Status: http.StatusBadRequest, Code: "bad_request", Detail: detail, Next: i18n.Phrase(TryAgain)}
}
