# SPDX-License-Identifier: Apache-2.0
# This file is the source of truth. Types and the chart's template are generated from it by `make fix`.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shortlinkapikeys.shortlink.dev
spec:
  group: shortlink.dev
  scope: Namespaced
  names:
    kind: ShortLinkAPIKey
    listKind: ShortLinkAPIKeyList
    plural: shortlinkapikeys
    singular: shortlinkapikey
    shortNames: [slkey]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
      additionalPrinterColumns:
        - name: Role
          type: string
          jsonPath: .spec.role
          description: The requested role.
        - name: Secret
          type: string
          jsonPath: .status.secretName
          description: The Secret that contains the token.
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the Secret contains a valid token with the requested role.
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
          description: The reason of the Ready condition.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Key ID
          type: string
          jsonPath: .status.keyID
          description: The ID of the current key.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          description: The message of the Ready condition.
          priority: 1
      schema:
        openAPIV3Schema:
          type: object
          description: An API key that the operator maintains in a ShortLinkCluster, and whose token it stores in a Secret.
          required: [spec]
          properties:
            apiVersion:
              type: string
            kind:
              type: string
            metadata:
              type: object
              properties:
                # The creator ID `k8s-key:NAMESPACE/NAME` must fit in 128 bytes.
                name:
                  type: string
                  maxLength: 56
            spec:
              type: object
              description: The desired state of the key. The nodes reject other changes to it.
              required: [clusterRef, role]
              properties:
                clusterRef:
                  type: object
                  description: The ShortLinkCluster that issues the key. A change moves the resource, and the key keeps working in the previous cluster.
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
                role:
                  type: string
                  description: The role of the key, which the cluster must allow in `spec.keyResources`. A change keeps the token.
                  enum: [viewer, member, contributor, editor, auditor]
                requestsPerMinute:
                  type: integer
                  format: int32
                  description: The rate limit of the key on each node. Unlimited by default. A change keeps the token.
                  minimum: 1
                  maximum: 100000000
                secretName:
                  type: string
                  description: The name of the Secret to create. Defaults to the name of this resource. A change replaces the key, without an overlap unless `rotation.counter` changes too.
                  maxLength: 253
                  pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$
                secretMetadata:
                  type: object
                  description: Labels and annotations of the Secret. A change keeps the token.
                  properties:
                    labels:
                      type: object
                      description: Additional labels of the Secret.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the label.
                        maxLength: 63
                        pattern: ^([A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?)?$
                    annotations:
                      type: object
                      description: Additional annotations of the Secret.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the annotation.
                        maxLength: 4096
                rotation:
                  type: object
                  description: Replacement of the key.
                  default: {}
                  properties:
                    counter:
                      type: integer
                      format: int32
                      description: Change this number to replace the key. Pods that use `envFrom` must then be restarted.
                      default: 0
                      minimum: 0
                    overlap:
                      type: string
                      description: How long a replaced key remains valid. `0s` revokes it immediately.
                      default: 24h
                      maxLength: 20
                      pattern: ^([0-9]{1,6}(s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('720h')
                          message: must be at most 720h
            status:
              type: object
              description: The state of the key, as last observed by the operator.
              # Without a status, Flux and Helm would treat a new resource as ready.
              default: { observedGeneration: -1 }
              properties:
                keyID:
                  type: string
                  description: The ID of the key that was last stored in the Secret, as shown by `shortlink api-key list`.
                secretName:
                  type: string
                  description: The Secret in which that key was stored.
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the specification that the status describes, or -1 if there is none yet.
                conditions:
                  type: array
                  description: Ready, and also Stalled while the resource is rejected.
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
                        description: Synced, NamespaceNotAllowed, RoleNotAllowed, SecretConflict, SecretRejected or ClusterUnavailable.
                      message:
                        type: string
                        description: Human-readable explanation of the condition.
