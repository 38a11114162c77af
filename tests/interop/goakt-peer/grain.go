package main

import (
	"context"

	"github.com/tochemey/goakt/v4/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// EchoGrain replies with the message that it gets.
type EchoGrain struct{}

func (*EchoGrain) OnActivate(_ context.Context, props *actor.GrainProps) error {
	say("activated", "grain", props.Identity().Name())
	return nil
}

func (*EchoGrain) OnDeactivate(context.Context, *actor.GrainProps) error { return nil }
func (*EchoGrain) OnReceive(ctx *actor.GrainContext)                     { ctx.Response(ctx.Message()) }

// eager.go replaces it.
var grainOptions = func(name string) []actor.GrainOption { return nil }

// Asks the grain of that name. Only the first call activates it explicitly; later ones depend on its record.
func (n *node) askGrain(ctx context.Context, name, text string) (err error) {
	if n.grains[name] == nil {
		n.grains[name], err = n.system.GrainIdentity(ctx, name, func(context.Context) (actor.Grain, error) { return &EchoGrain{}, nil },
			grainOptions(name)...)
		if err != nil {
			return err
		}
	}
	return sayAnswer(n.system.AskGrain(ctx, n.grains[name], wrapperspb.String(text), patience))
}
