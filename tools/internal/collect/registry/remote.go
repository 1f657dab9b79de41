package registry

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"oras.land/oras-go/v2/errdef"
	oras "oras.land/oras-go/v2/registry"
	"oras.land/oras-go/v2/registry/remote"
	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/errcode"

	"pvelens/tools/internal/model/imagetags"
	"pvelens/transport"
)

// The limits of one listing.
const (
	pageSize     = 1000
	maxPages     = 40
	maxTags      = 50_000
	maxListBytes = 4 << 20
	maxListTime  = 6 * time.Second
)

// A remoteSource is a repository in a real registry. It asks each question once.
type remoteSource struct {
	ctx        context.Context
	host       *host
	repository *remote.Repository
	manifests  map[string]manifest
	lists      map[string]tagList // by the tag after which they begin
}

func newRemoteSource(ctx context.Context, h *host, q query) *remoteSource {
	s := &remoteSource{ctx: ctx, host: h, manifests: map[string]manifest{}, lists: map[string]tagList{}}
	s.repository = &remote.Repository{
		Reference: oras.Reference{Registry: q.host, Repository: q.Repository}, TagListPageSize: pageSize, TagListMaxPages: maxPages,
		Client: &auth.Client{
			Client: &http.Client{Transport: s}, Cache: auth.NewSingleContextCache(),
			// Unless this is empty, the library resolves whatever name a challenge holds, before transport can refuse it.
			BlockedRealmPrefixes: []netip.Prefix{},
		},
	}
	return s
}

// RoundTrip is the library's only way to the network.
func (s *remoteSource) RoundTrip(request *http.Request) (*http.Response, error) {
	return s.host.send(s.repository.Reference.Repository, request)
}

func (s *remoteSource) manifest(name string) manifest {
	if _, known := s.manifests[name]; !known {
		found, err := s.repository.Resolve(s.ctx, name)
		isIndex := strings.Contains(found.MediaType, ".index.") || strings.Contains(found.MediaType, ".list.")
		s.manifests[name] = manifest{digest: found.Digest.String(), isIndex: isIndex, failure: reasonOf(s.ctx, err)}
	}
	return s.manifests[name]
}

// tags adds the part after the running tag to a cut list, since later releases are most likely there.
func (s *remoteSource) tags(running string) tagList {
	list := s.tagsAfter("")
	if list.failure == imagetags.ListCut && !slices.Contains(list.tags, running) {
		list.tags = slices.Concat(list.tags, s.tagsAfter(running).tags)
	}
	return list
}

func (s *remoteSource) tagsAfter(last string) tagList {
	list, known := s.lists[last]
	if known {
		return list
	}
	start, size := time.Now(), 0
	err := s.repository.Tags(s.ctx, last, func(page []string) error {
		for _, tag := range page {
			if size += len(tag); size > maxListBytes || len(list.tags) == maxTags {
				return errdef.ErrTooManyPages
			}
			list.tags = append(list.tags, tag)
		}
		if time.Since(start) > maxListTime {
			return errdef.ErrTooManyPages
		}
		return nil
	})
	list.failure = reasonOf(s.ctx, err)
	s.lists[last] = list
	return list
}

func reasonOf(ctx context.Context, err error) imagetags.Reason {
	paused, isPaused := errors.AsType[*pause](err)
	unsent, isUnsent := errors.AsType[*transport.Error](err)
	response, hasResponse := errors.AsType[*errcode.ErrorResponse](err)
	_, isUntrusted := errors.AsType[*tls.CertificateVerificationError](err)
	switch {
	case err == nil:
		return ""
	case isPaused:
		return paused.Reason
	case ctx.Err() != nil, isUnsent && unsent.Code == transport.Cancelled:
		return imagetags.TimedOut
	case errors.Is(err, transport.ErrNotRecorded):
		return imagetags.NotRecorded
	case errors.Is(err, errdef.ErrNotFound):
		return imagetags.TagGone
	case errors.Is(err, errdef.ErrTooManyPages):
		return imagetags.ListCut
	case errors.Is(err, auth.ErrBasicCredentialNotFound),
		hasResponse && (response.StatusCode == http.StatusUnauthorized || response.StatusCode == http.StatusForbidden):
		return imagetags.NotPublic
	case isUntrusted:
		return imagetags.Untrusted
	case isUnsent && unsent.Code == transport.Unreachable:
		return imagetags.Unreachable
	case isUnsent && unsent.Code == transport.Config:
		return imagetags.NoState
	}
	return imagetags.BadReply
}
