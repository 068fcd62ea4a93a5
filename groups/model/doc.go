// Package model defines the data types of package groups: commands and their effects, configs,
// events and snapshots. It has no behavior.
//
// This API is not stable, apart from the names that the docs or package fakekafka expose.
//
// Package groups has an alias for each name, so a program does not need to import this package.
package model
