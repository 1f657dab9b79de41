package history

import "regexp"

// generatedPart matches what a pod's container has between the name of its workload and its namespace.
// Kubernetes generates names without vowels.
var generatedPart = regexp.MustCompile(`(-[b-df-hj-np-tv-xz24-9]{6,10})?-[b-df-hj-np-tv-xz24-9]{5}(_[a-z0-9-]+)?@`)

// hasWorkingSuccessor reports whether the workload of a removed pod runs in others on the same machine.
// A repair usually replaces the pod.
func (l *Look) hasWorkingSuccessor(container string) (runs bool) {
	workload := generatedPart.ReplaceAllString(container, "-*@")
	for subject, facts := range l.Facts {
		if generatedPart.ReplaceAllString(subject, "-*@") != workload {
			continue
		}
		switch facts["state"] {
		case "running":
			runs = true
		case "restarting", "created":
			return false
		}
	}
	return runs
}
