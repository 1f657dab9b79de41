package model

import "pvelens/tools/show"

// An UnknownDifference says why it is not known whether a stack differs from its files.
type UnknownDifference struct {
	Cause UnknownCause `json:"cause"`
	// File is the input that the cause is about, or the symlink or mount before it.
	File   string `json:"file,omitempty"`
	Reason string `json:"reason"`
}

// NewUnknownDifference takes "" for a cause that is about no file.
func NewUnknownDifference(cause UnknownCause, file string) *UnknownDifference {
	return &UnknownDifference{cause, file, cause.Reason(show.ID(file))}
}

// UnknownOnOtherDisk is the case of [UnknownBehindStop] that the profile can change.
func UnknownOnOtherDisk(mount string) *UnknownDifference {
	reason := "an input is on " + show.ID(mount) + ", whose disk may be asleep; " + `to read it anyway, add search_wake = ["VMID"] to the profile`
	return &UnknownDifference{UnknownBehindStop, mount, reason}
}

// An UnknownCause is the kind of an [UnknownDifference].
type UnknownCause string

// The causes.
const (
	UnknownWithoutFiles  UnknownCause = "no_compose_file"
	UnknownWithoutSearch UnknownCause = "not_searched"
	UnknownInManager     UnknownCause = "in_manager"
	UnknownByMissingFile UnknownCause = "file_missing"
	UnknownWithoutEnv    UnknownCause = "variables_not_set"
	UnknownOutsideSearch UnknownCause = "outside_search"
	UnknownBehindStop    UnknownCause = "behind_link_or_mount"
	UnknownByInputs      UnknownCause = "inputs_not_read"
	UnknownByTime        UnknownCause = "time_not_usable"
	UnknownByTouch       UnknownCause = "file_touched"
	UnknownByDirectory   UnknownCause = "directory_changed"
	UnknownByVariable    UnknownCause = "path_has_variable"
	UnknownByOverride    UnknownCause = "other_files_differ"
	UnknownByCopy        UnknownCause = "container_copied"
	UnknownAfterRun      UnknownCause = "compose_ran_since"
)

// Reason is a clause about the stack. It takes the file as it is shown.
func (c UnknownCause) Reason(file string) string {
	switch c {
	case UnknownWithoutFiles:
		return "no container names a Compose file"
	case UnknownInManager:
		return "the files are in Portainer, on another machine or in an unknown place"
	case UnknownByMissingFile:
		return file + " is missing"
	case UnknownWithoutEnv:
		return "no env file sets the variables of " + file + ", so .env is missing or a shell has set them"
	case UnknownOutsideSearch:
		return "the search did not reach " + file + "; it takes only YAML and env files with paths of letters, digits and ._-"
	case UnknownBehindStop:
		return "an input is behind " + file + ", a share, mount or symlink that the search does not enter"
	case UnknownByInputs:
		return "which further files " + file + " uses could not be read"
	case UnknownByTime:
		if file == "" {
			return "a container was made at a time that is still in the future"
		}
		return "the time of " + file + " is unset or in the future"
	case UnknownByTouch:
		return file + " has an old time, but was replaced or given an owner or mode after the containers were made"
	case UnknownByDirectory:
		return "something was removed from " + file + " after the containers were made, which may have been .env"
	case UnknownByVariable:
		return "a variable decides whether " + file + " is an input"
	case UnknownByOverride:
		return "it depends on whether " + file + " is used"
	case UnknownByCopy:
		return "an updater or Portainer has recreated a container without reading the files"
	case UnknownAfterRun:
		return "Compose has run since the last edit, and kept older containers, as is usual after an update"
	}
	return "the search for files has failed, or the runtime is not root's Docker"
}
