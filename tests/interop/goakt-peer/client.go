package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/tochemey/goakt/v4/client"
	"github.com/tochemey/goakt/v4/remote"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Calls the node at HOST:PORT through GoAkt's package client. The name of a grain is KIND/NAME.
func (n *node) doAsClient(ctx context.Context, operation, place, name, text string) error {
	outside, err := client.New(ctx, []*client.Node{client.NewNode(place)})
	if err != nil {
		return err
	}
	defer outside.Close()
	grain := &remote.GrainRequest{}
	grain.Kind, grain.Name, _ = strings.Cut(name, "/")
	message := wrapperspb.String(text)
	switch operation {
	case "spawn":
		return outside.Spawn(ctx, &remote.SpawnRequest{Name: name, Kind: n.echo.Kind()})
	case "tell":
		return outside.Tell(ctx, name, message)
	case "ask":
		return sayAnswer(outside.Ask(ctx, name, message, patience))
	case "tell-grain":
		return outside.TellGrain(ctx, grain, message)
	case "ask-grain":
		return sayAnswer(outside.AskGrain(ctx, grain, message, patience))
	}
	return fmt.Errorf("no operation %q of a client", operation)
}
