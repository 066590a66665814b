apiVersion: v2
name: aerolith
description: A cluster of AerolithDB, a distributed database for PostgreSQL clients
type: application
version: 0.1.0
appVersion: 0.1.0
kubeVersion: ">=1.27.0-0"
