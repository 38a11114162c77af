package main

import (
	"reflect"
	"time"

	"github.com/tochemey/goakt/v4/actor"
	"github.com/tochemey/goakt/v4/discovery"
	"github.com/tochemey/olric/config"
)

// quickStart is a discovery provider that shortens the start of a member, and changes nothing else.
// With more than one copy, Olric waits 15 seconds for the data of partitions that are empty. GoAkt
// has no option for that time, so it is set in the private configuration, when Olric has been
// created and is about to join.
type quickStart struct {
	discovery.Provider
	system actor.ActorSystem
}

func (q *quickStart) Initialize() error {
	cluster := reflect.ValueOf(q.system).Elem().FieldByName("cluster").Elem()
	olric := cluster.Elem().FieldByName("server")
	settings := (*config.Config)(olric.Elem().FieldByName("config").UnsafePointer())
	settings.InitialSyncEmptyPartitionTimeout = 100 * time.Millisecond
	return q.Provider.Initialize()
}
