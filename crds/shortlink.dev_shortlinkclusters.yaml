# SPDX-License-Identifier: Apache-2.0
# Written by hand, and the source of truth: types, validation and docs/reference/shortlinkcluster.md are made of it by
# `make fix`. Every rule has an accepted and a rejected fixture in crds/fixtures.
# A new field below `x-kubernetes-preserve-unknown-fields` is `nullable`: stored objects may have a null there, which the API server
# would drop otherwise. Then the hash of the pods would change, and an upgrade of the operator would restart them.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shortlinkclusters.shortlink.dev
spec:
  group: shortlink.dev
  scope: Namespaced
  names:
    kind: ShortLinkCluster
    listKind: ShortLinkClusterList
    plural: shortlinkclusters
    singular: shortlinkcluster
    shortNames: [slc]
    categories: [all]
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.replicas
          statusReplicasPath: .status.replicas
          labelSelectorPath: .status.selector
      additionalPrinterColumns:
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
          description: Whether the cluster serves and matches its specification.
        - name: Replicas
          type: integer
          jsonPath: .status.replicas
          description: Number of pods.
        - name: Shards
          type: integer
          jsonPath: .status.shardCount
          description: Number of shards, which are the ranges of keys that the data is divided into.
        - name: Chunks
          type: integer
          jsonPath: .status.chunks.total
          description: Number of chunks, which are the files of cold rows in the object store.
        - name: Version
          type: string
          jsonPath: .status.version
          description: The oldest version that a node runs.
        - name: Ready Replicas
          type: integer
          priority: 1
          jsonPath: .status.readyReplicas
          description: Number of pods that are ready.
        - name: Waiting For
          type: string
          priority: 1
          jsonPath: .status.plan.waitingFor
          description: What the current step of the operator waits for.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: A cluster that stores links, serves redirects, and moves cold data to an object store.
          required: [spec]
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40
              message: metadata.name must be at most 40 characters, because the names of pods and services begin with it
            - rule: self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')
              message: metadata.name must be a-z, 0-9 and -, begin with a letter and end with a letter or digit, because services are named after it
            - rule: quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size)) >= 0 || (has(self.status) && has(self.status.volumeSize) && quantity(self.spec.storage.size).compareTo(quantity(self.status.volumeSize)) >= 0)
              fieldPath: .spec.storage.size
              message: cannot shrink below status.volumeSize, because volumes cannot
            - rule: self.spec.fencedNodes.all(pod, pod.substring(0, pod.lastIndexOf('-')) == self.metadata.name)
              fieldPath: .spec.fencedNodes
              message: must name pods of this cluster, such as NAME-0
            - rule: self.spec.drainedNodes.all(pod, pod.substring(0, pod.lastIndexOf('-')) == self.metadata.name)
              fieldPath: .spec.drainedNodes
              message: must name pods of this cluster that are to be drained, such as NAME-0
          properties:
            apiVersion:
              type: string
              description: Always `shortlink.dev/v1alpha1`.
            kind:
              type: string
              description: Always `ShortLinkCluster`.
            metadata:
              type: object
            spec:
              type: object
              description: The desired state of the cluster.
              required: [storage]
              x-kubernetes-validations:
                - rule: has(self.bootstrap) == has(oldSelf.bootstrap) && (!has(self.bootstrap) || self.bootstrap == oldSelf.bootstrap)
                  fieldPath: .bootstrap
                  message: says how the cluster began, and cannot be changed afterwards; a cluster that has never formed can be deleted and created anew with it
                - rule: '!has(oldSelf.objectStore) || has(self.objectStore)'
                  message: objectStore cannot be removed, because cold data is there only
                - rule: '!has(self.bootstrap) || !has(self.bootstrap.fromObjectStore) || has(self.objectStore)'
                  message: bootstrap.fromObjectStore needs objectStore, which holds the data of the new cluster
                - rule: "!has(self.bootstrap) || !has(self.bootstrap.fromObjectStore) || self.bootstrap.fromObjectStore.mode != 'Adopt' || !has(self.bootstrap.fromObjectStore.url) || !has(self.objectStore) || self.bootstrap.fromObjectStore.url == self.objectStore.url"
                  fieldPath: .bootstrap.fromObjectStore.url
                  message: must be objectStore.url with mode Adopt, which uses the chunks where they are
              properties:
                replicas:
                  type: integer
                  format: int32
                  description: Number of nodes. Use an odd number, because an even one tolerates no more failures than the odd number below it. Before a scale-down, nodes are drained.
                  default: 3
                  minimum: 1
                  maximum: 64
                image:
                  type: string
                  description: Image of the nodes. Without it, the operator uses the default of its installation when it first sees the cluster, and keeps it in `status.defaultImage`. A later operator with another default changes nothing.
                  minLength: 1
                  maxLength: 512
                  pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                imagePullPolicy:
                  type: string
                  description: When the image is pulled. Without it, the cluster keeps what its operator was installed with, in `status.defaultImagePullPolicy`; and without that, too, images called `shortlink/node` are never pulled, since no registry has them, and others are where they are missing.
                  enum: [Always, IfNotPresent, Never]
                imagePullSecrets:
                  type: array
                  description: Secrets of this namespace with credentials for the registry of the image.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    description: A reference to a Secret of this namespace.
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: Name of the Secret.
                        minLength: 1
                        maxLength: 253
                storage:
                  type: object
                  description: The volume of each node. Its claim is called `data-POD`.
                  required: [size]
                  x-kubernetes-validations:
                    - rule: has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == oldSelf.storageClassName)
                      fieldPath: .storageClassName
                      message: cannot be changed, because volumes keep their class
                  properties:
                    size:
                      type: string
                      description: Size of the volume. It can grow while the nodes serve, if the storage class allows it. It can be lowered down to `status.volumeSize` only, because volumes cannot shrink.
                      maxLength: 20
                      pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|k|M|G|T)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('256Mi')) >= 0 && quantity(self).compareTo(quantity('64Ti')) <= 0
                          message: must be between 256Mi and 64Ti
                    storageClassName:
                      type: string
                      description: Storage class of the volumes. Without it, Kubernetes uses its default class.
                      minLength: 1
                      maxLength: 253
                objectStore:
                  type: object
                  description: The object store for cold data. Without it, all data stays on the volumes. It can be added later, but not removed.
                  required: [url]
                  properties:
                    url:
                      type: string
                      description: The bucket, with a prefix that only this cluster uses, as `s3://BUCKET/PREFIX`.
                      maxLength: 264
                      pattern: ^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: cannot be changed, because the chunks are there
                    endpoint:
                      type: string
                      description: Address of an S3 server other than AWS, as `https://HOST:PORT`.
                      maxLength: 300
                      pattern: ^https?://([A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?/?$
                    region:
                      type: string
                      description: Region of the bucket. With an endpoint, the default is us-east-1.
                      maxLength: 63
                      pattern: ^[a-z0-9-]+$
                    pathStyle:
                      type: string
                      description: Whether URLs have the bucket in their path instead of their host name. Auto means that they do when an endpoint is set.
                      enum: [Auto, Always, Never]
                      default: Auto
                    credentialsSecretRef:
                      type: object
                      description: Secret with the keys `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`, and optionally `AWS_SESSION_TOKEN`. Changes reach the nodes without a restart. Without it, the nodes try the role of their ServiceAccount, and that of their machine.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                bootstrap:
                  type: object
                  description: The initial data of the cluster. Without it, the cluster starts empty. It cannot be changed afterwards.
                  x-kubernetes-validations:
                    - rule: has(self.fromObjectStore)
                      message: must say one way to begin, fromObjectStore
                  properties:
                    fromObjectStore:
                      type: object
                      description: Starts with the data that a lost cluster has left in its object store. If the lost cluster still runs, it stops uploading and deleting for good.
                      properties:
                        url:
                          type: string
                          description: The `objectStore.url` of the lost cluster. Without it, the URL of this cluster. Endpoint, region and credentials are those of `objectStore`.
                          maxLength: 264
                          pattern: ^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$
                        clusterID:
                          type: string
                          description: Id of the lost cluster. It is needed only if the object store holds several clusters.
                          minLength: 1
                          maxLength: 64
                          pattern: ^[0-9a-f-]+$
                        mode:
                          type: string
                          description: Copy makes copies of the chunks for the new cluster. Adopt uses the chunks where they are, which is fast. Use it only if the lost cluster is gone for good, because the new one deletes chunks that it no longer needs.
                          enum: [Copy, Adopt]
                          default: Copy
                        skipDamaged:
                          type: boolean
                          description: Whether missing or damaged chunks and manifests are left out, so that their links are lost. Otherwise the cluster does not start.
                          default: false
                        again:
                          type: boolean
                          description: Whether to start even if another cluster has already replaced the lost one.
                          default: false
                shards:
                  type: object
                  description: How the data is divided. This is fixed when the cluster forms, and cannot be changed afterwards.
                  default: {}
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: is settled when the cluster forms, and cannot be changed afterwards
                  properties:
                    initial:
                      type: integer
                      format: int32
                      description: Number of shards, whose ranges of keys have equal width.
                      default: 1
                      minimum: 1
                      maximum: 1024
                    streams:
                      type: integer
                      format: int32
                      description: Number of shards that hold nothing but streams, besides the others. With 0, streams lie in the first shard.
                      default: 0
                      minimum: 0
                      maximum: 256
                    replicas:
                      type: integer
                      format: int32
                      description: Number of voting replicas of each shard. They are on different nodes, and in different zones if there are several. While there are fewer nodes, there are fewer replicas.
                      default: 3
                      minimum: 1
                      maximum: 7
                chunks:
                  type: object
                  description: When data is uploaded to the object store, and which data stays close to the nodes. It has an effect only with `objectStore`.
                  default: {}
                  x-kubernetes-validations:
                    - rule: '!has(self.maxHotSize) || quantity(self.maxHotSize).compareTo(quantity(self.sealAfterSize)) >= 0'
                      fieldPath: .maxHotSize
                      message: must not be below sealAfterSize
                    - rule: '!has(self.eraseWithin) || duration(self.eraseWithin) >= duration(self.sealAfter) + duration(self.sealAfter) + duration(self.gcMinAge) + duration(self.gcMinAge)'
                      fieldPath: .eraseWithin
                      message: must be at least twice the sum of sealAfter and gcMinAge
                  properties:
                    sealAfterSize:
                      type: string
                      description: When the rows of a shard that only the nodes have reach this size, they are sealed and uploaded to the object store.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Ki')) >= 0 && quantity(self).compareTo(quantity('8Gi')) <= 0
                          message: must be between 4Ki and 8Gi
                    sealAfter:
                      type: string
                      description: When the oldest of these rows reaches this age, they are sealed and uploaded to the object store.
                      default: 24h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                    uploadSchedule:
                      type: string
                      description: When all data that only the nodes have is uploaded in addition, as five fields of cron (minute, hour, day of the month, month, day of the week) or one of @hourly, @daily, @weekly and @monthly. Without it, only size and age decide.
                      maxLength: 100
                      pattern: ^(@hourly|@daily|@weekly|@monthly|[0-9*,/-]+( [0-9*,/-]+){4})$
                    uploadTimeZone:
                      type: string
                      description: IANA name of the schedule's time zone.
                      default: Etc/UTC
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*$
                    drainUploadTimeout:
                      type: string
                      description: While a node is being removed, its replicas wait at most this long until their shards have uploaded their rows, so that less data has to move. With 0s they do not wait.
                      default: 5m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('24h')
                          message: must be at most 24h
                    maxHotSize:
                      type: string
                      description: Writes are refused when the rows of a shard that only the nodes have exceed this size and 16 generations wait for the object store. Without it, the limit is 24 times `sealAfterSize`.
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Ki')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                          message: must be between 4Ki and 1Ti
                    checkpointInterval:
                      type: string
                      description: Time between two checkpoints of a shard. A checkpoint uploads rows that are in no chunk yet. If all nodes are lost, only writes since the last checkpoint are lost.
                      default: 1m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('24h')
                          message: must be between 100ms and 24h
                    redundancy:
                      type: integer
                      format: int32
                      description: Number of nodes that keep a copy of each chunk on their volumes, for fast reads and for outages of the object store. They are in different zones if there are several.
                      default: 2
                      minimum: 1
                      maximum: 16
                    maxCandidates:
                      type: integer
                      format: int32
                      description: Maximum number of chunks that a lookup of one key may have to read. With a smaller number, reads of absent keys cost less, and merges write more.
                      default: 4
                      minimum: 2
                      maximum: 64
                    mergeTargetSize:
                      type: string
                      description: Maximum size of the chunks that merges write. Larger results are split.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('8Gi')) <= 0
                          message: must be between 64Ki and 8Gi
                    gcMinAge:
                      type: string
                      description: How long an object that is no longer referenced stays in the object store, for reads and backups that began earlier.
                      default: 1h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                    eraseWithin:
                      type: string
                      description: Time in which messages that were deleted from a stream, cut off, or passed one of its limits are erased from all objects of the bucket. Without it, 30 days, or twice the sum of `sealAfter` and `gcMinAge` if that is longer.
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('4s') && duration(self) <= duration('87600h')
                          message: must be between 4s and 87600h
                    orphanMinAge:
                      type: string
                      description: Age at which an object that was never referenced may be deleted. It must be longer than the longest upload.
                      default: 25h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                    bandwidth:
                      type: string
                      description: Maximum rate at which a node copies and checks chunks, in bytes a second. It leaves disk and network to writes.
                      default: 32Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be between 64Ki and 16Gi
                    tailCacheSize:
                      type: string
                      description: Memory for the filters and indexes of chunks.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    blockCacheSize:
                      type: string
                      description: Memory for blocks of chunks that were read recently.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    diskCacheSize:
                      type: string
                      description: Space on the volume for parts of chunks of which the node has no copy. 0 turns this cache off.
                      default: 1Gi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be at most 64Gi
                ring:
                  type: object
                  description: When a silent node counts as lost, and when data moves.
                  default: { suspectAfter: 5s, downAfter: 15s, outAfter: 10m }
                  x-kubernetes-validations:
                    - rule: duration(self.downAfter) > duration(self.suspectAfter)
                      fieldPath: .downAfter
                      message: must be above suspectAfter
                    - rule: duration(self.outAfter) > duration(self.downAfter)
                      fieldPath: .outAfter
                      message: must be above downAfter
                  properties:
                    suspectAfter:
                      type: string
                      description: A node without a heartbeat for this long is SUSPECT. This has no effect yet.
                      default: 5s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('10m')
                          message: must be between 100ms and 10m
                    downAfter:
                      type: string
                      description: A node without a heartbeat for this long is DOWN. Traffic goes to other nodes, but no data moves.
                      default: 15s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('200ms') && duration(self) <= duration('1h')
                          message: must be between 200ms and 1h
                    outAfter:
                      type: string
                      description: A node without a heartbeat for this long is OUT. Other nodes take over its replicas and chunks.
                      default: 10m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('300ms') && duration(self) <= duration('168h')
                          message: must be between 300ms and 168h
                    brakePercent:
                      type: integer
                      format: int32
                      description: While more than this share of the nodes is DOWN, no node goes OUT and no data moves. With the default, a cluster of three nodes can replace one.
                      default: 34
                      minimum: 0
                      maximum: 100
                links:
                  type: object
                  description: Rules for links.
                  default: {}
                  properties:
                    publicUrl:
                      type: string
                      description: Base URL of short links as visitors see it, such as `https://go.example.com`. The console uses it for short URLs and QR codes. Requires release 0.3 on the nodes.
                      maxLength: 512
                      pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?$
                    ownHosts:
                      type: array
                      description: Hosts of this service, as `HOST` or `HOST:PORT`. Links to them are refused, because they could redirect in a circle.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A host, optionally with a port.
                        maxLength: 260
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9.-]{0,252})(:[0-9]{1,5})?$
                    codeLength:
                      type: integer
                      format: int32
                      description: Length of generated codes.
                      default: 8
                      minimum: 4
                      maximum: 64
                    reuseDeadCodes:
                      type: boolean
                      description: Whether the code of a deleted or expired link may be used again. This is fixed when the cluster forms.
                      default: false
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: is settled when the cluster forms, and cannot be changed afterwards
                    schemes:
                      type: array
                      description: URL schemes that links may have.
                      default: [http, https]
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A scheme in lower case.
                        maxLength: 32
                        pattern: ^[a-z][a-z0-9+.-]*$
                    idempotencyWindow:
                      type: string
                      description: How long the answer to an idempotency key is kept.
                      default: 10m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1m') && duration(self) <= duration('168h')
                          message: must be between 1m and 168h
                    expiryInterval:
                      type: string
                      description: Time between two sweeps of a shard for expired links. An expired link answers 410 at once; the sweep only frees its row.
                      default: 10s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('24h')
                          message: must be between 100ms and 24h
                redirect:
                  type: object
                  description: Settings of redirects.
                  default: {}
                  properties:
                    status:
                      type: integer
                      format: int32
                      description: HTTP status of a redirect. Clients may cache 301 and 308 for ever, so that changes and deletions no longer reach them.
                      enum: [301, 302, 303, 307, 308]
                      default: 302
                    serveWithoutQuorum:
                      type: boolean
                      description: If true, pods stay ready while they can serve stale redirects, so that known links keep working through the Service when quorum is lost. A pod that is partitioned from the others then also keeps receiving requests. Changing this field restarts the pods. Requires release 0.3 on the nodes.
                    maxAgeSeconds:
                      type: integer
                      format: int32
                      description: Seconds for which a client may cache a redirect (`Cache-Control`), at most until the link expires. 0 sends no-store.
                      default: 30
                      minimum: 0
                      maximum: 31536000
                    threads:
                      type: integer
                      format: int32
                      description: Number of threads of each node that serve redirects.
                      default: 1
                      minimum: 1
                      maximum: 64
                    cacheSize:
                      type: string
                      description: Memory of each thread for links that were followed recently. A link needs about 300 bytes. 0 turns this cache off.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be at most 16Gi
                    leases:
                      type: boolean
                      description: Whether nodes answer redirects from memory while they have a read lease. Turn it off where machines are suspended, or moved while they run.
                      default: true
                    maxConnections:
                      type: integer
                      format: int32
                      description: Maximum number of open connections of each thread. Further ones are closed at once.
                      default: 10000
                      minimum: 1
                      maximum: 1000000
                limits:
                  type: object
                  description: Limits of a node.
                  default: { maxInflightSize: 16Mi, maxUncommittedSize: 64Mi }
                  x-kubernetes-validations:
                    - rule: quantity(self.maxUncommittedSize).compareTo(quantity(self.maxInflightSize)) >= 0
                      fieldPath: .maxUncommittedSize
                      message: must not be below maxInflightSize, which it would make unreachable
                  properties:
                    requestTimeout:
                      type: string
                      description: Deadline of requests whose client sets none.
                      default: 5s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('10m')
                          message: must be between 100ms and 10m
                    idleTimeout:
                      type: string
                      description: How long connections for redirects and for the HTTP API may be idle before a node closes them. It must be longer than a load balancer in front keeps its idle connections.
                      default: 60s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('1h')
                          message: must be between 1s and 1h
                    maxMessageSize:
                      type: string
                      description: Largest message that a stream takes. Every byte of it goes through the log of its shard.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be between 1Mi and 16Gi
                    maxStreamSize:
                      type: string
                      description: What one stream may hold. An append that would pass it is refused.
                      default: 1Ti
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be between 1Mi and 1024Ti
                    streamsMinFreeSize:
                      type: string
                      description: When less space is free on the disk of a node, its shards take no more messages of streams, so that links and keys have the rest. With 0 it is a tenth of the disk, but not more than 5 GiB.
                      default: '0'
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be at most 1024Ti
                    minFreeSize:
                      type: string
                      description: When less space is free on the disks of so many nodes that the others are no majority, a shard takes no more links and keys either. With 0 it is 3 % of the disk, but not more than 1 GiB.
                      default: '0'
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be at most 1024Ti
                    clockMaxJump:
                      type: string
                      description: A leader does not lead any more when its clock differs from those of a majority by more than this.
                      default: 10s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('1h')
                          message: must be between 100ms and 1h
                    maxInflightSize:
                      type: string
                      description: Maximum number of log bytes that are sent to a follower and not acknowledged yet.
                      default: 16Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Mi')) >= 0 && quantity(self).compareTo(quantity('1Gi')) <= 0
                          message: must be between 4Mi and 1Gi
                    maxUncommittedSize:
                      type: string
                      description: Maximum number of log bytes of a shard that are proposed and not committed yet. Beyond it, writes are refused as overloaded.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Mi')) >= 0 && quantity(self).compareTo(quantity('4Gi')) <= 0
                          message: must be between 4Mi and 4Gi
                    logEntries:
                      type: integer
                      format: int32
                      description: Number of applied log entries that are kept for slow followers.
                      default: 100000
                      minimum: 10
                      maximum: 100000000
                    logSize:
                      type: string
                      description: Size of the applied log entries that are kept for slow followers. The log is cut when it reaches either limit.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    snapshotBandwidth:
                      type: string
                      description: Maximum rate at which a node sends snapshots, in bytes a second for all receivers together.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 64Ki and 64Gi
                    storeCacheSize:
                      type: string
                      description: Memory for blocks of RocksDB.
                      default: 128Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                          message: must be between 1Mi and 1Ti
                    memtableSize:
                      type: string
                      description: Memory of each memtable of RocksDB, which has four.
                      default: 32Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('4Gi')) <= 0
                          message: must be between 1Mi and 4Gi
                shutdown:
                  type: object
                  description: How a node shuts down. The grace period of its pod is derived from this.
                  default: {}
                  properties:
                    lameDuck:
                      type: string
                      description: How long a node that shuts down reports that it is not ready and still serves, so that load balancers can send requests to other nodes.
                      default: 2s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('10m')
                          message: must be at most 10m
                    timeout:
                      type: string
                      description: Maximum time of the orderly shutdown after that. Then the process exits.
                      default: 20s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('1h')
                          message: must be between 100ms and 1h
                level:
                  description: 'The feature level to which the operator raises the cluster. Auto: to the next one, a day after all nodes support it. A number: to this one, as soon as all nodes support it, and never beyond it. A level is never lowered.'
                  anyOf: [{ type: integer }, { type: string }]
                  x-kubernetes-int-or-string: true
                  minimum: 1
                  pattern: ^Auto$
                  default: Auto
                logLevel:
                  type: string
                  description: The lowest level of messages that nodes log.
                  enum: [trace, debug, info, warn, error, fatal, silent]
                  default: info
                resources:
                  type: object
                  description: CPU and memory of each node, as in a container. Raise the memory together with the caches.
                  default:
                    requests: { cpu: 250m, memory: 1Gi }
                  x-kubernetes-validations:
                    - rule: '!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)'
                      fieldPath: .limits
                      message: must not be below requests
                  properties:
                    requests:
                      type: object
                      description: Resources that are reserved for a node, by name.
                      maxProperties: 16
                      additionalProperties:
                        description: An amount, such as 500m or 2Gi.
                        anyOf: [{ type: integer }, { type: string }]
                        x-kubernetes-int-or-string: true
                        maxLength: 20
                        pattern: ^[0-9]+(\.[0-9]+)?(m|Ki|Mi|Gi|Ti|k|M|G|T)?$
                    limits:
                      type: object
                      description: The most that a node may use of each resource, by name.
                      maxProperties: 16
                      additionalProperties:
                        description: An amount, such as 2 or 4Gi.
                        anyOf: [{ type: integer }, { type: string }]
                        x-kubernetes-int-or-string: true
                        maxLength: 20
                        pattern: ^[0-9]+(\.[0-9]+)?(m|Ki|Mi|Gi|Ti|k|M|G|T)?$
                userIDs:
                  type: string
                  description: The user and group ids of the pods. Image means 1000, which owns the files of the image. With Namespace, the platform chooses them, as OpenShift does for each namespace. A change restarts the pods.
                  enum: [Image, Namespace]
                  default: Image
                serviceAccount:
                  type: object
                  description: The ServiceAccount `NAME-nodes` of the pods, which has no rights in Kubernetes.
                  properties:
                    annotations:
                      type: object
                      description: Annotations, such as those by which a cloud gives the pods a role. A change restarts the pods, because clouds read them when a pod is made.
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        description: Value of the annotation.
                        maxLength: 65536
                scheduling:
                  type: object
                  description: Which machines the pods run on.
                  default: {}
                  properties:
                    zoneSpread:
                      type: string
                      description: Whether pods are spread over zones. Preferred does so if possible; with Required, a pod waits until it is possible.
                      enum: [Preferred, Required, Disabled]
                      default: Preferred
                    zoneLabel:
                      type: string
                      description: Label of the machines that names their zone. Replicas and chunk copies are spread over these zones, too.
                      default: topology.kubernetes.io/zone
                      minLength: 1
                      maxLength: 317
                      pattern: ^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                    hostSpread:
                      type: string
                      description: Whether each pod needs a machine of its own. Preferred means if possible; with Required, a pod waits until it is possible.
                      enum: [Preferred, Required, Disabled]
                      default: Preferred
                    nodeSelector:
                      type: object
                      description: Labels that the machines must have.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the label.
                        maxLength: 63
                    tolerations:
                      type: array
                      description: Taints of machines that the pods tolerate.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        description: A toleration, as in a pod.
                        properties:
                          key:
                            type: string
                            description: Key of the taint. Without it, and with the operator Exists, all keys match.
                            maxLength: 317
                          operator:
                            type: string
                            description: Whether the value must be equal or only exist.
                            enum: [Exists, Equal]
                          value:
                            type: string
                            description: Value of the taint.
                            maxLength: 63
                          effect:
                            type: string
                            description: Effect of the taint. Without it, all effects match.
                            enum: [NoSchedule, PreferNoSchedule, NoExecute]
                          tolerationSeconds:
                            type: integer
                            format: int64
                            description: How long a pod stays on a machine with a NoExecute taint. Without it, the pod stays for ever.
                    affinity:
                      type: object
                      description: Affinity of the pods, as in a pod, in addition to the rules above.
                      x-kubernetes-preserve-unknown-fields: true
                    priorityClassName:
                      type: string
                      description: Priority class of the pods.
                      minLength: 1
                      maxLength: 253
                podTemplate:
                  type: object
                  description: Additional settings of the pods. They are merged into the template that the operator makes. Lists of containers and volumes are merged by name, and the container of the node is called `node`.
                  properties:
                    metadata:
                      type: object
                      description: Labels and annotations of the pods.
                      properties:
                        labels:
                          type: object
                          description: Labels, in addition to those of the operator.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            description: Value of the label.
                            maxLength: 63
                        annotations:
                          type: object
                          description: Annotations, in addition to those of the operator.
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            description: Value of the annotation.
                            maxLength: 65536
                    spec:
                      type: object
                      description: Any field of a pod specification, except those that have their own field in this resource.
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-validations:
                        - rule: '!has(self.hostname) && !has(self.subdomain) && !has(self.restartPolicy) && !has(self.serviceAccountName) && !has(self.terminationGracePeriodSeconds)'
                          message: hostname, subdomain, restartPolicy, serviceAccountName and terminationGracePeriodSeconds are the operator's
                        - rule: '!has(self.nodeSelector) && !has(self.tolerations) && !has(self.affinity) && !has(self.priorityClassName) && !has(self.imagePullSecrets)'
                          message: nodeSelector, tolerations, affinity and priorityClassName belong into spec.scheduling, imagePullSecrets into spec
                      properties:
                        hostname:
                          type: string
                          description: Not allowed, because nodes find each other by the names of their pods.
                          maxLength: 63
                        subdomain:
                          type: string
                          description: Not allowed, because nodes find each other by the names of their pods.
                          maxLength: 63
                        restartPolicy:
                          type: string
                          description: Not allowed, because nodes are always restarted.
                          maxLength: 32
                        serviceAccountName:
                          type: string
                          description: Not allowed, because the operator creates an account without rights.
                          maxLength: 253
                        terminationGracePeriodSeconds:
                          type: integer
                          format: int64
                          description: Not allowed, because it is derived from `spec.shutdown`.
                        nodeSelector:
                          type: object
                          description: Not allowed here; use `spec.scheduling`.
                          x-kubernetes-preserve-unknown-fields: true
                        tolerations:
                          type: array
                          description: Not allowed here; use `spec.scheduling`.
                          maxItems: 32
                          items:
                            type: object
                            description: A toleration.
                            x-kubernetes-preserve-unknown-fields: true
                        affinity:
                          type: object
                          description: Not allowed here; use `spec.scheduling`.
                          x-kubernetes-preserve-unknown-fields: true
                        priorityClassName:
                          type: string
                          description: Not allowed here; use `spec.scheduling`.
                          maxLength: 253
                        imagePullSecrets:
                          type: array
                          description: Not allowed here; use `spec.imagePullSecrets`.
                          maxItems: 16
                          items:
                            type: object
                            description: A reference to a Secret.
                            x-kubernetes-preserve-unknown-fields: true
                        dnsConfig:
                          type: object
                          nullable: true
                          description: DNS of the pods, as in a pod.
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            options:
                              type: array
                              nullable: true
                              description: Options of the resolver.
                              maxItems: 64
                              x-kubernetes-list-type: atomic
                              items:
                                type: object
                                description: An option, such as `ndots`.
                                x-kubernetes-preserve-unknown-fields: true
                                properties:
                                  value:
                                    type: string
                                    nullable: true
                                    description: Value of the option. Numbers need quotes.
                                    maxLength: 253
                        containers:
                          type: array
                          description: Changes of the container `node`, and additional containers.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys: [name]
                          items:
                            type: object
                            description: A container, or the changes of `node`.
                            required: [name]
                            x-kubernetes-preserve-unknown-fields: true
                            properties: &containerProperties
                              name:
                                type: string
                                description: Name of the container.
                                minLength: 1
                                maxLength: 63
                              command:
                                type: array
                                nullable: true
                                description: The program, instead of that of the image.
                                maxItems: 1024
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  description: A word of the command line. Numbers need quotes.
                                  maxLength: 131072
                              args:
                                type: array
                                nullable: true
                                description: Arguments of the program.
                                maxItems: 1024
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  description: An argument. Numbers need quotes.
                                  maxLength: 131072
                              env:
                                type: array
                                nullable: true
                                description: Environment variables.
                                maxItems: 1024
                                x-kubernetes-list-type: atomic
                                items:
                                  type: object
                                  description: An environment variable.
                                  x-kubernetes-preserve-unknown-fields: true
                                  properties:
                                    value:
                                      type: string
                                      nullable: true
                                      description: Value of the variable. Numbers and `true` need quotes.
                                      maxLength: 131072
                        initContainers:
                          type: array
                          description: Containers that run before the node starts.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys: [name]
                          items:
                            type: object
                            description: A container.
                            required: [name]
                            x-kubernetes-preserve-unknown-fields: true
                            properties: *containerProperties
                        volumes:
                          type: array
                          description: Volumes for these containers.
                          maxItems: 32
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys: [name]
                          items:
                            type: object
                            description: A volume.
                            required: [name]
                            x-kubernetes-preserve-unknown-fields: true
                            properties:
                              name:
                                type: string
                                description: Name of the volume. `data` is the volume of the node.
                                minLength: 1
                                maxLength: 63
                services:
                  type: object
                  description: How clients reach the cluster.
                  default: {}
                  properties:
                    redirect:
                      type: object
                      description: The Service `NAME-redirect`, port 80, for clients that follow links.
                      default: { type: ClusterIP }
                      x-kubernetes-validations: &serviceRules
                        - rule: self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges))
                          message: loadBalancerClass and loadBalancerSourceRanges need type LoadBalancer
                        - rule: self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)
                          message: externalTrafficPolicy needs type NodePort or LoadBalancer
                        - rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass) || self.loadBalancerClass == oldSelf.loadBalancerClass))
                          fieldPath: .loadBalancerClass
                          message: cannot be changed while the type is LoadBalancer
                      properties: &serviceProperties
                        type:
                          type: string
                          description: Type of the Service, as in a Service.
                          enum: [ClusterIP, NodePort, LoadBalancer]
                          default: ClusterIP
                        labels:
                          type: object
                          description: Labels of the Service, in addition to those of the operator.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            description: Value of the label.
                            maxLength: 63
                        annotations:
                          type: object
                          description: Annotations of the Service, for load balancers and DNS.
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            description: Value of the annotation.
                            maxLength: 65536
                        loadBalancerClass:
                          type: string
                          description: Class of the load balancer.
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges:
                          type: array
                          description: Networks whose traffic the load balancer accepts.
                          maxItems: 64
                          x-kubernetes-list-type: set
                          items:
                            type: string
                            description: A network, such as 10.0.0.0/8.
                            maxLength: 43
                            pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                        externalTrafficPolicy:
                          type: string
                          description: Whether traffic from outside may be forwarded to another machine. Local preserves the addresses of clients.
                          enum: [Cluster, Local]
                        ipFamilyPolicy:
                          type: string
                          description: Whether the Service has an IPv4 and an IPv6 address, as in a Service. Without it, Kubernetes gives it one of the first family of the cluster.
                          enum: [SingleStack, PreferDualStack, RequireDualStack]
                    api:
                      type: object
                      description: The Service `NAME-api` for programs, with port 80 for HTTP, 8082 for gRPC and 8084 for watches and streams; over TLS, 443, 8086 and 8087.
                      default: { type: ClusterIP }
                      x-kubernetes-validations: *serviceRules
                      properties: *serviceProperties
                    publishLivePort:
                      type: boolean
                      description: Whether the Service `NAME-api` has the plain-text port 8084 for watches and streams. If unset, the port is published, but never added to an existing NodePort or LoadBalancer Service.
                networkPolicy:
                  type: object
                  description: The NetworkPolicy of the pods. It lets only nodes connect to the ports that nodes use among themselves.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Whether the operator creates a NetworkPolicy.
                      default: true
                tls:
                  type: object
                  description: Mutual TLS between nodes. Certificates are renewed without restarts.
                  default: { mode: Managed, duration: 2160h, renewBefore: 720h }
                  x-kubernetes-validations:
                    - rule: (self.mode == 'CertManager') == has(self.certManager)
                      fieldPath: .certManager
                      message: must be given with mode CertManager, and with no other
                    - rule: (self.mode == 'Secret') == has(self.secretRef)
                      fieldPath: .secretRef
                      message: must be given with mode Secret, and with no other
                    - rule: (self.mode == 'Disabled') == (oldSelf.mode == 'Disabled')
                      fieldPath: .mode
                      message: cannot go to or from Disabled, because nodes with and without TLS do not understand each other
                    - rule: duration(self.renewBefore) < duration(self.duration)
                      fieldPath: .renewBefore
                      message: must be below duration
                    - rule: self.mode != 'Disabled' || self.api != 'Required'
                      fieldPath: .api
                      message: cannot be Required with mode Disabled, which has no certificates
                  properties:
                    api:
                      type: string
                      description: 'Whether programs must use TLS for the APIs. Offered: the nodes serve the APIs over TLS at ports 8085 (HTTP) and 8086 (gRPC), and in plain text at ports 8081 and 8082. Required: at the ports for TLS only. Nodes need release 0.2.'
                      enum: [Offered, Required]
                      default: Offered
                    mode:
                      type: string
                      description: 'Who issues the certificates. Managed: the operator, with a CA for this cluster only. CertManager: an issuer of cert-manager. Secret: you do. With Disabled, the traffic between nodes is not encrypted, and every client that can connect is accepted as a node.'
                      enum: [Managed, CertManager, Secret, Disabled]
                      default: Managed
                    certManager:
                      type: object
                      description: Settings of the mode CertManager.
                      required: [issuerRef]
                      properties:
                        issuerRef:
                          type: object
                          description: The issuer. Its CA must sign certificates for the nodes of this cluster only, because every holder of such a certificate is accepted as a node.
                          required: [name]
                          properties:
                            name:
                              type: string
                              description: Name of the issuer.
                              minLength: 1
                              maxLength: 253
                            kind:
                              type: string
                              description: Kind of the issuer.
                              default: Issuer
                              minLength: 1
                              maxLength: 63
                            group:
                              type: string
                              description: API group of the issuer.
                              default: cert-manager.io
                              minLength: 1
                              maxLength: 253
                    secretRef:
                      type: object
                      description: Settings of the mode Secret. The Secret needs the keys `ca.crt`, `tls.crt` and `tls.key`, and the certificate must be valid for `*.NAME-nodes.NAMESPACE.svc`.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                    duration:
                      type: string
                      description: Validity of the certificates that the operator or cert-manager issues.
                      default: 2160h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1h') && duration(self) <= duration('87600h')
                          message: must be between 1h and 87600h
                    renewBefore:
                      type: string
                      description: How long before its expiry a certificate is renewed.
                      default: 720h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('5m')
                          message: must be at least 5m
                apiTokens:
                  type: object
                  description: Access to the APIs.
                  default: {}
                  properties:
                    secretRef:
                      type: object
                      description: Secret with the key `token`, a token of scope admin that the operator uses as well, and optionally the key `tokens` with further tokens, one a line (scope, SHA-256 in hexadecimal digits, name). Changes reach the nodes without a restart. Without it, the operator creates the Secret `NAME-admin-token`.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                monitoring:
                  type: object
                  description: How Prometheus finds the nodes.
                  default: {}
                  properties:
                    podMonitor:
                      type: object
                      description: The PodMonitor of the Prometheus operator.
                      default: {}
                      properties:
                        enabled:
                          type: boolean
                          description: Whether the operator creates a PodMonitor. This requires the Prometheus operator.
                          default: false
                        labels:
                          type: object
                          description: Labels by which Prometheus selects the PodMonitor.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            description: Value of the label.
                            maxLength: 63
                        interval:
                          type: string
                          description: Time between two scrapes.
                          default: 30s
                          maxLength: 20
                          pattern: ^([0-9]+(ms|s|m|h))+$
                paused:
                  type: boolean
                  description: Whether the operator only reports and changes nothing. The cluster still serves and heals itself.
                  default: false
                suspend:
                  type: boolean
                  description: Whether the pods are deleted and the volumes kept. When this is false again, the cluster continues with its data.
                  default: false
                fencedNodes:
                  type: array
                  description: Names of pods whose process is stopped while pod and volume stay, so that they can be examined.
                  default: []
                  maxItems: 64
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    description: Name of a pod.
                    maxLength: 63
                    pattern: ^[a-z][a-z0-9-]*-[0-9]+$
                drainedNodes:
                  type: array
                  description: Names of pods whose nodes hand over their data and leave the cluster, as in a scale-down, while pod and volume stay. When a pod is removed from the list, its node starts again with an empty volume if it had left, and stays a member otherwise.
                  default: []
                  maxItems: 64
                  x-kubernetes-list-type: set
                  items:
                    type: string
                    description: Name of a pod.
                    maxLength: 63
                    pattern: ^[a-z][a-z0-9-]*-[0-9]+$
                deletionPolicy:
                  type: string
                  description: Whether the volumes are deleted with the cluster. Retain keeps them. Objects in the object store are always kept.
                  enum: [Retain, DeleteVolumes]
                  default: Retain
            status:
              type: object
              description: The state of the cluster when the operator last saw it.
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the specification that this status describes.
                conditions:
                  type: array
                  description: 'The state of the cluster. Each condition has a reason. The types are: Ready, Progressing, Degraded, Scaling, Upgrading, UploadsHealthy, RingBalanced, StorageResizing, CertificatesValid, ZonesKnown, PodsSpread, SizeAdvised, Monitored, Paused, Suspended.'
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [type]
                  items:
                    type: object
                    description: One condition of the cluster.
                    required: [type, status, lastTransitionTime, reason, message]
                    properties:
                      type:
                        type: string
                        description: Type of the condition.
                        maxLength: 316
                        pattern: ^[A-Za-z]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                      status:
                        type: string
                        description: Whether the condition is true.
                        enum: ['True', 'False', Unknown]
                      observedGeneration:
                        type: integer
                        format: int64
                        description: The generation of the specification that the condition describes.
                        minimum: 0
                      lastTransitionTime:
                        type: string
                        format: date-time
                        description: When the status last changed.
                      reason:
                        type: string
                        description: The reason, as a name for programs.
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      message:
                        type: string
                        description: The reason, as a sentence for people.
                        maxLength: 32768
                clusterID:
                  type: string
                  description: The id that the cluster got when it formed.
                  maxLength: 64
                image:
                  type: string
                  description: Image of new pods. It comes from the specification or from `defaultImage`.
                  maxLength: 512
                defaultImage:
                  type: string
                  description: Image of new pods when the specification names none. The operator sets its default here when it first sees the cluster.
                  maxLength: 512
                defaultImagePullPolicy:
                  type: string
                  description: When the image is pulled if the specification does not say so. The operator sets what it was installed with here when it first sees the cluster. Without it the name of the image decides.
                  enum: [Always, IfNotPresent, Never]
                version:
                  type: string
                  description: The oldest version that a node runs.
                  maxLength: 128
                replicas:
                  type: integer
                  format: int32
                  description: Number of pods.
                readyReplicas:
                  type: integer
                  format: int32
                  description: Number of pods that are ready.
                volumeSize:
                  type: string
                  description: Size of the largest volume, 0 while there is none. A larger `spec.storage.size` can be taken back down to this, while no volume has grown.
                  maxLength: 20
                  pattern: ^[0-9]+(Ki|Mi|Gi|Ti|k|M|G|T)?$
                selector:
                  type: string
                  description: Label selector of the pods, for autoscalers.
                  maxLength: 512
                nodes:
                  type: array
                  description: The members of the cluster.
                  maxItems: 256
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [id]
                  items:
                    type: object
                    description: A member.
                    required: [id, state]
                    properties:
                      id:
                        type: string
                        description: Id of the node. It is created once and stays on its volume.
                        maxLength: 64
                      pod:
                        type: string
                        description: Name of its pod.
                        maxLength: 63
                      zone:
                        type: string
                        description: Zone that the node reports; empty when unknown.
                        maxLength: 317
                      state:
                        type: string
                        description: ALIVE, SUSPECT, DOWN or OUT as the other nodes see it, DRAINING while its data moves away, FENCED, or UNKNOWN while no node reports the cluster state.
                        maxLength: 32
                      shardsLed:
                        type: integer
                        format: int32
                        description: Number of shards that it leads.
                      chunksHeld:
                        type: integer
                        format: int32
                        description: Number of chunks of which it has a copy.
                      version:
                        type: string
                        description: The version that it runs.
                        maxLength: 128
                shardCount:
                  type: integer
                  format: int32
                  description: Number of shards.
                shards:
                  type: array
                  description: The shards, without the meta group.
                  maxItems: 1024
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [id]
                  items:
                    type: object
                    description: A shard.
                    required: [id]
                    properties:
                      id:
                        type: integer
                        format: int64
                        description: Id of the shard.
                      leader:
                        type: string
                        description: Pod of the node that leads the shard; absent without a leader.
                        maxLength: 63
                      voters:
                        type: integer
                        format: int32
                        description: Number of replicas that vote.
                      learners:
                        type: integer
                        format: int32
                        description: Number of replicas that are still catching up.
                ring:
                  type: object
                  description: The distribution of chunks over the nodes.
                  properties:
                    epoch:
                      type: integer
                      format: int64
                      description: Increased by every change of the members of the ring.
                    balanced:
                      type: boolean
                      description: Whether every chunk is on the nodes that the ring assigns.
                    held:
                      type: string
                      description: The reason why no data moves at the moment; absent when data may move.
                      maxLength: 1024
                chunks:
                  type: object
                  description: The chunks, which are the files of cold rows.
                  properties:
                    total:
                      type: integer
                      format: int32
                      description: Number of chunks of all shards.
                    underReplicated:
                      type: integer
                      format: int32
                      description: Number of chunks with fewer copies on nodes than `spec.chunks.redundancy`.
                upload:
                  type: object
                  description: The last upload that the operator ordered, and the time of the next one.
                  properties:
                    reason:
                      type: string
                      description: The cause of the upload, Schedule or Annotation.
                      maxLength: 64
                    requestedAt:
                      type: string
                      format: date-time
                      description: When the upload was requested.
                    pendingShards:
                      type: integer
                      format: int32
                      description: Number of shards with rows of this upload that are not in the object store yet.
                    completedAt:
                      type: string
                      format: date-time
                      description: When all rows of this upload were in the object store; absent until then.
                    nextScheduleTime:
                      type: string
                      format: date-time
                      description: The next time of the schedule.
                plan:
                  type: object
                  description: The current work of the operator.
                  properties:
                    step:
                      type: string
                      description: The current step; absent when there is nothing to do.
                      maxLength: 1024
                    waitingFor:
                      type: string
                      description: What the step waits for; absent when it waits for nothing.
                      maxLength: 4096
                    reason:
                      type: string
                      description: Why the step is needed.
                      maxLength: 4096
                    since:
                      type: string
                      format: date-time
                      description: When this step became the current one.
                    remaining:
                      type: integer
                      format: int32
                      description: The steps that follow, as far as they are known.
                operatorEpoch:
                  type: integer
                  format: int64
                  description: Epoch of the operator that the cluster obeys. Orders with earlier epochs are refused.
                caBundle:
                  type: string
                  description: The CAs, in PEM, that sign the certificate which the nodes show at their ports for TLS. Programs that use the APIs need them.
                  maxLength: 1048576
                level:
                  type: object
                  description: The feature level of the cluster. Absent while the leader of the meta group runs release 0.1.
                  properties:
                    current:
                      type: integer
                      format: int32
                      description: The level at which the nodes work together.
                    possible:
                      type: integer
                      format: int32
                      description: The highest level that all nodes support.
                    message:
                      type: string
                      description: What the next level waits for; absent when there is none.
                      maxLength: 4096
