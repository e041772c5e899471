package runtime

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"

	"github.com/erwik/erwik/internal/api"
	"github.com/erwik/erwik/internal/authz"
	"github.com/erwik/erwik/internal/lib/i18n"
	"github.com/erwik/erwik/internal/route"
	"github.com/erwik/erwik/internal/state/blob"
	"github.com/erwik/erwik/internal/state/record"
)

// Routes returns the HTTP interface of the runtime.
func (r *Runtime) Routes() []route.Route {
	const all, one = route.V1 + "deployments", route.V1 + "deployments/{service}"
	events := route.Media(eventsType)
	confirm := route.String("confirm", "true accepts a release step after a failed trial, a dropped mount, a volume that hides an image's files, an app that loses its login, and the loss of files that cannot move to the volume.")
	return append(volumeAPI{r}.routes(), []route.Route{{
		Method: http.MethodGet, Path: all, Summary: "Lists deployed services, with their versions and instances.",
		Permission: authz.Read, Handler: route.Returns(r.list),
		Query: []route.Param{route.String("stopped", "true adds stopped services whose instances are still draining.")},
	}, {
		Method: http.MethodPost, Path: all, Summary: "Builds and runs a service, and streams the progress as lines of JSON.",
		Permission: authz.Admin, Handler: route.Handler{Serve: r.post, Request: route.Of[api.ServiceSpec](), Response: events},
		Query: []route.Param{
			confirm,
			route.String("path", "Where an upload comes from."),
			route.String("project", "Identifies an upload in all checkouts of its repository; repeatable."),
			route.String("derived_name", "true refuses to replace a service that has another source."),
		},
	}, {
		Method: http.MethodDelete, Path: one, Summary: "Stops a deployed service. If it has a volume, this waits for the end of its program.",
		Permission: authz.Admin, Handler: route.NoContent(r.stop),
		Query: []route.Param{route.String("now", "true ends its instances without draining, and waits for that.")},
	}, {
		Method: http.MethodPost, Path: one + "/redeploy", Summary: "Runs the current source of a service with other settings, or restarts it.",
		Permission: authz.Admin, Handler: route.Handler{Serve: r.redeploy, Request: route.Of[api.ServiceSpec](), Response: events},
		Query: []route.Param{route.String("base", "The current version, from whose settings the request is made."), confirm},
	}, {
		Method: http.MethodPost, Path: one + "/rollback", Summary: "Swaps the current and the previous version of a service.",
		Permission: authz.Admin, Handler: route.Handler{Serve: r.rollback, Response: events},
	}, {
		Method: http.MethodPost, Path: one + "/exec", Summary: "Runs a command beside an instance, and streams its output and exit status as lines of JSON.",
		Permission: authz.Admin, Handler: route.Handler{Serve: r.postExec, Request: route.Of[api.ExecRequest](), Response: events},
	}, {
		Method: http.MethodGet, Path: one + "/logs", Summary: "Gathers the log of a service from all hosts.",
		Permission: authz.Admin, Limit: route.Unlimited, Handler: route.Returns(r.getLogs),
		Query: []route.Param{route.String("cursor", "The field next of an earlier response.")},
	}, {
		Method: http.MethodPost, Path: route.V1 + "blobs", Summary: "Stores a source, as a gzipped tar archive, for a deployment.",
		Permission: authz.Admin, Handler: route.Returns(r.upload).Accepts(route.Media("*/*")),
	}, {
		Method: http.MethodPost, Path: route.V1 + "blobs/gather", Summary: "Fetches all pinned blobs, so that a backup of this node has them.",
		Permission: authz.Operate, Handler: route.Returns(r.gather),
	}, {
		Method: http.MethodPost, Path: "/-/services/{service}/approve", Permission: authz.Admin, Handler: route.HTML(r.approve),
	}}...)
}

const eventsType = "application/x-ndjson"

// stream responds with the progress and the result of a change.
func (r *Runtime) stream(c route.Call, change func(context.Context, progress) (*version, error)) error {
	return streamEvents(c, func(ctx context.Context, report progress) (api.DeployEvent, error) {
		v, err := change(ctx, report)
		if err != nil {
			return api.DeployEvent{}, err
		}
		done := api.DeployEvent{Service: v.Spec.Name, Version: v.ID, Hosts: v.Spec.Hosts, Worker: v.isWorker()}
		if v.Spec.isApp() {
			done.URL = r.cfg.AddressOf(v.Spec.app())
		}
		return done, nil
	})
}

// streamEvents is [Runtime.stream] for a change that makes the last event itself.
func streamEvents(c route.Call, change func(context.Context, progress) (api.DeployEvent, error)) error {
	c.NoStore()
	c.W.Header().Set("Content-Type", eventsType)
	send := func(e api.DeployEvent) { // a client that has left ends the context
		json.NewEncoder(c.W).Encode(e)
		http.NewResponseController(c.W).Flush()
	}
	if last, err := change(c.Context(), func(line string) { send(api.DeployEvent{Progress: line}) }); err != nil {
		send(failureEvent(err))
	} else {
		send(last)
	}
	return nil
}

func failureEvent(err error) api.DeployEvent {
	if refused, ok := err.(*api.Error); ok {
		return api.DeployEvent{Error: refused.Detail.String(), Code: refused.Code, Next: refused.Next.String()}
	}
	return api.DeployEvent{Error: err.Error()}
}

