goakt_component(NAME observe DEPENDS base actor backend/http)
