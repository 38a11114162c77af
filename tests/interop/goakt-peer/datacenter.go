package main

import (
	"context"
	"flag"
	"os"
	"strings"
	"time"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/datacenter"
	"github.com/tochemey/goakt/v4/datacenter/controlplane/etcd"
	"github.com/tochemey/goakt/v4/datacenter/controlplane/nats"
	"github.com/tochemey/goakt/v4/log"
)

var ownDatacenter = flag.String("datacenter", "", "NAME,URL of etcd or NATS; requires -cluster")
var lease = flag.Duration("lease", 30*time.Second, "of the datacenter's record; also the age at which records are stale")
var controlPlane datacenter.ControlPlane

func controlPlaneAt(url string) (datacenter.ControlPlane, error) {
	ttl := *lease
	if strings.HasPrefix(url, "nats://") {
		return nats.NewControlPlane(&nats.Config{URL: url, TTL: ttl, Timeout: patience, ConnectTimeout: patience})
	}
	return etcd.NewControlPlane(&etcd.Config{Endpoints: []string{url}, TTL: ttl, Timeout: patience, DialTimeout: patience})
}

// Returns the configuration of a cluster, in the datacenter of the flag if there is one.
func newClusterConfig() *actor.ClusterConfig {
	name, url, isSet := strings.Cut(*ownDatacenter, ",")
	if !isSet {
		return actor.NewClusterConfig()
	}
	plane, err := controlPlaneAt(url)
	if err != nil {
		say("fatal", "error", err.Error())
		os.Exit(1)
	}
	controlPlane = plane
	config := datacenter.NewConfig()
	config.MaxCacheStaleness = *lease
	config.Logger = log.DiscardLogger
	config.ControlPlane = plane
	config.RequestTimeout = patience
	config.DataCenter = datacenter.DataCenter{Name: name, Labels: map[string]string{"language": "go"}}
	return actor.NewClusterConfig().WithDataCenter(config)
}

// Spawns an actor in the datacenter with that id, and reports the address or the error.
func (n *node) spawnIn(ctx context.Context, name, id string) error {
	pid, err := n.system.SpawnOn(ctx, name, &Echo{}, actor.WithDataCenter(&datacenter.DataCenter{Name: id}), actor.WithLongLived())
	if err != nil {
		say("placed", "result", err.Error())
	} else {
		say("placed", "result", pid.ID())
	}
	return nil
}

// Reports the endpoints of the datacenter with that id, if GoAkt's control plane lists it as active.
func sayEndpoints(ctx context.Context, id string) error {
	records, err := controlPlane.ListActive(ctx)
	endpoints := ""
	for _, record := range records {
		if record.ID == id {
			endpoints = strings.Join(record.Endpoints, " ")
		}
	}
	say("listed", "endpoints", endpoints)
	return err
}
