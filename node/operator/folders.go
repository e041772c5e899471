package operator

import (
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/wiki/folder"
)

// onFolders returns the handler of an operator's answer about files that vanished.
func (n *Node) onFolders(answer func(*folder.Folder) int) func(route.Call) (api.FolderResponse, error) {
	return func(route.Call) (api.FolderResponse, error) {
		files := 0
		for _, f := range n.Folders {
			files += answer(f)
		}
		if files == 0 {
			return api.FolderResponse{}, refuse("there is nothing to do; erwik status shows the folders", "no files are waiting for a decision")
		}
		return api.FolderResponse{Files: files}, nil
	}
}

func (n *Node) onAdopt(_ route.Call, request api.AdoptRequest) (api.Empty, error) {
	for _, f := range n.Folders {
		if f.Status().Dir != request.Dir {
			continue
		}
		if !request.Confirm {
			if err := n.checkClosed(f.Status().Exposed); err != nil {
				return api.Empty{}, err
			}
		}
		adopted, err := f.Adopt()
		if err == nil && !adopted {
			err = refuse("erwik doctor shows its state", "the folder does not wait to be adopted")
		}
		return api.Empty{}, err
	}
	return api.Empty{}, refuse("erwik doctor shows the folders", "this node syncs no folder %s", request.Dir)
}

// checkClosed returns an error unless a rule restricts reading for each of some folders of the wiki.
func (n *Node) checkClosed(folders []string) error {
	rules, err := n.Restrictions()
	if err != nil {
		return err
	}
	for _, name := range folders {
		closes := func(r authz.Restriction) bool { return r.Folder == "" || strings.HasPrefix(name+"/", r.Folder+"/") }
		if !slices.ContainsFunc(rules, closes) {
			return api.Refuse(http.StatusConflict, "confirm", "close them first, as erwik doctor shows, or add --yes",
				"everybody could read the pages in %s, which may have been closed", "/"+name)
		}
	}
	return nil
}
