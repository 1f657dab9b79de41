// Package proxyfiles reads the filtered configuration of reverse proxies.
package proxyfiles
