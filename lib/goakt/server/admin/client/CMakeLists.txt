# A target of its own, because goaktctl links it without the runtime.
goakt_component(NAME admin_client DEPENDS net EXTERNAL httplib::httplib OpenSSL::SSL)
