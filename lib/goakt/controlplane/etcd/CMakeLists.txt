goakt_component(NAME controlplane/etcd DEPENDS controlplane backend/etcd)
