goakt_component(NAME admin/client NOT_IN_LIBRARY DEPENDS base problem backend/http)
