package server

import "net/http"

// HelpFor returns the address of the section of the manual that explains an error, or "".
func HelpFor(code string, status int) string {
	switch code {
	case "bad_name", "no_page", "page_exists":
		return "/-/help/writing#names-and-links"
	case "no_revision", "deleted":
		return "/-/help/writing#history"
	case "conflict", "in_conflict", "conflict_marker", "unknown_base", "no_proposal":
		return "/-/help/writing#concurrent-edits"
	case "no_file", "file_missing":
		return "/-/help/attachments"
	case "query_too_long":
		return "/-/help/search"
	case "readers_change":
		return "/-/help/access#when-readers-change"
	case "first_admin":
		return "/-/help/access#the-first-admins-link"
	case "bad_link":
		return "/-/help/logins#invitation-links"
	case "bad_login", "weak_password":
		return "/-/help/logins#passwords"
	case "bad_code", "no_factor":
		return "/-/help/logins#two-factor-authentication-2fa-totp"
	case "provider":
		return "/-/help/sso"
	case "guests_off":
		return "/-/help/sharing#guest-links"
	case "personal_off":
		return "/-/help/sharing#personal-folders"
	case "joining":
		return "/-/help/troubleshooting#a-node-cannot-join"
	case "copying", "not_copied":
		return "/-/help/mesh#the-first-copy"
	case "behind":
		return "/-/help/access#in-a-mesh"
	case "wrong_host": // the manual is refused under that host name, too
		return ""
	case "cross_origin":
		return "/-/help/proxy"
	case "disk_full":
		return "/-/help/storage#a-full-disk"
	case "store_failed", "damaged":
		return "/-/help/troubleshooting#mend-a-damaged-node"
	}
	switch {
	case status == http.StatusUnauthorized:
		return "/-/help/logins#ways-in"
	case status == http.StatusForbidden:
		return "/-/help/access#roles-and-rules"
	case status == http.StatusRequestEntityTooLarge:
		return "/-/help/limits#content"
	case status == http.StatusTooManyRequests:
		return "/-/help/limits#http"
	case status >= http.StatusInternalServerError:
		return "/-/help/troubleshooting"
	}
	return "/-/help"
}
