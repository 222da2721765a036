# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: shortlink-cluster
description: A highly available URL shortener cluster. Requires the shortlink-operator chart.
type: application
version: 0.12.0-dev
# Fallback image tag for `helm test`. The operator selects the node image.
appVersion: 0.12.0-dev
kubeVersion: '>=1.31.0-0'
keywords: [short links, url shortener, raft]
