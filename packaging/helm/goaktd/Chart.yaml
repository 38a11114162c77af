apiVersion: v2
name: goaktd
description: A cluster of goaktd nodes that runs your application
type: application
# scripts/package-chart sets the version of the release.
version: 0.1.0
kubeVersion: ">=1.25.0-0"
