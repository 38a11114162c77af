package main

import (
	"context"

	"github.com/tochemey/goakt/v4/actor"
)

// Further ways to spawn actors. The place is HOST:PORT.
var spawnCommands = map[string]func(ctx context.Context, n *node, place, name, text string) error{
	"place-watcher": func(ctx context.Context, n *node, _, name, _ string) error {
		return saySpawned(n.system.SpawnOn(ctx, name, &Watcher{}, actor.WithPlacement(actor.RoundRobin), actor.WithLongLived()))
	},
	"singleton-watcher": func(ctx context.Context, n *node, _, name, _ string) error {
		return saySpawned(n.system.SpawnSingleton(ctx, name, &Watcher{}))
	},
}

// GoAkt 4.2.13 can return no handle for a singleton that exists already.
func saySpawned(pid *actor.PID, err error) error {
	if err == nil {
		address := ""
		if pid != nil {
			address = pid.ID()
		}
		say("spawned", "address", address)
	}
	return err
}
