apiVersion: v2
name: rockpool
description: A home for private groups whose messages and files move between their own devices
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.28.0-0"
annotations:
  licenses: Apache-2.0
