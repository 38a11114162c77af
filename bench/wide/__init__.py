"""The benchmark of every command and route; __main__.py describes it."""
