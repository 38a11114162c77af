package main

import (
	"context"
	"strconv"

	"goakt-cpp/bench/peers/workload"

	"github.com/tochemey/goakt/v4/actor"
)

// grain handles each message with one function.
type grain struct {
	handle func(ctx *actor.GrainContext)
}

func (*grain) OnActivate(context.Context, *actor.GrainProps) error   { return nil }
func (*grain) OnDeactivate(context.Context, *actor.GrainProps) error { return nil }
func (g *grain) OnReceive(ctx *actor.GrainContext)                   { g.handle(ctx) }

// activate returns when the grain is active on this node, which is GoAkt's default placement.
func activate(system actor.ActorSystem, name string, handle func(*actor.GrainContext)) *actor.GrainIdentity {
	factory := func(context.Context) (actor.Grain, error) { return &grain{handle}, nil }
	return must(system.GrainIdentity(ctx, name, factory, actor.WithLongLivedGrain()))
}

// TellGrain returns only when the handler has acknowledged the message; GoAkt has no other tell for
// grains. Each sender therefore has one message in flight, while ours does not wait.
func grainTell(sinks int) func(*workload.Run) {
	return func(run *workload.Run) {
		system := start()
		targets := make([]*actor.GrainIdentity, sinks)
		run.Tell(512_000, 2, sinks,
			func(i int, counter *workload.Counter) {
				targets[i] = activate(system, "sink-"+strconv.Itoa(i), func(ctx *actor.GrainContext) {
					counter.Count()
					ctx.NoErr()
				})
			},
			func(first, step, count int) {
				next := first
				for range count {
					workload.Must(system.TellGrain(ctx, targets[next], message))
					if next += step; next >= sinks {
						next = first
					}
				}
			})
	}
}

func grainAsk(run *workload.Run) {
	system := start()
	target := activate(system, "echo", func(ctx *actor.GrainContext) { ctx.Response(ctx.Message()) })
	run.Ask(func() { must(system.AskGrain(ctx, target, message, timeout)) })
}

func grainActivate(run *workload.Run) {
	system := startCluster()[0]
	run.ClusterSpawn("grains/s", func(name string) { activate(system, name, (*actor.GrainContext).NoErr) })
}
