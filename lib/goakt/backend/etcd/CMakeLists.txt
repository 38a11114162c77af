# A client for etcd's HTTP API.
goakt_component(NAME backend/etcd DEPENDS backend/http)
