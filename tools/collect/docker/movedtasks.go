package docker

import (
	"pvelens/tools/model"
	"pvelens/tools/show"
)

// FollowMovedTasks applies [model.FollowMovedTasks] to runtimes that have answered.
func FollowMovedTasks(places []*DockerPlace) {
	model.FollowMovedTasks(show.Each(places, func(p *DockerPlace) *model.RuntimeAnswer { return &p.RuntimeAnswer }))
}