// readSpec returns the checked settings of a request, and all deployments.
func (r *Runtime) readSpec(c route.Call) (s spec, all map[string]deployment, err error) {
	s = spec(api.DefaultServiceSpec())
	if err := c.Host.ReadJSON(c.W, c.R, &s); err != nil {
		return s, nil, err
	}
	s.normalize()
	all, err = r.deployments()
	if err := cmp.Or(err, s.check(), domainsOf(all).refuseTaken(&s)); err != nil {
		return s, nil, err
	}
	if err := r.resolveAllow(&s); err != nil {
		return s, nil, err
	}
	current := all[s.Name].Current
	if current != nil && current.Spec.Account != "" && (s.Owner == "" || c.Query("base") != "" && s.Owner == current.Spec.Owner) {
		s.Owner, s.Account = current.Spec.Owner, current.Spec.Account
		return s, all, nil
	}
	s.Account, err = r.cfg.Owner(c.Principal(), s.Owner, s.Price)
	return s, all, err
}

func (r *Runtime) redeploy(c route.Call) error {
	s, all, err := r.readSpec(c)
	old := all[c.Var("service")]
	switch {
	case err != nil:
		return err
	case old.Current == nil:
		return errNotDeployed(c.Var("service"))
	case c.Query("base") != old.id():
		return api.Refuse(http.StatusConflict, "overtaken", "try again", "the service now has the version %s", old.id())
	case s.Name != old.Current.Spec.Name || s.From != old.Current.Spec.From || s.Upload != old.Current.Spec.Upload:
		return api.BadRequest("name, from and upload", "want those of the current version")
	}
	o := order{spec: s, actor: c.Principal().Actor(), again: true, confirmed: c.Query("confirm") == "true"}
	isOnlyAllow, err := r.changesOnlyAllow(old.Current, s)
	if err != nil {
		return err
	}
	return r.stream(c, func(ctx context.Context, report progress) (*version, error) {
		if isOnlyAllow {
			return r.setAllowed(old, o, report)
		}
		return r.deploy(ctx, old, o, report)
	})
}

func (r *Runtime) post(c route.Call) error {
	s, all, err := r.readSpec(c)
	if err != nil {
		return err
	}
	repository, isGit := s.repository()
	page, _, isPage := s.page()
	switch {
	case isGit && repository.Local() && !c.Principal().Can(authz.Operate):
		return api.Refuse(http.StatusForbidden, "local_source", "deploy with --data DIR, or name the folder itself to upload it",
			"a file: URL reads the node's disk, and needs the operator key")
	case isPage && !c.Principal().CanRead(page):
		return api.Refuse(http.StatusForbidden, "forbidden", "use another token", "this token may not read the page")
	case all[s.Name].Current == nil && len(all) >= maxDeployments:
		return api.Refuse(http.StatusTooManyRequests, "too_many_deployments", "stop one: erwik stop NAME",
			"the mesh has %d deployments, which is the limit", len(all))
	}
	o := order{spec: s, actor: c.Principal().Actor(), path: clip(c.Query("path"), maxPath), confirmed: c.Query("confirm") == "true"}
	if o.projects, err = readProjectIDs(c); err != nil {
		return err
	}
	if c.Query("derived_name") == "true" {
		if err := refuseOtherProject(all[s.Name].Current, &o, c.Principal()); err != nil {
			return err
		}
	}
	old, err := r.recordOf(s.Name)
	if err != nil {
		return err
	}
	return r.stream(c, func(ctx context.Context, report progress) (*version, error) {
		return r.deploy(ctx, old, o, report)
	})
}

func (r *Runtime) rollback(c route.Call) error {
	d, err := r.deployment(c.Var("service"))
	if err != nil {
		return err
	}
	if d.Previous == nil || d.Previous.check() != nil {
		return api.Refuse(http.StatusConflict, "no_previous_version", "deploy one with erwik run", "the service has no previous version")
	}
	action := i18n.Format("rolled the service %s back to %s", d.Current.Spec.Name, d.Previous.ID)
	note := record.Note{Author: c.Principal().Actor(), Message: action}
	return r.stream(c, func(ctx context.Context, report progress) (*version, error) {
		back := d.Previous.withLoginOf(d.Current, report)
		reportChanges(d.Current, back, report)
		warnOfDroppedMounts(d.Current, back, report)
		_ = r.warnOfLoss(ctx, d, back, report) // a rollback never asks
		return back, r.rollOut(ctx, d, deployment{Current: back, Previous: d.Current, Seen: d.Seen, Home: d.Home}, note, report)
	})
}

func (r *Runtime) getLogs(c route.Call) (api.Logs, error) {
	c.NoStore()
	cursor, err := url.ParseQuery(c.Query("cursor"))
	if err != nil {
		return api.Logs{}, api.BadRequest("cursor", "want the field next of an earlier response")
	}
	logs := r.gatherLogs(c.Context(), c.Var("service"), cursor)
	if logs.Next == "" { // a failed or stopped deployment still has its log
		_, err = r.deployment(c.Var("service"))
	}
	return logs, err
}

func (r *Runtime) upload(c route.Call) (api.Blob, error) {
	id, err := r.cfg.Blobs.Put(c.R.Body)
	switch {
	case errors.Is(err, blob.ErrTooLarge):
		err = api.Refuse(http.StatusRequestEntityTooLarge, "too_large", "deploy a smaller folder", "%s", err)
	case errors.Is(err, blob.ErrFull):
		err = api.Refuse(http.StatusInsufficientStorage, "blobs_full", "stop other services, or free some space", "%s", err)
	case errors.Is(err, blob.ErrBusy):
		err = api.Refuse(http.StatusServiceUnavailable, "busy", "try again", "%s", err)
	}
	return api.Blob{ID: string(id)}, err
}

func (r *Runtime) gather(c route.Call) (api.GatheredBlobs, error) {
	pins, err := r.cfg.Blobs.Pins()
	if err != nil {
		return api.GatheredBlobs{}, err
	}
	missing, err := r.cfg.Blobs.Gather(c.Context(), pins)
	return api.GatheredBlobs{Missing: len(missing)}, err
}
