# Connects a cluster with those of other datacenters.
goakt_component(NAME datacenter DEPENDS datacenter/core cluster)
