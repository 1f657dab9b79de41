package parse

import "regexp"

// A StartObstacle is the part of a container's setup at which its start failed.
type StartObstacle int

const (
	UnknownObstacle StartObstacle = iota
	ObstacleDevice
	ObstacleVolume
	ObstacleBindSource
	ObstacleBindKind
	ObstaclePropagation
	ObstacleRuntime
	ObstacleLogDriver
	ObstacleLayer
	ObstacleAppArmor
	ObstaclePort
	ObstacleHostAddress
	ObstacleFirewall
	ObstacleNetwork
	ObstacleKeyring
	ObstacleCapability
	ObstacleUser
	ObstacleParentInterface
	ObstacleStaticAddress
	ObstacleStaleEndpoint
	ObstacleCPULimit
	ObstacleSysctl
)

// startObstacles follow the errors of dockerd and runc, and the phrases that a host sends of them.
var startObstacles = []struct {
	obstacle StartObstacle
	pattern  *regexp.Regexp
}{
	{ObstacleDevice, regexp.MustCompile(`error gathering device information`)},
	{ObstacleVolume, regexp.MustCompile(`error while mounting volume`)},
	{ObstacleBindSource, regexp.MustCompile(`error while creating mount source path|bind source path does not exist`)},
	{ObstacleBindKind, regexp.MustCompile(`error mounting .*not a directory`)},
	{ObstaclePropagation, regexp.MustCompile(`it is not a shared (or slave )?mount`)},
	{ObstacleRuntime, regexp.MustCompile(`unknown or invalid runtime name`)},
	{ObstacleLogDriver, regexp.MustCompile(`failed to initialize logging driver`)},
	{ObstacleLayer, regexp.MustCompile(`RWLayer of container`)},
	{ObstacleAppArmor, regexp.MustCompile(`AppArmor enabled on system but`)},
	{ObstaclePort, regexp.MustCompile(`port is already allocated|: address already in use`)},
	{ObstacleHostAddress, regexp.MustCompile(`: cannot assign requested address`)},
	{ObstacleFirewall, regexp.MustCompile(`iptables failed`)},
	{ObstacleNetwork, regexp.MustCompile(`network \S+ not found`)},
	{ObstacleKeyring, regexp.MustCompile(`unable to (join session keyring|create session key)`)},
	{ObstacleCapability, regexp.MustCompile(`invalid Cap(Add|Drop)|unknown capability`)},
	{ObstacleUser, regexp.MustCompile(`no matching entries in (passwd|group) file`)},
	{ObstacleParentInterface, regexp.MustCompile(`parent interface (\S+ )?was not found`)},
	{ObstacleStaticAddress, regexp.MustCompile(`Address already in use`)},
	{ObstacleStaleEndpoint, regexp.MustCompile(`endpoint with name (\S+ )?already exists in network`)},
	{ObstacleCPULimit, regexp.MustCompile(`[Rr]ange of CPUs is from`)},
	{ObstacleSysctl, regexp.MustCompile(`open sysctl net\.ipv4\.ip_unprivileged_port_start.*permission denied`)},
}

func startObstacle(failure string) StartObstacle {
	for _, known := range startObstacles {
		if known.pattern.MatchString(failure) {
			return known.obstacle
		}
	}
	return UnknownObstacle
}
