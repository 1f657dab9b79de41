package containers

import (
	"pvelens/tools/model"
	"pvelens/tools/model/column"
	"pvelens/tools/model/dockerobjects"
	"pvelens/tools/parse/stackfiles"
	"pvelens/tools/session"
	"pvelens/tools/show"
)

var imageColumns = storedColumns(
	column.Column[dockerobjects.Image]{Name: "name", Header: "image", Placement: column.Key, Whole: true, Partial: true},
	column.Column[dockerobjects.Image]{Name: "age_s"},
	column.Column[dockerobjects.Image]{Name: "id", Placement: column.OnRequest, Partial: true},
	column.Column[dockerobjects.Image]{Name: "untagged", Also: "dangling", Placement: column.Implied},
)

var imageKind = storedKind[dockerobjects.Image]{
	noun: "image", columns: imageColumns,
	rows: func(s *session.Session, m dockerobjects.Machine, listed stackfiles.Objects) ([]dockerobjects.Image, bool) {
		return m.Images(listed.Images.Value, s.Judged), listed.Images.IsKnown
	},
	sumUp: func(unused []dockerobjects.Image) string {
		type copyOf struct {
			id string
			on model.Where
		}
		var total int64
		for _, tags := range show.Groups(unused, func(image dockerobjects.Image) copyOf { return copyOf{image.ID, image.Where} }) {
			total += *tags[0].SizeBytes
		}
		return "Unused images take at most " + show.Size(&total) + ", since images share layers."
	},
	caution: func([]dockerobjects.Image) string {
		return "An image that was built or committed on its machine may be the only copy."
	},
	doubt: "a container mounts an image whose tag has moved",
}

// ImagesTool lists Docker's images for people. Models have list_workloads.
var ImagesTool = imageKind.tool("List Docker images, and find unused ones",
	"Lists Docker's images with the containers that use each, and the stack that it belongs or belonged to. Before a cleanup or prune, --unused shows the leftover ones.")
