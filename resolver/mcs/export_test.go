package mcs

// LookupAt lets a test replace the connections to DNS servers.
var LookupAt = lookupAt
