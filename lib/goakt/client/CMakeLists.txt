goakt_component(NAME client DEPENDS remoting)
