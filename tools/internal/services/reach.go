package services

// Restricted is the [Reach] of a port that only some sources on the LAN can connect to.
// ReachReason names them.
const Restricted Reach = "restricted"
