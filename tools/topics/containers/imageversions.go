package containers

import (
	"pvelens/tools/model"
)

// setImageVersions leaves out a version that only repeats the tag.
func setImageVersions(containers []model.Container, versionOf func(model.Container) model.ImageVersion) {
	for i, c := range containers {
		containers[i].ImageVersion = versionOf(c).BesideImage()
	}
}
