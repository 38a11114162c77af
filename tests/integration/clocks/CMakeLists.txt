goakt_integration_test(clocks 600)
