# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: shortlink-cluster
description: A cluster of the short-link platform, as one ShortLinkCluster; the operator of the chart shortlink-operator runs it.
type: application
version: 0.3.0-dev
# Tag of the image of `helm test`, unless values name another one. That of the nodes is the operator's business.
appVersion: 0.3.0-dev
kubeVersion: '>=1.31.0-0'
keywords: [short links, url shortener, raft]
