// Package probes verifies that a machine has an address, and probes its sites there.
package probes
