// Package risk warns about setups that work now but could cause trouble after a failover, such as an unsuitable
// StorageClass or an untested Ceph release. Its checks never fail or change anything, so a check that refuses a volume
// belongs in package volume or in the operation.
package risk
