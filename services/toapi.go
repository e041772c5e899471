package services

import (
	"time"

	"github.com/erwik/erwik/internal/api"
)

// This file converts instances to the types of the HTTP API.

func apiStatus(st *Status) api.InstanceStatus {
	return api.InstanceStatus{
		Instance: st.toAPI(), Node: st.Node, State: string(st.State), Reason: st.Reason, Since: st.Since, Checked: st.Checked, RTT: st.RTT,
		Deployed: st.deployed,
	}
}

func (i *Instance) toAPI() api.Instance {
	return api.Instance{
		Service: i.Service, ID: i.ID, Address: i.Address, Version: i.Version, Doc: i.Doc, Source: i.Source, Owner: i.Owner,
		Labels: i.Labels, Weight: i.Weight, External: i.External, Price: i.Price, Account: i.Account, Protocol: i.Protocol,
		Endpoints: api.Map(i.Endpoints, func(e Endpoint) api.Endpoint { return api.Endpoint(e) }),
		Check:     api.Check{HTTP: i.Check.HTTP, Interval: i.Check.Interval.toAPI(), Timeout: i.Check.Timeout.toAPI(), TTL: i.Check.TTL.toAPI()},
	}
}

func (d Duration) toAPI() string {
	if d == 0 {
		return ""
	}
	return time.Duration(d).String()
}
