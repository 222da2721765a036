# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: shortlink-operator
description: Kubernetes operator of the short-link platform; looks after ShortLinkClusters.
type: application
version: 0.3.0-dev
# Tag of the images, unless values name another one.
appVersion: 0.3.0-dev
kubeVersion: '>=1.31.0-0'
keywords: [short links, url shortener, operator, raft]
