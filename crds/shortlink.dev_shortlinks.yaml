# SPDX-License-Identifier: Apache-2.0
# This file is the source of truth. Types and the chart's template are generated from it by `make fix`. The nodes
# validate URLs, codes and sizes, so the schema only bounds them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shortlinks.shortlink.dev
spec:
  group: shortlink.dev
  scope: Namespaced
  names:
    kind: ShortLink
    listKind: ShortLinkList
    plural: shortlinks
    singular: shortlink
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Short URL
          type: string
          jsonPath: .status.shortUrl
          description: The URL that visitors open.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the link matches the resource.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The reason of the Ready condition.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Destination
          type: string
          jsonPath: .spec.url
          description: The URL that visitors are redirected to.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: The message of the Ready condition.
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: A short link that the operator maintains in a ShortLinkCluster.
          required: [spec]
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
              properties:
                # The creator ID `k8s:NAMESPACE/NAME` must fit in 128 bytes.
                name:
                  type: string
                  maxLength: 60
            spec:
              type: object
              description: The desired state of the link. The nodes reject other changes to the fields that are cleared if they are omitted.
              required: [clusterRef, code, url]
              properties:
                clusterRef:
                  type: object
                  description: The ShortLinkCluster that stores the link. A change moves the resource, and the link keeps working in the previous cluster.
                  required: [name]
                  properties:
                    name:
                      type: string
                      description: Name of the cluster.
                      maxLength: 253
                      pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    namespace:
                      type: string
                      description: Namespace of the cluster. Defaults to the namespace of this resource.
                      maxLength: 63
                      pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                code:
                  type: string
                  description: The path of the short URL. Immutable.
                  minLength: 1
                  maxLength: 255
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: is immutable; create another ShortLink instead
                    - rule: "!self.contains('@')"
                      message: must not contain "@"; set spec.domain instead
                domain:
                  type: string
                  description: The name of a domain that is configured in the cluster. Immutable.
                  default: default
                  minLength: 1
                  maxLength: 128
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: is immutable; create another ShortLink instead
                url:
                  type: string
                  description: The destination.
                  minLength: 1
                  maxLength: 8192
                title:
                  type: string
                  description: A display name for the link.
                  maxLength: 512
                tags:
                  type: array
                  description: Labels for filtering, stored in lower case.
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 64
                notes:
                  type: string
                  description: Free-form notes.
                  maxLength: 4096
                disabled:
                  type: boolean
                  description: Whether the link is disabled. A disabled link keeps its code, but does not redirect.
                forwardQuery:
                  type: boolean
                  description: Appends the visitor's query parameters to the destination.
                forwardPath:
                  type: boolean
                  description: Appends the path that follows the code to the destination.
                urlTemplate:
                  type: string
                  description: The destination if a path follows the code. `{path}` is that path, and `{1}` to `{9}` are its segments.
                  maxLength: 8192
                rules:
                  type: array
                  description: Redirect rules. The first rule that matches the visitor replaces the destination.
                  maxItems: 20
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    description: A visitor must match one value of each list that is set.
                    required: [url]
                    properties:
                      devices:
                        type: array
                        description: Any of mobile, tablet, desktop, ios, android, windows, macos and linux.
                        maxItems: 8
                        items:
                          type: string
                          maxLength: 32
                      languages:
                        type: array
                        description: Language tags, such as `de` or `pt-BR`.
                        maxItems: 256
                        items:
                          type: string
                          maxLength: 32
                      countries:
                        type: array
                        description: ISO 3166-1 alpha-2 codes. Quote `"NO"`, which YAML reads as false.
                        maxItems: 256
                        items:
                          type: string
                          maxLength: 32
                      percent:
                        type: integer
                        description: The share of the matching visits that the rule takes. The others continue to the next rule.
                        minimum: 1
                        maximum: 100
                      url:
                        type: string
                        description: The destination for these visitors.
                        maxLength: 8192
                redirectStatus:
                  type: integer
                  description: The HTTP status of the redirect. It cannot be combined with rules, forwardPath or a template.
                  enum: [301, 302, 303, 307, 308]
                cardTitle:
                  type: string
                  description: The title of the card that chat and social apps show. If omitted, the link keeps its value.
                  maxLength: 512
                cardDescription:
                  type: string
                  description: The description on that card. If omitted, the link keeps its value.
                  maxLength: 1024
                cardImageUrl:
                  type: string
                  description: The URL of the image on that card. If omitted, the link keeps its value.
                  maxLength: 2048
                externalId:
                  type: string
                  description: Your own ID for the link, which its click events include. If omitted, the link keeps its value.
                  maxLength: 255
                reportClicks:
                  type: boolean
                  description: Whether clicks cause `link.clicked` events. If omitted, the link keeps its value.
                deletionPolicy:
                  type: string
                  description: >-
                    What happens to the link when this resource is deleted. Disable keeps the code for a resource with
                    the same name. Retain leaves the link unchanged. Delete deletes the link, whose code cannot be
                    reused by default.
                  default: Disable
                  enum: [Disable, Retain, Delete]
            status:
              type: object
              description: The state of the link, as last observed by the operator.
              # Without a status, Flux and Helm would treat a new resource as ready.
              default: { observedGeneration: -1 }
              properties:
                shortUrl:
                  type: string
                  description: The URL that visitors open. Absent unless the resource owns a link.
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the specification that the status describes, or -1 if there is none yet.
                conditions:
                  type: array
                  description: Ready, and also Stalled while the link is rejected.
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                        description: Type of the condition.
                      status:
                        type: string
                        description: Whether the condition is true.
                        enum: ['True', 'False', Unknown]
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of the specification that the condition describes.
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      reason:
                        type: string
                        description: Synced, Conflict, CodeGone, Blocked, Invalid, NamespaceNotAllowed or ClusterUnavailable.
                      message:
                        type: string
                        description: Human-readable explanation of the condition.
