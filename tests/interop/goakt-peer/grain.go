package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/tochemey/goakt/v4/actor"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// EchoGrain replies with the message that it gets, or with "marked" if it has a dependency.
type EchoGrain struct{}

func (*EchoGrain) OnActivate(_ context.Context, props *actor.GrainProps) error {
	say("activated", "grain", props.Identity().Name())
	return nil
}

func (*EchoGrain) OnDeactivate(context.Context, *actor.GrainProps) error { return nil }

func (*EchoGrain) OnReceive(ctx *actor.GrainContext) {
	if len(ctx.Dependencies()) != 0 {
		ctx.Response(wrapperspb.String("marked"))
		return
	}
	ctx.Response(ctx.Message())
}

// Mark is a dependency without content.
type Mark struct{}

func (*Mark) ID() string                     { return "mark" }
func (*Mark) MarshalBinary() ([]byte, error) { return []byte("mark"), nil }
func (*Mark) UnmarshalBinary([]byte) error   { return nil }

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

// SharedGrain is a kind that the plugin of the tests has too. It counts the tells "note", and replies to other texts with the
// address of its node and that number.
type SharedGrain struct{ notes int }

func (*SharedGrain) OnActivate(context.Context, *actor.GrainProps) error   { return nil }
func (*SharedGrain) OnDeactivate(context.Context, *actor.GrainProps) error { return nil }

func (g *SharedGrain) OnReceive(ctx *actor.GrainContext) {
	if text, ok := ctx.Message().(*wrapperspb.StringValue); ok && text.GetValue() == "note" {
		g.notes++
		ctx.NoErr()
		return
	}
	ctx.Response(wrapperspb.String(fmt.Sprintf("%s:%d %d", ctx.ActorSystem().Host(), ctx.ActorSystem().Port(), g.notes)))
}

var activations = map[string][]actor.GrainOption{
	"local":       nil,
	"round-robin": {actor.WithActivationStrategy(actor.RoundRobinActivation)},
	"random":      {actor.WithActivationStrategy(actor.RandomActivation)},
	"marked": {actor.WithActivationStrategy(actor.RandomActivation), actor.WithActivationRole("cpp"),
		actor.WithGrainDependencies(&Mark{})},
}

// Calls GrainIdentity for KIND/NAME.
func (n *node) activate(ctx context.Context, id, how string) (err error) {
	kind, name, _ := strings.Cut(id, "/")
	var grain actor.Grain = &EchoGrain{}
	if kind == "main.sharedgrain" {
		grain = &SharedGrain{}
	}
	n.grains[id], err = n.system.GrainIdentity(ctx, name, func(context.Context) (actor.Grain, error) { return grain, nil },
		activations[how]...)
	return err
}

// Calls the grain KIND/NAME without GrainIdentity. An identity that this node has not had yet comes from the records.
func (n *node) callGrain(ctx context.Context, command, id, text string) error {
	if n.grains[id] == nil {
		for _, identity := range n.system.Grains(ctx, patience) {
			n.grains[identity.String()] = identity
		}
	}
	if n.grains[id] == nil {
		return fmt.Errorf("%s has no record", id)
	}
	if command == "tell-grain" {
		return n.system.TellGrain(ctx, n.grains[id], wrapperspb.String(text))
	}
	return sayAnswer(n.system.AskGrain(ctx, n.grains[id], wrapperspb.String(text), patience))
}
