goakt_component(NAME stream PCH goakt_runtime_pch DEPENDS durable)
