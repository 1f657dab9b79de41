package setup

import (
	"context"

	"pvelens/profiles"
	"pvelens/tools/collect/sitecheck"
	"pvelens/tools/model/uptime"
	"pvelens/tools/session"
	"pvelens/tools/show"
	"pvelens/tools/toolkit"
)

// A DeviceNote is an entry of devices with a few words about it.
type DeviceNote struct {
	Entry string `json:"entry"`
	Note  string `json:"note"`
}

func proposedDevices(plan *sitecheck.Plan) []DeviceNote {
	return show.Each(plan.ProposeDevices(), func(p sitecheck.Proposal) DeviceNote { return DeviceNote{p.String(), p.Reason} })
}

// TryDevices probes some of the profile's devices, and returns those that do not answer, with how they fail.
func TryDevices(ctx context.Context, backend *session.Backend, devices []profiles.Device) (failing []DeviceNote, err error) {
	s, err := openForInit(ctx, backend)
	if err != nil {
		return nil, err
	}
	defer s.Close()
	plan := sitecheck.New(s, nil, nil)
	sites := show.Each(devices, func(d profiles.Device) *uptime.Site { return plan.Site(sitecheck.SiteOf(d).URL()) })
	plan.Ask(s, sites, sitecheck.Diagnosis)
	for i, site := range sites {
		if !site.Responds() {
			failing = append(failing, DeviceNote{devices[i].String(), show.Either(site.Front.Skip == "", site.Predicate(), "was not asked: "+site.Front.Skip)})
		}
	}
	return failing, nil
}

func openForInit(ctx context.Context, backend *session.Backend) (*session.Session, error) {
	s, err := toolkit.OpenSession(&session.Env{Open: func(string) (*session.Backend, error) { return backend, nil }}, ctx, toolkit.Common{})
	if err == nil {
		s.Tool, s.Whole = "init", true
	}
	return s, err
}
