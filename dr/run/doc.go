// Package run takes volumes through the steps of a command. It locks them, waits for them, talks to the user and
// reports the results. The steps themselves belong in the package of their operation, such as protect or failover.
//
// Steps work out what remains to be done from the state of the clusters, so an interrupted command can simply be run
// again.
package run
