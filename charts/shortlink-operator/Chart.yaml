# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: shortlink-operator
description: Kubernetes operator for the shortlink URL shortener. It manages ShortLinkCluster resources.
type: application
version: 0.12.0-dev
# Default image tag.
appVersion: 0.12.0-dev
kubeVersion: '>=1.31.0-0'
keywords: [short links, url shortener, operator, raft]
