# The records of datacenters, and the interface of the servers that keep them.
goakt_component(NAME controlplane DEPENDS base wire)
