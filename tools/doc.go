// Package tools offers the tools of the CLI, the MCP server and the HTTP API. [All] lists them, [Access] restricts
// them for a client, and [Watcher] runs them for alerts.
//
// The rest is a facade. The framework is in internal/toolkit, and each tool is in a package below internal/topics.
// An exported field or method of a type that has an alias here is public too.
package tools
