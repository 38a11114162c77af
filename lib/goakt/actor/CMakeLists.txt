goakt_component(NAME actor DEPENDS message state)
