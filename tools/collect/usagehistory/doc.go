// Package usagehistory reads the past usage of nodes, guests and storages, and what fills a storage.
package usagehistory
