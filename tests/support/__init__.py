"""What the tests with real processes share. Each module is named after the thing that it provides."""
