# reason: host_network
