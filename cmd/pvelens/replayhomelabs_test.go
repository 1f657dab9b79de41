package main

import (
	"os"
	"testing"
	"time"
)

// A recordedHomelab is a place in which faults were recorded.
type recordedHomelab struct {
	// dir has its rounds and truth.toml.
	dir     string
	profile []byte
	nodes   []recordedNode
	// workstation is the address from which the probes came.
	workstation string
	// peer is the address of a guest that runs in every round.
	peer string
	// scanGap separates the healthy scans. The first must not precede the boot of a machine.
	scanGap time.Duration
	// hasProblems is set if its first scans find something, such as guests without a backup.
	hasProblems bool
}

type recordedNode struct{ name, address string }

// recordedHomelabs returns the labs of the tests, and the real node of the blind trial.
func recordedHomelabs(t *testing.T) []recordedHomelab {
	const trialDir = replayDir + "trial/"
	trialProfile, err := os.ReadFile(trialDir + "profiles.toml")
	labMust(t, err)
	return []recordedHomelab{
		{
			dir:         replayDir,
			profile:     labFiles(t, "nodes")["full/profiles.toml"].Data,
			nodes:       []recordedNode{{"pve1", "10.20.0.11"}, {"pve2", "10.20.0.12"}, {"pve3", "10.20.0.13"}},
			workstation: "10.20.0.5",
			peer:        "10.20.0.100",
			scanGap:     24 * time.Hour,
		},
		{
			dir:         trialDir,
			profile:     trialProfile,
			nodes:       []recordedNode{{"pve1", "10.77.0.10"}},
			workstation: "10.77.0.2",
			peer:        "10.77.0.20",
			scanGap:     30 * time.Second,
			hasProblems: true,
		},
	}
}
