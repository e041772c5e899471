package runtime

import (
	"net/http"
	"strings"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/lib/words"
	"github.com/erwik/erwik/services/runtime/driver"
	"github.com/erwik/erwik/services/runtime/stray"
)

const (
	lacksData = "%s does not get data that the volume keeps; to give it that, add %s"
	toGoAhead = "to go ahead, deploy with --yes, or add confirm=true to the query"
)

// advise tells whoever deploys what may surprise them about a version.
func (r *Runtime) advise(old deployment, v *version, report progress) {
	s := &v.Spec
	if old.Current == nil && len(s.Hosts) == 0 && v.Plan.Driver != driver.JS && !v.isWorker() {
		report("note: a web app with logins, or with paths that begin with /, needs a name of its own: --host NAME")
	}
	if v.Plan.Tree && old.Current != nil && old.Current.Plan.Driver == driver.Wasm && !old.Current.Plan.Tree {
		report("warning: unlike the last version, this one can read the files of its source; if it serves its folder, callers get them")
	}
	if s.External && s.Account != "" && s.Spend == nil {
		report.printf("note: if it calls paid services, outside callers spend its owner's credits; --spend N caps that")
	}
	r.adviseOnLogin(old, v, report)
	r.adviseOnFlow(old, s, report)
	for _, reason := range r.lostDomains(s) {
		report.printf("warning: %s", reason)
	}
	adviseOnData(old, v, report)
}

func adviseOnData(old deployment, v *version, report progress) {
	s := &v.Spec
	if driver.Refers(s.Env, driver.DataVariable) && !s.hasDataVariable() && !driver.Sandboxed(v.Plan.Driver) {
		report("warning: --env refers to $DATA_DIR, which this version does not have; add --volume")
	}
	if was := old.ownDataDir(); was != nil && s.Volume && !s.setsDataDir() {
		report.printf("warning: DATA_DIR is now the volume; %s", dataDirRemedy(s.Name, *was))
	}
	warnOfFileMounts(old, v, report)
}

// warnOfFileMounts names the new mounts of a container that may be meant as files.
func warnOfFileMounts(old deployment, v *version, report progress) {
	for _, mount := range v.Spec.Mounts {
		isNew := old.Current == nil || !stray.Covered(old.Current.Spec.Mounts, mount)
		if isNew && v.Plan.Driver == driver.Container && stray.NamesFile(mount) {
			report.printf("warning: a container's new mount is a folder, unless an instance has written that file; "+
				"if %s is a file, mount the folder that holds it", mount)
		}
	}
}

// checkDataKept refuses a version that would start without data that the service has, unless that is confirmed.
func checkDataKept(old deployment, v *version, isConfirmed bool, report progress) error {
	var dropped []string
	if old.Current != nil {
		dropped = droppedMounts(old.Current, v)
	}
	hadVolume := old.Home != nil && (old.Current == nil || old.usesVolume())
	if len(dropped) == 0 && hadVolume && !v.Spec.Volume {
		dropped = []string{"--volume, or the mounts that it had"}
	}
	if len(dropped) == 0 {
		return nil
	}
	if isConfirmed {
		report.printf("warning: "+lacksData, v.ID, strings.Join(dropped, " "))
		return nil
	}
	return api.Refuse(http.StatusConflict, "confirm", toGoAhead, lacksData, v.ID, strings.Join(dropped, " "))
}

// warnOfDroppedMounts is for a way back to an earlier version, which never asks.
func warnOfDroppedMounts(from, to *version, report progress) {
	if dropped := droppedMounts(from, to); len(dropped) > 0 {
		report.printf("warning: "+lacksData, to.ID, strings.Join(dropped, " "))
	}
}

// droppedMounts returns the flags for the mounts that one version has, and the next lacks.
func droppedMounts(from, to *version) (flags []string) {
	for _, mount := range from.Spec.Mounts {
		if !stray.Covered(to.Spec.Mounts, mount) {
			flags = append(flags, "--mount "+words.Quote(mount))
		}
	}
	return flags
}
