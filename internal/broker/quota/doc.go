// Package quota stores client quotas and throttles the clients that exceed them.
package quota
