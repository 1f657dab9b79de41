// Package nodestatus reads a node's load, sensors, certificates, tasks and updates.
package nodestatus
