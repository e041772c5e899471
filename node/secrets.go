package node

import (
	"net/http"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/secret"
	"github.com/erwik/erwik/node/doctor"
	"github.com/erwik/erwik/wiki/page"
)

// openAudit prepares the checks of attachments: for secrets, and for damage.
func (n *Node) openAudit() (err error) {
	n.files = &doctor.Files{Store: n.store, Fetch: n.member.FetchChunk}
	n.audit, err = secret.OpenAudit(secret.AuditConfig{
		Store: n.store, OperatorKey: n.operatorKey, CountedMembers: n.member.CountedMembers,
		NameOf: uniqueNames{n.member}.NameOf, LacksRoom: n.lacksRoom,
		FileName: func(path string) (string, bool) {
			name, ok := page.FileOfPath(path)
			return string(name), ok
		},
	})
	if err == nil {
		n.onClose(n.audit.Close)
	}
	return err
}

func secretRoutes(files secret.Files) []route.Route {
	return []route.Route{{
		Method: http.MethodGet, Path: route.V1 + "import/secrets", Permission: authz.EditSome, Limit: route.Costly,
		Summary: "Lets an import recognise the secret files of the node's settings.",
		Handler: route.Returns(func(c route.Call) (api.ImportSecrets, error) {
			c.NoStore()
			return api.ImportSecrets{Paths: files.Digests()}, nil
		}),
	}}
}
