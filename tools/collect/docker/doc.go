// Package docker reads the containers of Docker, Podman and Kubernetes on hosts and in guests.
package docker
