package main

import (
	"context"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/reentrancy"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// A request that the Requester should send.
type request struct {
	name, text string
	outcome    chan error
}

// Requester sends asynchronous requests, whose replies arrive as messages.
type Requester struct{}

func (*Requester) PreStart(*actor.Context) error { return nil }
func (*Requester) PostStop(*actor.Context) error { return nil }

func (*Requester) Receive(ctx *actor.ReceiveContext) {
	order, ok := ctx.Message().(*request)
	if !ok {
		return
	}
	if call := ctx.RequestName(order.name, wrapperspb.String(order.text), actor.WithRequestTimeout(patience)); call != nil {
		call.Then(func(answer any, err error) { order.outcome <- sayAnswer(answer, err) })
	}
}

// Sends an asynchronous request to the actor of that name, and reports the reply.
func (n *node) request(ctx context.Context, name, text string) (err error) {
	if n.requester == nil {
		n.requester, err = n.system.Spawn(ctx, "requester-of-"+n.echo.Name(), &Requester{}, actor.WithLongLived(),
			actor.WithRelocationDisabled(), actor.WithReentrancy(reentrancy.New(reentrancy.WithMode(reentrancy.AllowAll))))
		if err != nil {
			return err
		}
	}
	order := &request{name, text, make(chan error, 1)}
	if err := n.echo.Tell(ctx, n.requester, order); err != nil {
		return err
	}
	select {
	case err := <-order.outcome:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
