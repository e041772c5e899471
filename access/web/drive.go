package web

import (
	"cmp"
	"net/url"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
)

// driveSteps is what somebody needs to open the wiki in a file manager.
type driveSteps struct {
	Login       string
	HasPassword bool
	IsSecure    bool
	// Address is that of WebDAV. GNOME and KDE want it with schemes of their own.
	Address, GNOME, KDE string
}

func (h *Handler) driveRoutes() []route.Route {
	drive := screen[driveSteps]{"drive", i18n.Mark("Connect a drive"), h.driveSteps, h.connectDrive}
	return drive.routes(h, profilePath+"/drive", authz.Account, "Shows how to open the wiki as a drive.")
}

func (h *Handler) driveSteps(c route.Call) (driveSteps, error) {
	credentials, err := h.Logins.CredentialsOf(actor(c).User)
	address := strings.TrimSuffix(cmp.Or(h.URL, c.Origin()), "/") + route.Drive + "/"
	afterHTTP := strings.TrimPrefix(address, "http")
	return driveSteps{
		Login: actor(c).Name, HasPassword: credentials.Password, IsSecure: strings.HasPrefix(address, "https:"),
		Address: address, GNOME: "dav" + afterHTTP, KDE: "webdav" + afterHTTP,
	}, err
}

// connectDrive makes a token that reads and writes as far as its user may, and never administers.
func (h *Handler) connectDrive(c route.Call, form url.Values) (outcome, error) {
	me := actor(c)
	if me.Token != "" { // or a narrow token could make a wide one
		return outcome{}, c.Principal().Deny("change the account")
	}
	if err := h.confirmPassword(c, form); err != nil {
		return outcome{}, err
	}
	user, err := h.Accounts.UserByID(me.User)
	if err != nil {
		return outcome{}, err
	}
	request := api.TokenRequest{Label: form.Get("label"), Scope: "write", TTL: form.Get("ttl")}
	if user.Role == api.RoleReader {
		request.Scope = "read"
	}
	token, err := h.Accounts.NewToken(c.Context(), me, me.Name, request)
	return outcome{Done: i18n.Mark("This token is the password of your drive. Copy it now. It is not shown again."), Secret: token.Secret}, err
}
