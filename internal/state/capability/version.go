package capability

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"github.com/erwik/erwik/internal/api"
)

// CheckMeshVersion returns a refusal that names the members which would misread what needs [api.MeshVersion], or nil.
// It changes nothing, so a feature can ask before it does long work.
func (a *Activations) CheckMeshVersion() error {
	if a.Active(api.MeshVersion) { // a member without it is refused
		return nil
	}
	members, err := a.mesh.Lacking(api.MeshVersion)
	if err != nil || len(members) == 0 {
		return err
	}
	names := api.Map(members, a.mesh.NameOf)
	slices.Sort(names)
	return api.Refuse(http.StatusConflict, "mesh_version", "upgrade them, and let them connect; for one that is gone for good: erwik network forget NODE",
		"this needs a release after %s on all nodes, and these are not known to have one: %s", api.MinimumRelease, strings.Join(names, ", "))
}

// UseMeshVersion must succeed before each write of something that the minimum release would misread. It fails like
// [Activations.CheckMeshVersion]. From its first success on, all nodes refuse that release, for ever.
func (a *Activations) UseMeshVersion(ctx context.Context) (isFirstUse bool, err error) {
	if err := a.CheckMeshVersion(); err != nil {
		return false, err
	}
	isFirstUse = !a.Active(api.MeshVersion)
	if err := a.Activate(ctx, api.MeshVersion); err != nil {
		return false, err
	}
	return isFirstUse, a.records.CopyToLog(ctx, api.MeshVersion) // so that no relay gets the write without the record
}
