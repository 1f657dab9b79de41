// Package dockerhosts finds out which guest an entry of docker_hosts is.
package dockerhosts
