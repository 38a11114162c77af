# Decisions about the records of datacenters, without sockets, threads or clocks of their own.
goakt_component(NAME datacenter/core DEPENDS controlplane)
