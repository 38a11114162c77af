goakt_component(NAME stream DEPENDS actor)
