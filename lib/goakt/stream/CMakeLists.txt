goakt_component(NAME stream DEPENDS durable)
