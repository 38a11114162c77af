goakt_component(NAME router DEPENDS actor)
