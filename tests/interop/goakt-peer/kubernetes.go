//go:build kubernetes

package main

import (
	"github.com/tochemey/goakt/v4/discovery"
	"github.com/tochemey/goakt/v4/discovery/kubernetes"
)

func init() {
	kubernetesProvider = func(namespace string) discovery.Provider {
		return kubernetes.NewDiscovery(&kubernetes.Config{Namespace: namespace, PodLabels: map[string]string{"app": "orders"},
			DiscoveryPortName: "discovery-port", PeersPortName: "peers-port", RemotingPortName: "remoting-port"})
	}
}
