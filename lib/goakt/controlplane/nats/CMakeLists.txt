goakt_component(NAME controlplane/nats DEPENDS controlplane backend/nats)
