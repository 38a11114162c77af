//go:build reliable

// Eager grains, which require a GoAkt after 4.4.3, as reliable delivery does.
package main

import (
	"flag"
	"strings"

	"github.com/tochemey/goakt/v4/actor"
)

var eagerPrefix = flag.String("eager", "", "the grains whose names have this prefix are relocated eagerly; empty: none")

func init() {
	grainOptions = func(name string) []actor.GrainOption {
		if *eagerPrefix == "" || !strings.HasPrefix(name, *eagerPrefix) {
			return nil
		}
		return []actor.GrainOption{actor.WithGrainEagerRelocation()}
	}
}
