goakt_integration_test(drain 600)
