# SPDX-License-Identifier: Apache-2.0
# This file is the source of truth. Types, validation and docs/reference/shortlinkcluster.md are generated from it by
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
          description: Whether the cluster is serving requests.
        - name: Pods
          type: string
          jsonPath: .status.readyPods
          description: Number of ready and desired pods.
        - name: Status
          type: string
          jsonPath: .status.summary
          description: The state of the cluster in a few words.
        - name: Shards
          type: integer
          jsonPath: .status.shardCount
          description: Number of shards (key ranges).
        - name: Chunks
          type: integer
          jsonPath: .status.chunks.total
          description: Number of chunks (immutable data files in the object store).
        - name: Version
          type: string
          jsonPath: .status.version
          description: Oldest version running on any node.
        - name: Waiting For
          type: string
          priority: 1
          jsonPath: .status.plan.waitingFor
          description: What the operator's current step is waiting for.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
      schema:
        openAPIV3Schema:
          type: object
          description: >-
            A highly available URL shortener cluster that stores links, serves redirects and moves cold data to an
            object store.
          required: [spec]
          x-kubernetes-validations:
            - rule: size(self.metadata.name) <= 40
              message: metadata.name must be at most 40 characters, because it is the prefix of pod and Service names
            - rule: self.metadata.name.matches('^[a-z]([a-z0-9-]*[a-z0-9])?$')
              message: metadata.name must contain only a-z, 0-9 and -, start with a letter and end with a letter or digit
            - rule: quantity(self.spec.storage.size).compareTo(quantity(oldSelf.spec.storage.size)) >= 0 || (has(self.status) && has(self.status.volumeSize) && quantity(self.spec.storage.size).compareTo(quantity(self.status.volumeSize)) >= 0)
              fieldPath: .spec.storage.size
              message: must be at least status.volumeSize, because volumes cannot shrink
            - rule: >-
                !has(oldSelf.spec.objectStore)
                || (has(self.spec.objectStore) && self.spec.objectStore.url == oldSelf.spec.objectStore.url)
                || (has(self.status) && has(self.status.objectStore) && (
                (!self.status.objectStore.used && self.status.objectStore.url != '')
                || (has(self.spec.objectStore) && self.spec.objectStore.url == self.status.objectStore.url)))
              fieldPath: .spec.objectStore
              message: cannot be removed or get another url unless status.objectStore shows that it is unused, because the cluster may have stored data there
            - rule: has(self.spec.region) || !has(oldSelf.spec.region) || !has(self.status) || !has(self.status.level) || !has(self.status.level.current) || self.status.level.current < 4
              fieldPath: .spec.region
              message: cannot be removed, because the cluster has recorded the name
            - rule: "!has(self.status) || !has(self.status.clusterID) || (has(self.spec.bootstrap) == has(oldSelf.spec.bootstrap) && (!has(self.spec.bootstrap) || self.spec.bootstrap == oldSelf.spec.bootstrap || (has(self.spec.bootstrap.fromObjectStore) && [self.spec.bootstrap.fromObjectStore].all(f, !has(f.url) && !has(f.at) && !has(f.backup) && !has(f.copy) && !has(f.takeOver) && !has(f.exact) && !has(f.clusterID) && f.mode == 'Copy' && !f.skipDamaged && !f.again && !has(f.discard)))))"
              fieldPath: .spec.bootstrap
              message: cannot change once the cluster has formed, except that fromObjectStore can be reset to {}; for another value, delete the cluster and recreate it
            - rule: self.spec.fencedNodes.all(pod, pod.substring(0, pod.lastIndexOf('-')) == self.metadata.name)
              fieldPath: .spec.fencedNodes
              message: must name pods of this cluster, such as NAME-0
            - rule: self.spec.drainedNodes.all(pod, pod.substring(0, pod.lastIndexOf('-')) == self.metadata.name)
              fieldPath: .spec.drainedNodes
              message: must name the pods of this cluster to drain, such as NAME-0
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
                - rule: '!has(self.bootstrap) || !has(self.bootstrap.fromObjectStore) || has(self.objectStore)'
                  message: bootstrap.fromObjectStore requires objectStore, where the new cluster stores its data
                - rule: "!has(self.bootstrap) || !has(self.bootstrap.fromObjectStore) || self.bootstrap.fromObjectStore.mode != 'Adopt' || !has(self.bootstrap.fromObjectStore.url) || !has(self.objectStore) || self.bootstrap.fromObjectStore.url == self.objectStore.url"
                  fieldPath: .bootstrap.fromObjectStore.url
                  message: must equal objectStore.url when mode is Adopt, which uses the chunks in place
                - rule: '!has(self.backup) || has(self.objectStore)'
                  message: backup requires objectStore, from which backups are copied
                - rule: '!has(self.backup) || !has(self.backup.url) || !has(self.objectStore) || has(self.backup.endpoint) || self.backup.url != self.objectStore.url'
                  fieldPath: .backup.url
                  message: must differ from objectStore.url; use a second bucket
                - rule: '!has(self.backup) || !has(self.backup.window) || !has(self.chunks.eraseWithin) || duration(self.chunks.eraseWithin) >= duration(self.chunks.sealAfter) + duration(self.chunks.sealAfter) + duration(self.chunks.gcMinAge) + duration(self.chunks.gcMinAge) + duration(self.backup.window) + duration(self.backup.window)'
                  fieldPath: .backup.window
                  message: is too long; chunks.eraseWithin must be at least twice the sum of chunks.sealAfter, chunks.gcMinAge and backup.window
                - rule: '!has(self.bootstrap) || !has(self.bootstrap.fromObjectStore) || !has(self.bootstrap.fromObjectStore.copy) || !self.bootstrap.fromObjectStore.copy || has(self.bootstrap.fromObjectStore.backup) || !has(self.objectStore) || (has(self.bootstrap.fromObjectStore.url) && self.bootstrap.fromObjectStore.url != self.objectStore.url)'
                  fieldPath: .bootstrap.fromObjectStore.copy
                  message: requires a url that differs from objectStore.url, because a copy writes nothing to its source
                - rule: '!has(self.oidc) || (has(self.api) && has(self.api.publicUrl))'
                  fieldPath: .api.publicUrl
                  message: is required by oidc, because the provider redirects browsers there
                - rule: "!has(self.region) || self.tls.mode != 'Managed'"
                  fieldPath: .tls.mode
                  message: must be Secret or CertManager if region is set, because all regions must share one CA
                - rule: (has(self.region) && has(self.region.join)) == (has(oldSelf.region) && has(oldSelf.region.join))
                  fieldPath: .region.join
                  message: cannot be added or removed, because a region belongs to one cluster; to remove the region, set region.leave
                - rule: '!has(self.regions) || (has(self.region) && self.regions.homes[0] == self.region.name)'
                  fieldPath: .regions.homes
                  message: must begin with region.name, the first region
                - rule: "!has(self.region) || !has(self.region.join) || (!has(self.regions) && !has(self.bootstrap) && !has(self.caches) && self.level == 'Auto')"
                  fieldPath: .region.join
                  message: cannot be combined with regions, bootstrap, caches or level; set those in the first region
                - rule: '!has(self.region) || !has(self.region.join) || !has(self.domains)'
                  fieldPath: .domains
                  message: cannot be combined with region.join; set it in the first region
              properties:
                replicas:
                  type: integer
                  format: int32
                  description: >-
                    Number of nodes. Use an odd number, because an even number tolerates no more failures than the odd
                    number below it. Nodes are drained before a scale-down removes them. Defaults to
                    `status.defaultReplicas`, so omitting it removes no node.
                  minimum: 1
                  maximum: 64
                image:
                  type: string
                  description: >-
                    Container image of the nodes. Defaults to `status.defaultImage`, which the operator records when it
                    first reconciles the cluster. Upgrading the operator does not change it.
                  minLength: 1
                  maxLength: 512
                  pattern: ^[A-Za-z0-9][A-Za-z0-9._:/@-]*$
                imagePullPolicy:
                  type: string
                  description: >-
                    Image pull policy. Defaults to `status.defaultImagePullPolicy`. If both are unset, the policy is
                    Never for the unpublished image `shortlink/node` and IfNotPresent for other images.
                  enum: [Always, IfNotPresent, Never]
                imagePullSecrets:
                  type: array
                  description: Secrets in this namespace that hold image registry credentials.
                  maxItems: 16
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    description: A reference to a Secret in this namespace.
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: Name of the Secret.
                        minLength: 1
                        maxLength: 253
                storage:
                  type: object
                  description: Persistent storage for each node. The PersistentVolumeClaim is named `data-POD`.
                  required: [size]
                  properties:
                    size:
                      type: string
                      description: >-
                        Size of each volume. Volumes are expanded online if the storage class allows it. They cannot
                        shrink, so the value must be at least `status.volumeSize`.
                      maxLength: 20
                      pattern: ^[0-9]+(\.[0-9]+)?(Ki|Mi|Gi|Ti|k|M|G|T)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('256Mi')) >= 0 && quantity(self).compareTo(quantity('64Ti')) <= 0
                          message: must be between 256Mi and 64Ti
                    storageClassName:
                      type: string
                      description: >-
                        Storage class of the volumes. If unset, existing volumes keep their class, and a new cluster gets
                        the default StorageClass. After a change to another name, the operator replaces the volumes one
                        at a time, unless a shard has only one replica.
                      minLength: 1
                      maxLength: 253
                    labels:
                      type: object
                      description: Additional labels of the volume claims.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the label.
                        maxLength: 63
                        pattern: ^([A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?)?$
                    annotations:
                      type: object
                      description: Additional annotations of the volume claims.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the annotation.
                        maxLength: 4096
                inheritedMetadata:
                  type: object
                  description: >-
                    Labels and annotations of all generated objects, including pods, volume claims and Secrets. More
                    specific fields and the operator's own keys take precedence. A change restarts no pod.
                  properties:
                    labels:
                      type: object
                      description: Additional labels of the objects.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the label.
                        maxLength: 63
                        pattern: ^([A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?)?$
                    annotations:
                      type: object
                      description: Additional annotations of the objects.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        description: Value of the annotation.
                        maxLength: 4096
                objectStore:
                  type: object
                  description: >-
                    Object store for cold data. If unset, all data stays on the volumes. It can be added later. Once a
                    node has used it, it cannot be removed, and its URL cannot change.
                  required: [url]
                  properties:
                    url:
                      type: string
                      description: >-
                        Bucket and prefix, as `s3://BUCKET/PREFIX`,
                        `gs://BUCKET/PREFIX` or `azure://ACCOUNT/CONTAINER/PREFIX`. The prefix must be unique to this cluster.
                      maxLength: 264
                      pattern: ^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$|^(gs://[a-z0-9][a-z0-9._-]{1,220}|azure://[a-z0-9]{3,24}/[a-z0-9][a-z0-9-]{1,61})[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$
                    endpoint:
                      type: string
                      description: Address of an S3-compatible server or a private endpoint, as `https://HOST:PORT`.
                      maxLength: 300
                      pattern: ^https?://([A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?/?$
                    region:
                      type: string
                      description: Region of an S3 bucket. Defaults to us-east-1 if `endpoint` is set.
                      maxLength: 63
                      pattern: ^[a-z0-9-]+$
                    pathStyle:
                      type: string
                      description: >-
                        Whether to use path-style instead of virtual-hosted-style URLs. Auto uses path-style URLs if
                        `endpoint` is set.
                      enum: [Auto, Always, Never]
                      default: Auto
                    credentialsSecretRef:
                      type: object
                      description: >-
                        Secret with the keys `AWS_ACCESS_KEY_ID`, `AWS_SECRET_ACCESS_KEY` and, optionally,
                        `AWS_SESSION_TOKEN` for S3; `GOOGLE_CREDENTIALS` for Google Cloud; or `AZURE_STORAGE_KEY` or
                        `AZURE_STORAGE_SAS_TOKEN` for Azure. Nodes reload it without a restart. If unset, nodes use the identity of
                        their ServiceAccount or machine.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                backup:
                  type: object
                  description: >-
                    Point-in-time restore, and backups to a second bucket. Requires `objectStore`.
                  properties:
                    window:
                      type: string
                      description: >-
                        How far back the cluster can be restored. 0s disables point-in-time restore. Defaults to 168h,
                        or to as much as `chunks.eraseWithin` allows if that is less.
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('8760h')
                          message: must be at most 8760h
                    url:
                      type: string
                      description: >-
                        Bucket and prefix for backups, in the format of `objectStore.url`. An empty string states that the
                        cluster needs no backups. If it is omitted although backups were configured or made, `BackupsCurrent` is false.
                        No setting is inherited from `objectStore` if the two URLs have different schemes.
                      maxLength: 264
                      pattern: ^$|^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$|^(gs://[a-z0-9][a-z0-9._-]{1,220}|azure://[a-z0-9]{3,24}/[a-z0-9][a-z0-9-]{1,61})[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$
                    endpoint:
                      type: string
                      description: Address of the server with the backup bucket. Defaults to `objectStore.endpoint`.
                      maxLength: 300
                      pattern: ^https?://([A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9a-fA-F:]+\])(:[0-9]{1,5})?/?$
                    region:
                      type: string
                      description: Region of the backup bucket. Defaults to `objectStore.region`.
                      maxLength: 63
                      pattern: ^[a-z0-9-]+$
                    pathStyle:
                      type: string
                      description: Whether to use path-style URLs for the backup bucket. Auto follows `objectStore.pathStyle`.
                      enum: [Auto, Always, Never]
                      default: Auto
                    credentialsSecretRef:
                      type: object
                      description: >-
                        Secret with the credentials for the backup bucket. It has the same keys as
                        `objectStore.credentialsSecretRef`, which is the default.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                    allowOtherClusters:
                      type: boolean
                      description: >-
                        If true, an empty cluster forms even if `url` contains another cluster's backups or cannot be
                        read. Restarts and restores never need it.
                      default: false
                    interval:
                      type: string
                      description: >-
                        Interval between scheduled backups. With 0s, backups are made only on request. Defaults to 24h, or
                        to the longest gap in `schedule` if that is more than a day.
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('8760h')
                          message: must be at most 8760h
                    schedule:
                      type: string
                      description: >-
                        The times at which the operator starts a backup, with the syntax of a CronJob. `interval` still
                        limits the time between two backups, also while the operator is down. Ignored in a joining region.
                      maxLength: 100
                      x-kubernetes-validations:
                        - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)| *([0-9*?,/-]+ +){3}([0-9*?,/-]|[A-Za-z]{3})+ +([0-9*?,/-]|[A-Za-z]{3})+ *)$')
                          message: must be five cron fields, such as "0 3 * * MON-FRI", or @hourly, @daily, @weekly, @monthly or @yearly
                    timeZone:
                      type: string
                      description: IANA name of the schedule's time zone. Defaults to UTC.
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*$
                    keep:
                      type: string
                      description: >-
                        How long a backup is kept. The newest one is always kept. Deleted data remains in backups for this long.
                      default: 720h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('87600h')
                          message: must be between 1s and 87600h
                    verifyInterval:
                      type: string
                      description: >-
                        Interval between verifications of the newest backup. With 0s, backups are verified only on request.
                      default: 168h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('8760h')
                          message: must be at most 8760h
                    verifyRows:
                      type: boolean
                      description: Whether scheduled verifications decode every row of every chunk, which takes much longer than comparing checksums.
                      default: false
                bootstrap:
                  type: object
                  description: >-
                    Source of the cluster's initial data. If unset, the cluster starts empty. It can change until
                    the cluster has formed. It is then immutable, except that
                    `fromObjectStore` can be reset to `{}` after a restore, so that the manifest also works for the next one.
                  x-kubernetes-validations:
                    - rule: has(self.fromObjectStore)
                      message: must specify fromObjectStore
                  properties:
                    fromObjectStore:
                      type: object
                      description: >-
                        Restores the data of a source cluster from its object store. If the source cluster is still
                        running, it permanently stops uploading and deleting objects, unless `copy` is true.
                      x-kubernetes-validations:
                        - rule: '!has(self.at) || !has(self.backup)'
                          message: at and backup are mutually exclusive
                        - rule: "self.mode != 'Adopt' || !(has(self.at) || has(self.backup) || (has(self.copy) && self.copy))"
                          message: mode Adopt cannot be combined with at, backup or copy
                        - rule: '!(has(self.takeOver) && self.takeOver && has(self.copy) && self.copy)'
                          message: takeOver and copy are mutually exclusive
                        - rule: '!has(self.backup) || has(self.url)'
                          message: backup requires url, the bucket that holds the backup
                      properties:
                        url:
                          type: string
                          description: >-
                            The source cluster's `objectStore.url`. Defaults to this cluster's URL. The endpoint, region
                            and credentials are taken from `objectStore`. With `backup`, it is the source cluster's
                            `backup.url` instead, and they are taken from `spec.backup` where that sets them. A source
                            with another URL scheme than `objectStore.url` uses only the settings of `spec.backup`.
                          maxLength: 264
                          pattern: ^s3://[a-z0-9][a-z0-9.-]{1,61}[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$|^(gs://[a-z0-9][a-z0-9._-]{1,220}|azure://[a-z0-9]{3,24}/[a-z0-9][a-z0-9-]{1,61})[a-z0-9](/[A-Za-z0-9_=-][A-Za-z0-9._=-]*)*/?$
                        at:
                          type: string
                          format: date-time
                          description: >-
                            Restores the data as of this time, which must be within the source cluster's `backup.window`.
                            Defaults to the latest state.
                        backup:
                          type: string
                          description: Restores the backup with this name from `url`, or the newest one for `latest`.
                          maxLength: 63
                          pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                        copy:
                          type: boolean
                          description: >-
                            If true, the source cluster is left untouched and can keep running. This cluster then needs
                            an `objectStore.url` of its own.
                        takeOver:
                          type: boolean
                          description: >-
                            If true, the restore proceeds even if the source cluster is still running, and stops that
                            cluster's uploads and backups.
                        exact:
                          type: boolean
                          description: >-
                            If true, the restore does not compare with a newer state, so revoked keys, ended sessions
                            and purged links return, and later codes are free.
                        clusterID:
                          type: string
                          description: >-
                            ID of the source cluster. Required only if `url` holds several clusters, or their backups.
                          minLength: 1
                          maxLength: 64
                          pattern: ^[0-9a-f-]+$
                        mode:
                          type: string
                          description: >-
                            Copy duplicates the chunks for the new cluster. Adopt uses them in place, which is faster.
                            Use Adopt only if the source cluster is permanently lost, because the new cluster deletes
                            chunks that it no longer needs.
                          enum: [Copy, Adopt]
                          default: Copy
                        skipDamaged:
                          type: boolean
                          description: >-
                            If true, missing or corrupt chunks and manifests are skipped, and their links are lost. If
                            false, they prevent the cluster from starting.
                          default: false
                        again:
                          type: boolean
                          description: >-
                            If true, the restore proceeds even if another cluster has already been restored from the
                            source. To replace that cluster, also name it in `discard`.
                          default: false
                        discard:
                          type: array
                          description: >-
                            The clusters that `again` may replace. Their newer data is not restored. A restore that would
                            replace any other cluster fails and names it, so a leftover `again` does no harm.
                          maxItems: 16
                          x-kubernetes-list-type: set
                          items:
                            type: string
                            description: The ID of a cluster.
                            minLength: 1
                            maxLength: 64
                            pattern: ^[0-9a-f-]+$
                shards:
                  type: object
                  description: How data is initially partitioned, and how it is replicated. Immutable; see `balancing`.
                  default: {}
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: is immutable, because shards are created when the cluster forms
                  properties:
                    initial:
                      type: integer
                      format: int32
                      description: Number of shards. The key space is divided into ranges of equal width.
                      default: 1
                      minimum: 1
                      maximum: 1024
                    streams:
                      type: integer
                      format: int32
                      description: >-
                        Number of additional shards dedicated to streams. If 0, streams are stored in the first shard.
                      default: 0
                      minimum: 0
                      maximum: 256
                    replicas:
                      type: integer
                      format: int32
                      description: >-
                        Number of voting replicas per shard, capped at the number of nodes. Replicas are placed on
                        different nodes, and in different zones where possible.
                      default: 3
                      minimum: 1
                      maximum: 7
                region:
                  type: object
                  description: >-
                    The region of these nodes in a multi-region cluster, which has one ShortLinkCluster in each region.
                    Their names must differ.
                  required: [name]
                  x-kubernetes-validations:
                    - rule: '!self.leave || has(self.join)'
                      fieldPath: .leave
                      message: cannot be true in the first region
                    - rule: self.leave || !oldSelf.leave
                      fieldPath: .leave
                      message: cannot be reverted; to join again, delete the ShortLinkCluster and its volume claims, and create it again
                  properties:
                    name:
                      type: string
                      description: Name of the region.
                      maxLength: 32
                      pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: is immutable, because a node cannot change its region
                    join:
                      type: array
                      description: >-
                        Peer addresses of nodes in the first region. Set it in every other region, whose nodes then join
                        that cluster instead of forming one. A change restarts the pods.
                      minItems: 1
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An address such as `links-0.eu.example.com:8083`. The certificate of that region must cover the host.
                        maxLength: 260
                        pattern: ^([A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9a-fA-F:]+\]):[1-9][0-9]{0,4}$
                    peerHost:
                      type: string
                      description: >-
                        Host name at which all nodes, including those of this region, reach port 8083 of a pod, such as
                        `{pod}.us.example.com`. Defaults to `{pod}.NAME-nodes.NAMESPACE.svc`. A change restarts the pods.
                      maxLength: 200
                      pattern: ^[{]pod[}]([.][a-z0-9]([a-z0-9-]*[a-z0-9])?){2,}$
                    peerNames:
                      type: array
                      description: >-
                        DNS names in the certificates of the regions that may join through this one. The regions that are
                        already members need no entry. A change restarts the pods.
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A name such as `*.us.example.com`.
                        maxLength: 253
                        pattern: ^([*]|[a-z0-9]([a-z0-9-]*[a-z0-9])?)([.][a-z0-9]([a-z0-9-]*[a-z0-9])?)+$
                    peerCIDRs:
                      type: array
                      description: Source addresses of the other regions' nodes, which the NetworkPolicy admits to port 8083.
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An IPv4 or IPv6 range, such as `10.20.0.0/16`.
                        maxLength: 43
                        pattern: ^(((25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])/(3[0-2]|[12]?[0-9])|[0-9a-fA-F]*:[0-9a-fA-F:]+/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$
                    leave:
                      type: boolean
                      description: >-
                        Removes all nodes of this region from the cluster, after which this object can be deleted. It
                        waits while the region is a home, and cannot be reverted.
                      default: false
                regions:
                  type: object
                  description: >-
                    Placement of shards across regions. Set it only in the first region. If unset, the operator leaves
                    the placement unchanged.
                  required: [homes]
                  properties:
                    homes:
                      type: array
                      description: >-
                        Regions that host the voters of shards, beginning with the first region. All other regions host
                        only read replicas.
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      x-kubernetes-validations:
                        - rule: self.all(a, self.exists_one(b, a == b))
                          message: must not repeat a region
                      items:
                        type: string
                        description: Name of a region.
                        maxLength: 32
                        pattern: ^[a-z0-9]([a-z0-9-]*[a-z0-9])?$
                    readers:
                      type: integer
                      format: int32
                      description: Read replicas of each shard in each region other than its home.
                      default: 2
                      minimum: 1
                      maximum: 7
                balancing:
                  type: object
                  description: When shards split and merge. Leaders and replicas are always balanced by load.
                  default: {}
                  properties:
                    splits:
                      type: string
                      description: >-
                        With `Auto`, shards split by size and write load, and merge again when they are small and quiet.
                        With `Manual`, only `kubectl shortlink shard` changes them.
                      default: Manual
                      enum: [Manual, Auto]
                    splitSize:
                      type: string
                      description: Size of chunks, or of hot rows without an object store, above which a shard splits.
                      default: 2Gi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                          message: must be between 64Ki and 1Ti
                    splitWrites:
                      type: integer
                      format: int32
                      description: >-
                        Writes per second above which a shard splits automatically, after two windows. Every 4 KiB
                        written count as one more write.
                      default: 3000
                      minimum: 30
                      maximum: 1000000
                    splitKeys:
                      type: boolean
                      description: >-
                        Allows automatic splits between the keys of the key-value API. A batch whose keys
                        are then in different shards is rejected.
                      default: false
                    maxShards:
                      type: integer
                      format: int32
                      description: Automatic splits stop at this number of shards, or at 8 per node if that is fewer.
                      default: 64
                      minimum: 1
                      maximum: 1024
                    window:
                      type: string
                      description: Period over which the load of a shard is averaged.
                      default: 5m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('24h')
                          message: must be between 1s and 24h
                    mergeAfter:
                      type: string
                      description: How long two shards must be small and quiet before they merge automatically.
                      default: 168h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                chunks:
                  type: object
                  description: Upload, replication and caching of cold data. Applies only if `objectStore` is set.
                  default: {}
                  x-kubernetes-validations:
                    - rule: '!has(self.maxHotSize) || quantity(self.maxHotSize).compareTo(quantity(self.sealAfterSize)) >= 0'
                      fieldPath: .maxHotSize
                      message: must be at least sealAfterSize
                    - rule: '!has(self.eraseWithin) || duration(self.eraseWithin) >= duration(self.sealAfter) + duration(self.sealAfter) + duration(self.gcMinAge) + duration(self.gcMinAge)'
                      fieldPath: .eraseWithin
                      message: must be at least twice the sum of sealAfter and gcMinAge
                  properties:
                    sealAfterSize:
                      type: string
                      description: Size at which a shard's new rows are sealed and uploaded to the object store.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Ki')) >= 0 && quantity(self).compareTo(quantity('8Gi')) <= 0
                          message: must be between 4Ki and 8Gi
                    sealAfter:
                      type: string
                      description: >-
                        Maximum age of a shard's new rows before they are sealed and uploaded to the object store.
                      default: 24h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                    uploadSchedule:
                      type: string
                      description: >-
                        Schedule for additional uploads of all hot data, as a five-field cron expression (minute, hour,
                        day of month, month, day of week) or a macro such as @daily, with the syntax of a CronJob. If
                        unset, only size and age trigger uploads.
                      maxLength: 100
                      x-kubernetes-validations:
                        - rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)| *([0-9*?,/-]+ +){3}([0-9*?,/-]|[A-Za-z]{3})+ +([0-9*?,/-]|[A-Za-z]{3})+ *)$')
                          message: must be five cron fields, such as "0 3 * * MON-FRI", or @hourly, @daily, @weekly, @monthly or @yearly
                    uploadTimeZone:
                      type: string
                      description: IANA name of the schedule's time zone.
                      default: Etc/UTC
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_+-]+(/[A-Za-z0-9_+-]+)*$
                    drainUploadTimeout:
                      type: string
                      description: >-
                        Maximum time that a drain waits for shards to upload their rows before it moves replicas.
                        Uploading first reduces the data to move. 0s disables the wait.
                      default: 5m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('24h')
                          message: must be at most 24h
                    maxHotSize:
                      type: string
                      description: >-
                        Limit on a shard's hot data. Writes are rejected when it is exceeded and 16 generations are
                        waiting for upload. Defaults to 24 times `sealAfterSize`.
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Ki')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                          message: must be between 4Ki and 1Ti
                    checkpointInterval:
                      type: string
                      description: >-
                        Interval between checkpoints of a shard. A checkpoint uploads rows that are not yet in a chunk.
                        If all nodes are lost, only writes since the last checkpoint are lost.
                      default: 1m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('24h')
                          message: must be between 100ms and 24h
                    redundancy:
                      type: integer
                      format: int32
                      description: >-
                        Number of nodes that keep a local copy of each chunk, in different zones where possible. Copies
                        speed up reads and keep data available during object store outages.
                      default: 2
                      minimum: 1
                      maximum: 16
                    maxCandidates:
                      type: integer
                      format: int32
                      description: >-
                        Maximum number of chunks that one key lookup may read. Lower values make lookups of missing keys
                        cheaper, but increase write amplification.
                      default: 6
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
                      description: >-
                        Minimum time that an unreferenced object is retained, so that reads and backups in progress can
                        finish.
                      default: 1h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('8760h')
                          message: must be between 1s and 8760h
                    eraseWithin:
                      type: string
                      description: >-
                        Deadline for erasing deleted, trimmed or expired stream messages, purged links and expired audit
                        events from the bucket. Defaults to 30 days, or twice the sum of `sealAfter`, `gcMinAge` and an
                        explicit `backup.window` if that is longer.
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
                      description: >-
                        Maximum rate at which a node copies and verifies chunks, in bytes per second. The limit reserves
                        disk and network capacity for writes.
                      default: 32Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be between 64Ki and 16Gi
                    tailCacheSize:
                      type: string
                      description: >-
                        Size of the memory cache for chunk filters and indexes. While this field has its default value,
                        the node chooses a size that fits its memory limit.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    blockCacheSize:
                      type: string
                      description: >-
                        Size of the memory cache for recently read chunk blocks. While this field has its default value,
                        the node chooses a size that fits its memory limit.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    diskCacheSize:
                      type: string
                      description: Size of the disk cache for chunks that have no local copy. 0 disables the cache.
                      default: 1Gi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be at most 64Gi
                ring:
                  type: object
                  description: Failure detection and rebalancing.
                  default: { suspectAfter: 5s, downAfter: 15s, outAfter: 10m }
                  x-kubernetes-validations:
                    - rule: duration(self.downAfter) > duration(self.suspectAfter)
                      fieldPath: .downAfter
                      message: must be greater than suspectAfter
                    - rule: duration(self.outAfter) > duration(self.downAfter)
                      fieldPath: .outAfter
                      message: must be greater than downAfter
                  properties:
                    suspectAfter:
                      type: string
                      description: >-
                        Time without a heartbeat after which a node is SUSPECT. Its caches then move to other nodes and
                        start empty.
                      default: 5s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('10m')
                          message: must be between 100ms and 10m
                    downAfter:
                      type: string
                      description: >-
                        Time without a heartbeat after which a node is DOWN. Traffic is routed to other nodes, but no
                        data moves.
                      default: 15s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('200ms') && duration(self) <= duration('1h')
                          message: must be between 200ms and 1h
                    outAfter:
                      type: string
                      description: >-
                        Time without a heartbeat after which a node is OUT. Other nodes take over its replicas and
                        chunks.
                      default: 10m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('300ms') && duration(self) <= duration('168h')
                          message: must be between 300ms and 168h
                    brakePercent:
                      type: integer
                      format: int32
                      description: >-
                        Rebalancing pauses, and no node is marked OUT, while more than this percentage of nodes is DOWN.
                        The nodes of one failed machine count as one, so the default allows repair after any single
                        machine fails.
                      default: 34
                      minimum: 0
                      maximum: 100
                links:
                  type: object
                  description: Link validation, code generation and expiry.
                  default: {}
                  properties:
                    publicUrl:
                      type: string
                      description: Base URL of short links as visitors see it, such as `https://go.example.com`. The console uses it for short URLs and QR codes.
                      maxLength: 512
                      pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?$
                    ownHosts:
                      type: array
                      description: >-
                        Host names of this service, as `HOST` or `HOST:PORT`. Links to them are rejected to prevent
                        redirect loops.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A host, optionally with a port.
                        maxLength: 260
                        pattern: ^[A-Za-z0-9]([A-Za-z0-9.-]{0,252})(:[0-9]{1,5})?$
                    historyDays:
                      type: integer
                      format: int32
                      description: Number of days for which earlier versions of a link and deleted links can be restored. 0 disables history.
                      default: 30
                      minimum: 0
                      maximum: 3650
                    keepExpiredDays:
                      type: integer
                      format: int32
                      description: Number of days for which an expired link without expiredUrl keeps its fields, tags and clicks. 0 keeps it indefinitely. Defaults to 0.
                      minimum: 0
                      maximum: 36500
                    rejectOwnPath:
                      type: boolean
                      description: Whether destinations under a `publicUrl` with a path are rejected to prevent redirect loops, instead of causing a warning.
                      default: true
                    fetchTitles:
                      type: boolean
                      description: Whether nodes request each destination that is entered in the console, to suggest its title.
                      default: false
                    titleNetworks:
                      type: array
                      description: Private networks from which titles may be fetched. Everyone who may create links can then read the titles of their pages. By default, only public addresses are allowed.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An IP address or a CIDR range, such as 10.0.0.0/8 or fd00::/8.
                        maxLength: 43
                        pattern: ^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}(/(3[0-2]|[12]?[0-9]))?|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){7}|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,2})?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,3})?|[0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){3,5}::([0-9a-fA-F]{1,4})?)(/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$
                    codeLength:
                      type: integer
                      format: int32
                      description: Length of generated codes.
                      default: 8
                      minimum: 4
                      maximum: 64
                    unambiguousCodes:
                      type: boolean
                      description: Whether generated codes omit the characters 0, o, 1 and l.
                      default: false
                    reuseDeadCodes:
                      type: boolean
                      description: >-
                        Whether the code of a deleted or expired link can be reused. Fixed when the cluster forms.
                      default: false
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: is immutable, because shards are created when the cluster forms
                    schemes:
                      type: array
                      description: Allowed URL schemes for link targets.
                      default: [http, https]
                      minItems: 1
                      maxItems: 16
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A scheme in lower case.
                        maxLength: 32
                        pattern: ^[a-z][a-z0-9+.-]*$
                    allowedDestinations:
                      type: array
                      description: If not empty, new destinations must be on one of these hosts.
                      default: []
                      maxItems: 500
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A host such as `example.com`, or `*.example.com` for its subdomains. Write international names in Punycode.
                        maxLength: 255
                        pattern: ^(\*\.)?[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}$
                    blockedDestinations:
                      type: array
                      description: Hosts that are rejected as new destinations, even if allowedDestinations matches them.
                      default: []
                      maxItems: 500
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A host such as `example.com`, or `*.example.com` for its subdomains. Write international names in Punycode.
                        maxLength: 255
                        pattern: ^(\*\.)?[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}$
                    blocklist:
                      type: object
                      description: A file of hosts, such as a malware feed. They are rejected as new destinations, and existing links to them do not redirect. Nodes reload the file when it changes.
                      required: [volume, file]
                      properties:
                        volume:
                          type: object
                          description: A pod volume source without a name, such as `persistentVolumeClaim` or `configMap`. The volume is named `blocklist` and is mounted read-only.
                          x-kubernetes-preserve-unknown-fields: true
                        file:
                          type: string
                          description: Path of the file in the volume, such as `hosts.txt`.
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*(/[A-Za-z0-9_][A-Za-z0-9._-]*)*$
                    blocklistExemptions:
                      type: array
                      description: Hosts that `blocklist` does not block. Bans and blockedDestinations still apply to them.
                      default: []
                      maxItems: 500
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A host such as `example.com`, or `*.example.com` for its subdomains. Write international names in Punycode.
                        maxLength: 255
                        pattern: ^(\*\.)?[A-Za-z0-9_][A-Za-z0-9_.-]{0,252}$
                    idempotencyWindow:
                      type: string
                      description: How long the response for an idempotency key is retained.
                      default: 10m
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1m') && duration(self) <= duration('168h')
                          message: must be between 1m and 168h
                    expiryInterval:
                      type: string
                      description: >-
                        Interval between sweeps for expired links in each shard. An expired link returns 410
                        immediately; the sweep only reclaims its storage.
                      default: 10s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('24h')
                          message: must be between 100ms and 24h
                linkResources:
                  type: object
                  description: Which ShortLink resources may manage links in this cluster.
                  properties:
                    namespaces:
                      type: array
                      description: Namespaces whose ShortLinks are admitted, in addition to the cluster's own. `*` admits all.
                      maxItems: 1024
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: Name of a namespace, or `*`.
                        maxLength: 63
                        pattern: ^([*]|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$
                keyResources:
                  type: object
                  description: Which ShortLinkAPIKey resources get a key. By default, none does.
                  properties:
                    namespaces:
                      type: array
                      description: The namespaces that may have keys. Removing a namespace or a role revokes the affected keys.
                      maxItems: 1024
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys: [name]
                      items:
                        type: object
                        description: A namespace and its roles.
                        required: [name, roles]
                        properties:
                          name:
                            type: string
                            description: Name of the namespace. The cluster's own namespace must be listed too.
                            maxLength: 63
                            pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                          roles:
                            type: array
                            description: The roles that its keys may have. No role implies another.
                            minItems: 1
                            maxItems: 5
                            x-kubernetes-list-type: set
                            items:
                              type: string
                              description: A role.
                              enum: [viewer, member, contributor, editor, auditor]
                domains:
                  type: array
                  description: >-
                    Domains that the operator creates or adopts, and whose settings it enforces. An adoption that would clear
                    a setting is rejected. Other domains are left alone, and removing an entry leaves its domain in
                    place.
                  maxItems: 1001
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    description: A domain. An omitted setting is cleared, except for `site`.
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: A host name, or `default` for the domain of all other hosts.
                        minLength: 1
                        maxLength: 128
                      primaryHost:
                        type: string
                        description: >-
                          The host that short URLs show, instead of `name` or `spec.links.publicUrl`. Set it to rename the
                          domain. Earlier values keep serving its links.
                        minLength: 1
                        maxLength: 128
                      aliases:
                        type: array
                        description: Further hosts that serve the same links.
                        maxItems: 10
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          description: A host name.
                          maxLength: 128
                      rootUrl:
                        type: string
                        description: The destination of the path `/`.
                        maxLength: 2048
                      notFoundUrl:
                        type: string
                        description: The destination of paths without a link, instead of a 404 page. It can contain `{path}` and `{1}` to `{9}`.
                        maxLength: 2048
                      creators:
                        type: array
                        description: If not empty, only these creator IDs can have new links.
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          description: A creator ID, or a prefix followed by `*`, such as `k8s-key:web/*`.
                          maxLength: 128
                      reservedCodes:
                        type: array
                        description: Codes that only administrators can use, in any letter case and with any path beneath.
                        maxItems: 1000
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          description: A code.
                          maxLength: 255
                      caseInsensitive:
                        type: boolean
                        description: Whether lower-case codes match in any letter case, as they always do on a go-link domain.
                      previewPage:
                        type: boolean
                        description: Whether `/CODE+` shows the destination of an unrestricted link.
                      site:
                        type: object
                        description: >-
                          The domain's visitor pages and app links. If it is omitted, the stored settings are kept, and can be
                          edited in the console. Otherwise it replaces all of them.
                        properties:
                          organization:
                            type: string
                            description: The name on visitor pages. With it, the domain inherits no logo, color or contact from `spec.redirect`.
                            maxLength: 100
                          logo:
                            type: string
                            description: A PNG, JPEG, GIF, WebP or SVG image as a data URL, such as `data:image/png;base64,iVBOR`.
                            maxLength: 65536
                          accentColor:
                            type: string
                            description: The color of buttons and links, such as `"#1d5fd1"`.
                            maxLength: 7
                          contactUrl:
                            type: string
                            description: The target of the contact link, as an email address or an http, https or mailto URL.
                            maxLength: 2000
                          texts:
                            type: string
                            description: 'One line such as `it.continue: Continua` for each text, in any language.'
                            maxLength: 32768
                          appleAppSiteAssociation:
                            type: string
                            description: The JSON text of `/.well-known/apple-app-site-association`.
                            maxLength: 128000
                          assetLinks:
                            type: string
                            description: The JSON text of `/.well-known/assetlinks.json`.
                            maxLength: 128000
                webhooks:
                  type: object
                  description: Delivery of events to webhooks.
                  default: {}
                  properties:
                    allowedNetworks:
                      type: array
                      description: Private networks to which webhooks may be sent, such as the address of a Service. By default, nodes send webhooks only to public addresses.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An IP address or a CIDR range, such as 10.0.0.0/8 or fd00::/8.
                        maxLength: 43
                        pattern: ^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}(/(3[0-2]|[12]?[0-9]))?|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){7}|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,2})?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,3})?|[0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){3,5}::([0-9a-fA-F]{1,4})?)(/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$
                search:
                  type: object
                  description: The index behind link search, tag counts and the link list of the console.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Whether nodes serve searches. The index uses no resources until the first search.
                      default: true
                    nodes:
                      type: array
                      description: Pods that keep an index. Other pods forward searches to them. If empty, every pod keeps its own.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: Name of a pod, such as `links-0`.
                        maxLength: 63
                        pattern: ^[a-z0-9][a-z0-9-]*-[0-9]+$
                    maxLinks:
                      type: integer
                      format: int32
                      description: Maximum number of links in the index, which the volume also limits. Above it, the oldest links are left out. 2000000 counts as unset, because older resources store it as their default.
                      minimum: 1
                      maximum: 100000000
                events:
                  type: object
                  description: The audit log.
                  default: {}
                  properties:
                    keepDays:
                      type: integer
                      format: int32
                      description: Number of days for which events are kept. 0 disables the audit log.
                      default: 90
                      minimum: 0
                      maximum: 3650
                clicks:
                  type: object
                  description: Click analytics.
                  default: {}
                  properties:
                    enabled:
                      type: boolean
                      description: Whether nodes count clicks. If unset, counting is on, except in some upgraded clusters.
                    foldInterval:
                      type: string
                      description: Longest interval between folds, which move committed clicks into the rows of their links. A longer one saves writes, but slows down statistics.
                      default: 1h
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('24h')
                          message: must be between 1s and 24h
                    ignoreNetworks:
                      type: array
                      description: Networks whose visits are redirected but not counted. Behind an ingress controller, also set `spec.redirect.trustedProxies`.
                      default: []
                      maxItems: 1000
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An IP address or a CIDR range, such as 10.0.0.0/8 or fd00::/8.
                        maxLength: 43
                        pattern: ^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}(/(3[0-2]|[12]?[0-9]))?|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){7}|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,2})?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,3})?|[0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){3,5}::([0-9a-fA-F]{1,4})?)(/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$
                    ignoreParameter:
                      type: string
                      description: The name of a query parameter, such as nocount. Visits that have it are redirected but not counted.
                      default: ''
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_.-]*$
                    keepDays:
                      type: integer
                      format: int32
                      description: Number of days for which click counts and breakdowns are kept. 0 keeps them indefinitely.
                      default: 0
                      minimum: 0
                      maximum: 36500
                    maxFlushInterval:
                      type: string
                      description: Longest interval between commits of click counts under heavy traffic, and so the most that a crash loses.
                      default: 20s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('1m')
                          message: must be at most 1m
                    queueSize:
                      type: string
                      description: >-
                        Memory per redirect thread for visits that wait to be counted. Visits that do not fit are
                        redirected but not counted. While this field has its default value, the node chooses a size that
                        fits its memory limit.
                      default: 8Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('1Gi')) <= 0
                          message: must be between 64Ki and 1Gi
                caches:
                  type: array
                  description: >-
                    In-memory caches. If this field is set, the operator deletes caches that it does not list. One pod may
                    have to hold all of them, so add their sizes to its memory.
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  x-kubernetes-validations:
                    - rule: self.all(a, !has(a.database) || self.exists_one(b, has(b.database) && b.database == a.database))
                      message: each database number can be used only once
                  items:
                    type: object
                    description: A cache.
                    required: [name]
                    properties:
                      name:
                        type: string
                        description: Name of the cache.
                        maxLength: 63
                        pattern: ^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$
                      size:
                        type: string
                        description: Memory limit. The least recently used keys are evicted to stay within it.
                        default: 64Mi
                        maxLength: 20
                        pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                        x-kubernetes-validations:
                          - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1Gi')) <= 0
                            message: must be between 1Mi and 1Gi
                      database:
                        type: integer
                        format: int32
                        description: Number by which Redis clients select the cache. They start with database 0.
                        minimum: 0
                        maximum: 255
                redirect:
                  type: object
                  description: Redirect server settings.
                  default: {}
                  properties:
                    trustedProxies:
                      type: array
                      description: Proxies, such as the pods of an ingress controller, whose X-Forwarded-For header identifies the visitor.
                      default: []
                      maxItems: 1000
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: An IP address or a CIDR range, such as 10.0.0.0/8 or fd00::/8.
                        maxLength: 43
                        pattern: ^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])(\.(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])){3}(/(3[0-2]|[12]?[0-9]))?|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){7}|([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,2})?::([0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){0,3})?|[0-9a-fA-F]{1,4}(:[0-9a-fA-F]{1,4}){3,5}::([0-9a-fA-F]{1,4})?)(/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))?)$
                    goLinkDomains:
                      type: array
                      description: Domains on which lower-case codes match in any case, and unknown codes lead to a page that offers to create them. Also set `spec.api.publicUrl`.
                      default: []
                      maxItems: 1000
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: The name of a domain, or `default` for the default domain.
                        maxLength: 128
                        pattern: ^[A-Za-z0-9][A-Za-z0-9.-]*$
                    organization:
                      type: string
                      description: Name shown on the pages that visitors see, such as the password form.
                      maxLength: 100
                      pattern: ^[^\x00-\x1f\x7f-\x9f]*$
                    contactUrl:
                      type: string
                      description: Target of a contact link on the pages that visitors see, such as `mailto:help@example.com`.
                      maxLength: 2000
                      pattern: ^(https?://|mailto:)[!-~]+$
                    logo:
                      type: string
                      description: Logo on the pages that visitors see, as a data URL such as `data:image/png;base64,iVBOR`.
                      maxLength: 65536
                      pattern: ^data:image/(png|jpeg|gif|webp|svg\+xml);base64,[A-Za-z0-9+/= \r\n]+$
                    accentColor:
                      type: string
                      description: Color of buttons and links on the pages that visitors see, such as `"#1d5fd1"`.
                      maxLength: 7
                      pattern: ^#?([0-9A-Fa-f]{3}){1,2}$
                    texts:
                      type: string
                      description: 'Replaces texts of the pages that visitors see, with one line such as `de.continue: Los` for each.'
                      maxLength: 16384
                    statusWithQuery:
                      type: boolean
                      description: Whether `status` and `maxAgeSeconds` also apply to links whose only option is `forwardQuery`, instead of an uncached 302.
                      default: true
                    hideScheduledLinks:
                      type: boolean
                      description: Whether a link before its start time looks like an unknown code, instead of showing "Not available yet".
                      default: false
                    missesPerMinute:
                      type: integer
                      format: int32
                      description: Maximum requests for unknown codes per minute from one /24 or /56 network, on each redirect thread. Above this limit, all requests from that network get 429. Behind a proxy, also set trustedProxies. 0 disables the limit.
                      default: 0
                      minimum: 0
                      maximum: 1000000
                    noindex:
                      type: boolean
                      description: 'Whether redirects have the header `X-Robots-Tag: noindex`.'
                      default: true
                    corsOrigin:
                      type: string
                      description: Origin whose pages may fetch short links, such as `https://app.example.com`, or `*` for all.
                      maxLength: 300
                      pattern: ^(\*|https?://[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?/?)$
                    countryHeader:
                      type: string
                      description: Request header in which a CDN reports the visitor's country, such as `CF-IPCountry`. It is accepted only from `trustedProxies`, and takes precedence over `countryDatabase`.
                      maxLength: 64
                      pattern: ^[A-Za-z0-9_-]+$
                    countryDatabase:
                      type: object
                      description: An MMDB file that maps IP addresses to countries. Nodes reload it when it changes. Without it or `countryHeader`, countries are unknown.
                      required: [volume, file]
                      properties:
                        volume:
                          type: object
                          description: A pod volume source without a name, such as `persistentVolumeClaim` or `image`. The volume is named `countries` and is mounted read-only.
                          x-kubernetes-preserve-unknown-fields: true
                        file:
                          type: string
                          description: Path of the file in the volume, such as `GeoLite2-Country.mmdb`.
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_][A-Za-z0-9._-]*(/[A-Za-z0-9_][A-Za-z0-9._-]*)*$
                    status:
                      type: integer
                      format: int32
                      description: >-
                        HTTP status of a redirect. Clients cache any of them for `maxAgeSeconds`.
                      enum: [301, 302, 303, 307, 308]
                      default: 302
                    serveWithoutQuorum:
                      type: boolean
                      description: If true, pods keep serving stale redirects while none of them has a quorum. A pod without a quorum leaves the Services while another pod has one. Defaults to `status.defaultServeWithoutQuorum`. A change restarts the pods.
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
                      description: Number of redirect threads per node.
                      default: 1
                      minimum: 1
                      maximum: 64
                    cacheSize:
                      type: string
                      description: >-
                        Size of each thread's link cache. A link uses about 140 bytes. 0 disables the cache. While this
                        field has its default value, the node chooses a size that fits its memory limit.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be at most 16Gi
                    leases:
                      type: boolean
                      description: >-
                        Whether nodes serve redirects from memory while they hold a read lease. Disable this if machines
                        can be suspended or live-migrated.
                      default: true
                    maxConnections:
                      type: integer
                      format: int32
                      description: >-
                        Maximum number of open connections per thread. Additional connections are closed immediately.
                      default: 10000
                      minimum: 1
                      maximum: 1000000
                limits:
                  type: object
                  description: Per-node limits and timeouts.
                  default: { maxInflightSize: 16Mi, maxUncommittedSize: 64Mi }
                  x-kubernetes-validations:
                    - rule: quantity(self.maxUncommittedSize).compareTo(quantity(self.maxInflightSize)) >= 0
                      fieldPath: .maxUncommittedSize
                      message: must be at least maxInflightSize
                  properties:
                    requestTimeout:
                      type: string
                      description: Timeout for requests that do not specify a deadline.
                      default: 5s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('10m')
                          message: must be between 100ms and 10m
                    idleTimeout:
                      type: string
                      description: >-
                        Idle timeout for redirect and HTTP API connections. It must be longer than the load balancer's
                        idle timeout.
                      default: 60s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('1s') && duration(self) <= duration('1h')
                          message: must be between 1s and 1h
                    maxMessageSize:
                      type: string
                      description: >-
                        Maximum size of a stream message. The entire message is replicated through the shard's Raft log.
                      default: 256Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('16Gi')) <= 0
                          message: must be between 1Mi and 16Gi
                    maxStreamSize:
                      type: string
                      description: Maximum size of one stream. Appends that would exceed it are rejected.
                      default: 1Ti
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be between 1Mi and 1024Ti
                    streamsMinFreeSize:
                      type: string
                      description: >-
                        Free disk space below which a node's shards reject stream appends, reserving the rest for links
                        and keys. 0 means 10% of the disk, up to 5 GiB.
                      default: '0'
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be at most 1024Ti
                    minFreeSize:
                      type: string
                      description: >-
                        Free disk space that a majority of a shard's nodes must have for the shard to accept link and
                        key writes. 0 means 3% of the disk, up to 1 GiB.
                      default: '0'
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1024Ti')) <= 0
                          message: must be at most 1024Ti
                    clockMaxJump:
                      type: string
                      description: >-
                        Maximum clock skew. A leader steps down if its clock differs from a majority of nodes by more
                        than this.
                      default: 10s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('1h')
                          message: must be between 100ms and 1h
                    maxInflightSize:
                      type: string
                      description: >-
                        Maximum size of unacknowledged log entries sent to a follower. While this field has its default
                        value, the node chooses a size that fits its memory limit.
                      default: 16Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('4Mi')) >= 0 && quantity(self).compareTo(quantity('1Gi')) <= 0
                          message: must be between 4Mi and 1Gi
                    maxUncommittedSize:
                      type: string
                      description: >-
                        Maximum size of a shard's uncommitted log entries. Further writes are rejected as overloaded.
                        While this field has its default value, the node chooses a size that fits its memory limit.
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
                      description: >-
                        Size of the applied log entries retained for slow followers. The log is compacted when it
                        reaches this limit or `logEntries`.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 1Mi and 64Gi
                    snapshotBandwidth:
                      type: string
                      description: Maximum total rate at which a node sends snapshots, in bytes per second.
                      default: 64Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('64Ki')) >= 0 && quantity(self).compareTo(quantity('64Gi')) <= 0
                          message: must be between 64Ki and 64Gi
                    storeCacheSize:
                      type: string
                      description: >-
                        Size of the RocksDB block cache. While this field has its default value, the node chooses a size
                        that fits its memory limit.
                      default: 128Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('1Ti')) <= 0
                          message: must be between 1Mi and 1Ti
                    memtableSize:
                      type: string
                      description: >-
                        Memory budget for the RocksDB memtables of shard state. While this field has its default value,
                        the node chooses a size that fits its memory limit.
                      default: 32Mi
                      maxLength: 20
                      pattern: ^[0-9]+(Ki|Mi|Gi|Ti)?$
                      x-kubernetes-validations:
                        - rule: quantity(self).compareTo(quantity('1Mi')) >= 0 && quantity(self).compareTo(quantity('4Gi')) <= 0
                          message: must be between 1Mi and 4Gi
                shutdown:
                  type: object
                  description: Graceful shutdown settings. They determine the pod's termination grace period.
                  default: {}
                  properties:
                    lameDuck:
                      type: string
                      description: >-
                        How long a stopping node continues to serve while reporting that it is not ready, so that load
                        balancers can remove it.
                      default: 10s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) <= duration('10m')
                          message: must be at most 10m
                    timeout:
                      type: string
                      description: >-
                        Maximum duration of the graceful shutdown that follows `lameDuck`. The process then exits.
                      default: 20s
                      maxLength: 20
                      pattern: ^([0-9]+(ms|s|m|h))+$
                      x-kubernetes-validations:
                        - rule: duration(self) >= duration('100ms') && duration(self) <= duration('1h')
                          message: must be between 100ms and 1h
                level:
                  description: >-
                    Target feature level. Auto raises the cluster to the next level one day after all nodes support it.
                    A number raises the cluster to exactly that level as soon as all nodes support it. The level is
                    never lowered, and the nodes raise it to their minimum even if this field is lower.
                  anyOf: [{ type: integer }, { type: string }]
                  x-kubernetes-int-or-string: true
                  minimum: 1
                  pattern: ^Auto$
                  default: Auto
                logLevel:
                  type: string
                  description: Minimum severity of the messages that nodes log.
                  enum: [trace, debug, info, warn, error, fatal, silent]
                  default: info
                logLevelFormat:
                  type: string
                  description: Whether nodes log the severity as a number, or as a name that log collectors recognize.
                  enum: [number, name]
                  default: number
                logSlowRequestsAfter:
                  type: string
                  description: API requests that take at least this long are logged. With 0s, only server errors are.
                  default: 1s
                  maxLength: 20
                  pattern: ^([0-9]+(ms|s|m|h))+$
                  x-kubernetes-validations:
                    - rule: duration(self) <= duration('10m')
                      message: must be at most 10m
                resources:
                  type: object
                  description: >-
                    Compute resources of the node container. A node needs at least 512Mi of memory, and sizes its
                    caches from the limit. Pods request 250m of CPU and 1Gi of memory, except for a resource that has
                    its own request or limit. A limit that is added later lowers a default request that exceeds it.
                    With `{}`, pods request nothing.
                  default:
                    requests: { cpu: 250m, memory: 1Gi }
                  x-kubernetes-validations:
                    # The API server stores the default requests, so they are present when a user later adds only a limit.
                    - rule: "!has(self.limits) || !has(self.requests) || self.requests.all(name, !(name in self.limits) || (name == 'memory' && string(self.requests[name]) == '1Gi') || (name == 'cpu' && string(self.requests[name]) == '250m') || quantity(string(self.requests[name])).compareTo(quantity(string(self.limits[name]))) <= 0)"
                      fieldPath: .limits
                      message: must be greater than or equal to requests
                  properties:
                    requests:
                      type: object
                      description: Resources reserved for each node.
                      maxProperties: 16
                      additionalProperties:
                        description: An amount, such as 500m or 2Gi.
                        anyOf: [{ type: integer }, { type: string }]
                        x-kubernetes-int-or-string: true
                        maxLength: 20
                        pattern: ^[0-9]+(\.[0-9]+)?(m|Ki|Mi|Gi|Ti|k|M|G|T)?$
                    limits:
                      type: object
                      description: Maximum resources that each node can use.
                      maxProperties: 16
                      additionalProperties:
                        description: An amount, such as 2 or 4Gi.
                        anyOf: [{ type: integer }, { type: string }]
                        x-kubernetes-int-or-string: true
                        maxLength: 20
                        pattern: ^[0-9]+(\.[0-9]+)?(m|Ki|Mi|Gi|Ti|k|M|G|T)?$
                userIDs:
                  type: string
                  description: >-
                    Source of the pods' user and group IDs. Image uses 1000, the owner of the image's files. Namespace
                    lets the platform assign them, as OpenShift does. Changing this field restarts the pods.
                  enum: [Image, Namespace]
                  default: Image
                serviceAccount:
                  type: object
                  description: The pods' ServiceAccount. It needs no Kubernetes API permissions.
                  x-kubernetes-validations:
                    - rule: '!has(self.name) || !has(self.annotations) || size(self.annotations) == 0'
                      fieldPath: .annotations
                      message: cannot be combined with name, because the operator does not modify an existing ServiceAccount
                  properties:
                    name:
                      type: string
                      description: An existing ServiceAccount in the namespace. If unset, the operator creates `NAME-nodes`.
                      maxLength: 253
                      pattern: ^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$
                    annotations:
                      type: object
                      description: >-
                        ServiceAccount annotations, for example to assign a cloud IAM role. Changing them restarts the
                        pods, because providers read them at pod creation.
                      maxProperties: 64
                      additionalProperties:
                        type: string
                        description: Value of the annotation.
                        maxLength: 65536
                scheduling:
                  type: object
                  description: Pod scheduling constraints.
                  default: {}
                  properties:
                    zoneSpread:
                      type: string
                      description: >-
                        How strictly pods are spread across zones. Preferred is best effort. With Required, a pod stays
                        Pending until the constraint can be met.
                      enum: [Preferred, Required, Disabled]
                      default: Preferred
                    zoneLabel:
                      type: string
                      description: >-
                        Kubernetes node label that identifies the zone. Replicas and chunk copies are also spread across
                        these zones.
                      default: topology.kubernetes.io/zone
                      minLength: 1
                      maxLength: 317
                      pattern: ^([a-z0-9.-]+/)?[A-Za-z0-9]([A-Za-z0-9_.-]*[A-Za-z0-9])?$
                    hostSpread:
                      type: string
                      description: >-
                        How strictly pods are spread over machines. Preferred is best effort. With Required, a pod stays
                        Pending if its machine would have two pods more than another eligible machine. With Exclusive,
                        pods never share a machine, and a pod stays Pending until one is free.
                      enum: [Preferred, Required, Exclusive, Disabled]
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
                      description: Tolerations of the pods.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        description: A standard Kubernetes toleration.
                        properties:
                          key:
                            type: string
                            description: Taint key. An empty key with the operator Exists matches all keys.
                            maxLength: 317
                          operator:
                            type: string
                            description: Equal matches the given value. Exists matches any value.
                            enum: [Exists, Equal]
                          value:
                            type: string
                            description: Value of the taint.
                            maxLength: 63
                          effect:
                            type: string
                            description: Taint effect to match. If unset, all effects match.
                            enum: [NoSchedule, PreferNoSchedule, NoExecute]
                          tolerationSeconds:
                            type: integer
                            format: int64
                            description: >-
                              How long the pod tolerates a NoExecute taint before it is evicted. If unset, the taint is
                              tolerated indefinitely.
                    affinity:
                      type: object
                      description: >-
                        Standard Kubernetes affinity rules, applied in addition to `zoneSpread` and `hostSpread`.
                      x-kubernetes-preserve-unknown-fields: true
                    priorityClassName:
                      type: string
                      description: Priority class of the pods.
                      minLength: 1
                      maxLength: 253
                podTemplate:
                  type: object
                  description: >-
                    Overrides that are merged into the operator's pod template. Containers and volumes are merged by
                    name. The main container is named `node`.
                  properties:
                    metadata:
                      type: object
                      description: Labels and annotations of the pods.
                      properties:
                        labels:
                          type: object
                          description: Additional pod labels.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            description: Value of the label.
                            maxLength: 63
                        annotations:
                          type: object
                          description: Additional pod annotations.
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
                          message: hostname, subdomain, restartPolicy, serviceAccountName and terminationGracePeriodSeconds are managed by the operator and cannot be set
                        - rule: '!has(self.nodeSelector) && !has(self.tolerations) && !has(self.affinity) && !has(self.priorityClassName) && !has(self.imagePullSecrets)'
                          message: set nodeSelector, tolerations, affinity and priorityClassName in spec.scheduling, and imagePullSecrets in spec
                      properties:
                        hostname:
                          type: string
                          description: Not allowed, because nodes discover each other by pod name.
                          maxLength: 63
                        subdomain:
                          type: string
                          description: Not allowed, because nodes discover each other by pod name.
                          maxLength: 63
                        restartPolicy:
                          type: string
                          description: Not allowed, because nodes are always restarted.
                          maxLength: 32
                        serviceAccountName:
                          type: string
                          description: Not allowed, because the operator creates an unprivileged ServiceAccount.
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
                          description: DNS configuration of the pods.
                          x-kubernetes-preserve-unknown-fields: true
                          properties:
                            options:
                              type: array
                              nullable: true
                              description: DNS resolver options.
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
                                    description: Value of the option. Numbers must be quoted.
                                    maxLength: 253
                        containers:
                          type: array
                          description: Overrides for the `node` container, and additional containers.
                          maxItems: 16
                          x-kubernetes-list-type: map
                          x-kubernetes-list-map-keys: [name]
                          items:
                            type: object
                            description: An additional container, or overrides for `node`.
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
                                description: Command that replaces the image's entrypoint.
                                maxItems: 1024
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  description: One element of the command. Numbers must be quoted.
                                  maxLength: 131072
                              args:
                                type: array
                                nullable: true
                                description: Arguments to the command.
                                maxItems: 1024
                                x-kubernetes-list-type: atomic
                                items:
                                  type: string
                                  description: An argument. Numbers must be quoted.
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
                                      description: Value of the variable. Numbers and booleans must be quoted.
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
                          description: Additional pod volumes.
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
                                description: Name of the volume. The node's persistent volume is named `data`.
                                minLength: 1
                                maxLength: 63
                services:
                  type: object
                  description: Services that expose the cluster to clients.
                  default: {}
                  properties:
                    redirect:
                      type: object
                      description: The Service `NAME-redirect`, which serves redirects on port 80.
                      default: { type: ClusterIP }
                      x-kubernetes-validations: &serviceRules
                        - rule: self.type == 'LoadBalancer' || (!has(self.loadBalancerClass) && !has(self.loadBalancerSourceRanges))
                          message: loadBalancerClass and loadBalancerSourceRanges require type LoadBalancer
                        - rule: self.type != 'ClusterIP' || !has(self.externalTrafficPolicy)
                          message: externalTrafficPolicy requires type NodePort or LoadBalancer
                        - rule: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || (has(self.loadBalancerClass) == has(oldSelf.loadBalancerClass) && (!has(self.loadBalancerClass) || self.loadBalancerClass == oldSelf.loadBalancerClass))
                          fieldPath: .loadBalancerClass
                          message: cannot be changed while the type is LoadBalancer
                      properties:
                        type: &serviceType
                          type: string
                          description: Type of the Service.
                          enum: [ClusterIP, NodePort, LoadBalancer]
                          default: ClusterIP
                        labels: &serviceLabels
                          type: object
                          description: Additional Service labels.
                          maxProperties: 32
                          additionalProperties:
                            type: string
                            description: Value of the label.
                            maxLength: 63
                        annotations: &serviceAnnotations
                          type: object
                          description: Annotations of the Service, for load balancers and DNS.
                          maxProperties: 64
                          additionalProperties:
                            type: string
                            description: Value of the annotation.
                            maxLength: 65536
                        loadBalancerClass: &serviceLoadBalancerClass
                          type: string
                          description: Class of the load balancer.
                          minLength: 1
                          maxLength: 317
                        loadBalancerSourceRanges: &serviceLoadBalancerSourceRanges
                          type: array
                          description: Client CIDR ranges that the load balancer accepts.
                          maxItems: 64
                          x-kubernetes-list-type: set
                          items:
                            type: string
                            description: A CIDR range, such as 10.0.0.0/8.
                            maxLength: 43
                            pattern: ^[0-9a-fA-F.:]+/[0-9]{1,3}$
                        externalTrafficPolicy: &serviceExternalTrafficPolicy
                          type: string
                          description: >-
                            Whether external traffic can be forwarded to another machine. Local preserves client IP
                            addresses.
                          enum: [Cluster, Local]
                        ipFamilyPolicy: &serviceIpFamilyPolicy
                          type: string
                          description: >-
                            Whether the Service is single-stack or dual-stack. Defaults to single-stack with the
                            Kubernetes cluster's primary IP family.
                          enum: [SingleStack, PreferDualStack, RequireDualStack]
                        tlsOffload:
                          type: boolean
                          description: >-
                            Whether the Service also has port 443, for a load balancer that terminates TLS. The pods
                            receive plain HTTP on both ports.
                    api:
                      type: object
                      description: >-
                        The Service `NAME-api`, with port 80 for HTTP, 8082 for gRPC and 8084 for watches, streams and
                        rooms. The corresponding TLS ports are 443, 8086 and 8087.
                      default: { type: ClusterIP }
                      x-kubernetes-validations: *serviceRules
                      properties:
                        type: *serviceType
                        labels: *serviceLabels
                        annotations: *serviceAnnotations
                        loadBalancerClass: *serviceLoadBalancerClass
                        loadBalancerSourceRanges: *serviceLoadBalancerSourceRanges
                        externalTrafficPolicy: *serviceExternalTrafficPolicy
                        ipFamilyPolicy: *serviceIpFamilyPolicy
                        resp:
                          type: boolean
                          description: >-
                            Whether nodes serve Redis clients, on port 6379 and with TLS on port 6380. Changing it restarts
                            the pods.
                    publishPlainText:
                      type: boolean
                      description: Whether the Service `NAME-api` has plain-text ports besides its TLS ports. If unset, a ClusterIP Service has them, a new NodePort or LoadBalancer Service does not, and an existing one keeps its ports. It has no effect if `tls.mode` is Disabled.
                    publishLivePort:
                      type: boolean
                      description: Whether the Service `NAME-api` has the plain-text port 8084 for watches, streams and rooms. If unset, the port is published with the other plain-text ports, but never added to an existing NodePort or LoadBalancer Service.
                disruptionBudget:
                  type: object
                  description: PodDisruptionBudget that limits evictions, such as those of `kubectl drain`.
                  default: {}
                  properties:
                    mode:
                      type: string
                      description: >-
                        `Adaptive` allows one eviction at a time, and none while a shard could not tolerate it. `Fixed`
                        always sets `maxUnavailable: 1`, which considers only the pods' readiness. `Disabled` creates no budget.
                      enum: [Adaptive, Fixed, Disabled]
                      default: Adaptive
                networkPolicy:
                  type: object
                  description: NetworkPolicy that restricts the peer ports to this cluster's nodes.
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
                      message: must be set if and only if mode is CertManager
                    - rule: (self.mode == 'Secret') == has(self.secretRef)
                      fieldPath: .secretRef
                      message: must be set if and only if mode is Secret
                    - rule: (self.mode == 'Disabled') == (oldSelf.mode == 'Disabled')
                      fieldPath: .mode
                      message: cannot be changed to or from Disabled, because TLS and plaintext nodes cannot communicate
                    - rule: duration(self.renewBefore) < duration(self.duration)
                      fieldPath: .renewBefore
                      message: must be less than duration
                    - rule: self.mode != 'Disabled' || self.api != 'Required'
                      fieldPath: .api
                      message: cannot be Required when mode is Disabled
                  properties:
                    api:
                      type: string
                      description: >-
                        Whether API clients must use TLS. Offered serves TLS on ports 8085 (HTTP) and 8086 (gRPC), and
                        plaintext on 8081 and 8082. Required serves only the TLS ports.
                      enum: [Offered, Required]
                      default: Offered
                    mode:
                      type: string
                      description: >-
                        Source of the certificates. Managed uses a CA that the operator creates for this cluster.
                        CertManager uses a cert-manager issuer. Secret uses certificates that you provide. Disabled
                        leaves peer traffic unencrypted, and accepts any client that can connect as a node.
                      enum: [Managed, CertManager, Secret, Disabled]
                      default: Managed
                    certManager:
                      type: object
                      description: Settings for mode CertManager.
                      required: [issuerRef]
                      properties:
                        issuerRef:
                          type: object
                          description: >-
                            The cert-manager issuer. Its CA must be dedicated to this cluster, because any client with a
                            certificate from that CA is accepted as a node.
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
                      description: >-
                        Secret for mode Secret. It must contain `ca.crt`, `tls.crt` and `tls.key`, and the certificate
                        must be valid for `*.NAME-nodes.NAMESPACE.svc`, and for `region.peerHost` with `*` in place of `{pod}`.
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
                api:
                  type: object
                  description: The HTTP API and the console.
                  properties:
                    compatibility:
                      type: array
                      description: APIs of other shorteners that the API port also serves. Also set `spec.links.publicUrl`.
                      default: []
                      maxItems: 2
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: '`yourls` serves `/yourls-api.php`, and `shlink` serves `/rest`.'
                        enum: [yourls, shlink]
                    publicUrl:
                      type: string
                      description: Base URL at which browsers reach the HTTP API, including any path prefix, such as `https://links.example.com`.
                      maxLength: 512
                      pattern: ^https?://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])(:[0-9]{1,5})?(/[A-Za-z0-9._~/-]*)?$
                signIn:
                  type: object
                  description: Invitations and browser sessions.
                  properties:
                    invitations:
                      type: boolean
                      description: >-
                        Whether administrators can invite people. If false, invited people have no access until they use
                        single sign-on. Defaults to false with `oidc`, unless `status.defaultInvitations` is true.
                    invitedSessionDays:
                      type: integer
                      format: int32
                      description: How many days the browser of an invited person stays signed in.
                      default: 30
                      minimum: 1
                      maximum: 400
                    sessionHours:
                      type: integer
                      format: int32
                      description: How many hours a browser stays signed in after single sign-on, or after signing in with a key or token.
                      default: 12
                      minimum: 1
                      maximum: 9600
                oidc:
                  type: object
                  description: Single sign-on through an OpenID Connect provider. Requires `api.publicUrl`.
                  required: [issuer, clientId]
                  x-kubernetes-validations:
                    - rule: >-
                        self.defaultRole == 'none' || size(self.emailDomains) > 0 ||
                        !self.issuer.lowerAscii().matches('^https://(accounts[.]google[.]com|gitlab[.]com|appleid[.]apple[.]com|login[.]microsoftonline[.]com/9188040d-6c67-4c5b-b112-36a304b66dad)(/.*)?$')
                      fieldPath: .emailDomains
                      message: is required by defaultRole, because anyone can create an account at this provider
                  properties:
                    issuer:
                      type: string
                      description: Issuer URL of the provider. It must use HTTPS, except on loopback.
                      maxLength: 512
                      pattern: ^(https://([A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])|http://(localhost|127\.0\.0\.1|\[::1\]))(:[0-9]{1,5})?(/[A-Za-z0-9._~%/-]*)?$
                    clientId:
                      type: string
                      description: Client ID that is registered with the provider.
                      minLength: 1
                      maxLength: 512
                    clientSecretRef:
                      type: object
                      description: Secret with the client secret. Changing its content needs no restart. Omit it for a public client.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key in the Secret.
                          default: client-secret
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_-][A-Za-z0-9._-]*$
                    caSecretRef:
                      type: object
                      description: Secret with the PEM certificate of a private CA that the provider uses.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                        key:
                          type: string
                          description: Key in the Secret.
                          default: ca.crt
                          maxLength: 253
                          pattern: ^[A-Za-z0-9_-][A-Za-z0-9._-]*$
                    clientAuthentication:
                      type: string
                      description: How nodes send the client secret. `auto` tries both methods and remembers the one that works.
                      default: auto
                      enum: [auto, client_secret_basic, client_secret_post]
                    displayName:
                      type: string
                      description: Name of the provider on the console's sign-in button.
                      default: SSO
                      minLength: 1
                      maxLength: 64
                    scopes:
                      type: array
                      description: Scopes to request. `openid` is always included.
                      default: [openid, profile, email]
                      maxItems: 32
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A scope.
                        maxLength: 256
                        pattern: '^[!-+.-~-]+$'
                    groupsClaim:
                      type: string
                      description: Claim of the ID token or of UserInfo that lists a person's groups. Dots select a nested claim.
                      default: groups
                      minLength: 1
                      maxLength: 256
                    roles:
                      type: array
                      description: Role of the members of each group. The most privileged matching role applies, and auditor outranks all but admin.
                      default: []
                      maxItems: 256
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A group and its role, as `GROUP=ROLE`.
                        maxLength: 300
                        pattern: '^[^,\s].*=(viewer|member|contributor|editor|auditor|admin)$'
                    defaultRole:
                      type: string
                      description: Role of people who are in none of those groups. With `none`, they cannot sign in.
                      default: none
                      enum: [none, viewer, member, contributor, editor, auditor, admin]
                    emailDomains:
                      type: array
                      description: If set, only people with a verified email address in one of these domains can sign in.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: set
                      items:
                        type: string
                        description: A domain, such as `example.com`.
                        maxLength: 253
                        pattern: ^[A-Za-z0-9][A-Za-z0-9.-]*$
                    trustEmail:
                      type: boolean
                      description: Treats every email address from the provider as verified. Set it only if people cannot choose their own address there.
                      default: false
                    scimClaim:
                      type: string
                      description: Claim that equals a person's SCIM `externalId`. With `oid`, for Entra ID, existing users have no access until they sign in again.
                      default: sub
                      enum: [sub, oid]
                    keyGraceDays:
                      type: integer
                      format: int32
                      description: Personal keys are suspended this many days after their owner's last sign-in.
                      default: 30
                      minimum: 1
                      maximum: 3650
                apiTokens:
                  type: object
                  description: API authentication.
                  default: {}
                  properties:
                    secretRef:
                      type: object
                      description: >-
                        Secret whose key `token` holds an admin token, which the operator also uses. The optional key
                        `tokens` lists more tokens, one per line (scope, hexadecimal SHA-256, name). Nodes reload it
                        without a restart. If unset, the operator creates the Secret `NAME-admin-token`.
                      required: [name]
                      properties:
                        name:
                          type: string
                          description: Name of the Secret.
                          minLength: 1
                          maxLength: 253
                monitoring:
                  type: object
                  description: Prometheus integration.
                  default: {}
                  properties:
                    podMonitor:
                      type: object
                      description: PodMonitor for the Prometheus Operator.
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
                          description: Scrape interval.
                          default: 30s
                          maxLength: 20
                          pattern: ^([0-9]+(ms|s|m|h))+$
                progressDeadline:
                  type: string
                  description: >-
                    How long a rollout may make no progress before the cluster is `Stalled`, which makes `helm --wait`
                    and Flux fail. The operator keeps trying. Without a deadline, such a rollout is only `Blocked`.
                  maxLength: 20
                  pattern: ^([0-9]+(ms|s|m|h))+$
                  x-kubernetes-validations:
                    - rule: duration(self) >= duration('1m') && duration(self) <= duration('168h')
                      message: must be between 1m and 168h
                paused:
                  type: boolean
                  description: >-
                    If true, the operator only updates the status, and routes traffic to the pods that have a quorum. The cluster continues to serve
                    requests and recover from failures.
                  default: false
                suspend:
                  type: boolean
                  description: >-
                    If true, the pods are deleted and the volumes are retained. Set it to false to resume the cluster
                    with its data.
                  default: false
                fencedNodes:
                  type: array
                  description: Pods whose node process is stopped for inspection. The pod and its volume are retained.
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
                  description: >-
                    Pods whose nodes transfer their data and leave the cluster, as in a scale-down. The pod and its
                    volume are retained. Removing a pod from the list cancels its drain or, if the drain has finished,
                    restarts it with an empty volume.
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
              description: Most recently observed state of the cluster.
              # Without a status, Flux and Helm would treat a new resource as ready.
              default: { observedGeneration: -1 }
              properties:
                observedGeneration:
                  type: integer
                  format: int64
                  description: The generation of the specification that this status describes, or -1 if there is none yet.
                conditions:
                  type: array
                  description: 'The state of the cluster. Each condition has a reason. The types are: Ready, Progressing, Degraded, Scaling, Upgrading, UploadsHealthy, BackupsCurrent, JobsHealthy, RingBalanced, StorageResizing, CertificatesValid, ZonesKnown, PodsSpread, RegionsHealthy, SizeAdvised, NodesCurrent, Monitored, DomainsSynced, Reconciling, Blocked, Stalled, Paused, Suspended.'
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
                        description: Machine-readable reason for the condition.
                        minLength: 1
                        maxLength: 1024
                        pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      message:
                        type: string
                        description: Human-readable explanation of the condition.
                        maxLength: 32768
                clusterID:
                  type: string
                  description: ID assigned when the cluster formed.
                  maxLength: 64
                image:
                  type: string
                  description: Image of new pods. It comes from the specification or from `defaultImage`.
                  maxLength: 512
                defaultImage:
                  type: string
                  description: >-
                    Image used if `spec.image` is unset. The operator records its default here when it first reconciles
                    the cluster, or the image of an earlier cluster with this name whose volumes or CA remain.
                  maxLength: 512
                defaultImagePullPolicy:
                  type: string
                  description: >-
                    Pull policy used if `spec.imagePullPolicy` is unset. The operator records its default here when it
                    first reconciles the cluster. If both are unset, the policy depends on the image name.
                  enum: [Always, IfNotPresent, Never]
                defaultInvitations:
                  type: boolean
                  description: >-
                    Value used if `spec.oidc` is set and `spec.signIn.invitations` is not. It is true only for a cluster
                    that already had single sign-on and invitations when this was recorded.
                defaultReplicas:
                  type: integer
                  format: int32
                  description: Number of nodes if `spec.replicas` is unset. It is the number that the cluster has reached, and at least 3.
                defaultServeWithoutQuorum:
                  type: boolean
                  description: >-
                    Used if `spec.redirect.serveWithoutQuorum` is unset. It is true, unless the cluster already ran
                    without that setting when the operator recorded its defaults.
                version:
                  type: string
                  description: Oldest version running on any node.
                  maxLength: 128
                replicas:
                  type: integer
                  format: int32
                  description: Number of pods.
                readyReplicas:
                  type: integer
                  format: int32
                  description: Number of ready pods.
                cutOffPods:
                  type: array
                  description: The pods that Kubernetes reports as ready, but that have no quorum. They get traffic only while no pod has one.
                  maxItems: 64
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    description: The name of a pod.
                    maxLength: 63
                readyPods:
                  type: string
                  description: Number of ready and desired pods, such as `2/3`.
                  maxLength: 20
                problems:
                  type: array
                  description: The health states that the nodes report, most severe first, such as `ClicksHeld`. Absent if there are none.
                  maxItems: 100
                  x-kubernetes-list-type: atomic
                  items: { type: string, maxLength: 63, description: The reason of a health state. }
                summary:
                  type: string
                  description: >-
                    The state of the cluster in a few words, such as `Healthy` or `Degraded: 2 nodes down`. The wording
                    can change, so scripts should read the conditions.
                  maxLength: 100
                objectStore:
                  type: object
                  description: The object store that the operator has accepted.
                  required: [url, used]
                  properties:
                    url:
                      type: string
                      description: Its URL, or an empty string if the cluster has no object store.
                      maxLength: 264
                    used:
                      type: boolean
                      description: Whether a node may have stored data there. Until then, the store can be replaced or removed.
                workingTemplate:
                  type: string
                  description: >-
                    The pod settings that were last rolled out completely, in an internal format. Lost pods return with
                    them while a rolling update is failing.
                  maxLength: 262144
                volumeSize:
                  type: string
                  description: >-
                    Size of the largest volume, or 0 if there are no volumes. An increase of `spec.storage.size` can be
                    reverted until a volume has been expanded.
                  maxLength: 20
                  pattern: ^[0-9]+(Ki|Mi|Gi|Ti|k|M|G|T)?$
                selector:
                  type: string
                  description: Label selector of the pods, for autoscalers.
                  maxLength: 512
                nodes:
                  type: array
                  description: The members of the cluster, excluding those of other regions.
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
                        description: Node ID. It is generated once and stored on the node's volume.
                        maxLength: 64
                      pod:
                        type: string
                        description: Name of the node's pod.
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
                        description: Number of shards that the node leads.
                      chunksHeld:
                        type: integer
                        format: int32
                        description: Number of chunk copies on the node.
                      version:
                        type: string
                        description: Software version of the node.
                        maxLength: 128
                regions:
                  type: array
                  description: All regions of a multi-region cluster. Absent while no node reports the cluster state.
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                  items:
                    type: object
                    description: A region.
                    required: [name, role, nodes, aliveNodes, shards]
                    properties:
                      name:
                        type: string
                        description: Name of the region; empty for a first region without `spec.region`.
                        maxLength: 32
                      role:
                        type: string
                        description: Home if the region hosts voters, and Reader if it hosts only read replicas.
                        enum: [Home, Reader]
                      nodes:
                        type: integer
                        format: int32
                        description: Number of members.
                      aliveNodes:
                        type: integer
                        format: int32
                        description: Number of members that are alive.
                      shards:
                        type: integer
                        format: int32
                        description: Number of shards whose home is this region.
                      lagSeconds:
                        type: integer
                        format: int64
                        description: Highest replication lag of its read replicas, rounded down. Absent if it has none.
                shardCount:
                  type: integer
                  format: int32
                  description: Number of shards.
                shards:
                  type: array
                  description: Data shards, excluding the meta group.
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
                        description: Shard ID.
                      leader:
                        type: string
                        description: Pod that leads the shard. Absent if there is no leader.
                        maxLength: 63
                      voters:
                        type: integer
                        format: int32
                        description: Number of replicas that vote.
                      learners:
                        type: integer
                        format: int32
                        description: Number of replicas that are still catching up.
                      home:
                        type: string
                        description: Home region. Absent in a single-region cluster.
                        maxLength: 32
                      readers:
                        type: integer
                        format: int32
                        description: Number of read replicas in other regions. Absent in a single-region cluster.
                      range:
                        type: string
                        description: Range of routing keys, for display.
                        maxLength: 256
                      size:
                        type: string
                        description: Approximate size of hot rows and chunks. Absent if the leader did not respond.
                        maxLength: 20
                      writes:
                        type: integer
                        format: int64
                        description: Approximate writes per second, averaged over `spec.balancing.window`.
                resharding:
                  type: object
                  description: Splits and merges of shards.
                  properties:
                    operation:
                      type: string
                      description: The running split or merge. Absent if there is none.
                      maxLength: 256
                    automatic:
                      type: boolean
                      description: Whether the cluster began the operation itself.
                    phase:
                      type: string
                      description: '`copying`, `catchingUp` or `switching`.'
                      maxLength: 32
                    percent:
                      type: integer
                      format: int32
                      description: Estimated progress.
                    waitingFor:
                      type: string
                      description: The nodes or the object store that a stalled operation needs.
                      maxLength: 1024
                    lastEventID:
                      type: integer
                      format: int64
                      description: ID of the last cluster event that was published as a Kubernetes event.
                ring:
                  type: object
                  description: The distribution of chunks over the nodes.
                  properties:
                    epoch:
                      type: integer
                      format: int64
                      description: Incremented on every ring membership change.
                    balanced:
                      type: boolean
                      description: Whether every chunk is on the nodes that the ring assigns, and those nodes are alive.
                    held:
                      type: string
                      description: Why rebalancing is paused. Absent if it is not paused.
                      maxLength: 1024
                chunks:
                  type: object
                  description: Counts of chunks (immutable data files in the object store).
                  properties:
                    total:
                      type: integer
                      format: int32
                      description: Number of chunks across all shards.
                    underReplicated:
                      type: integer
                      format: int32
                      description: Number of chunks with fewer copies on nodes than `spec.chunks.redundancy`.
                backup:
                  type: object
                  description: What the cluster can be restored from. The last known values are kept while it is down.
                  properties:
                    earliest:
                      type: string
                      format: date-time
                      description: The earliest time that `bootstrap.fromObjectStore.at` accepts, rounded up to the minute.
                    last:
                      type: string
                      format: date-time
                      description: When the newest backup started. It has every write that was acknowledged before then.
                    lastName:
                      type: string
                      description: Name of the newest backup.
                      maxLength: 63
                    verifiedAt:
                      type: string
                      format: date-time
                      description: When a backup was last verified. `BackupsCurrent` reports any damage.
                    nextScheduleTime:
                      type: string
                      format: date-time
                      description: When `spec.backup.schedule` is next due.
                    lastJobID:
                      type: integer
                      format: int64
                      description: ID of the last backup job whose result was published as a Kubernetes event.
                    overtakenJobIDs:
                      type: array
                      maxItems: 16
                      x-kubernetes-list-type: atomic
                      description: IDs of the jobs before `lastJobID` that have not ended, because a backup overtook them.
                      items:
                        description: The ID of a job.
                        type: integer
                        format: int64
                upload:
                  type: object
                  description: The last upload that the operator requested, and the next scheduled upload.
                  properties:
                    reason:
                      type: string
                      description: What triggered the upload, either Schedule or Annotation.
                      maxLength: 64
                    requestedAt:
                      type: string
                      format: date-time
                      description: When the upload was requested.
                    pendingShards:
                      type: integer
                      format: int32
                      description: Number of shards that have not finished this upload.
                    completedAt:
                      type: string
                      format: date-time
                      description: When the upload completed. Absent while it is in progress.
                    nextScheduleTime:
                      type: string
                      format: date-time
                      description: Time of the next scheduled upload.
                rollout:
                  type: object
                  description: What the rollout of a spec change is waiting for. Absent while data is being restored.
                  required: [cause, since]
                  properties:
                    cause:
                      type: string
                      description: The cause in a few words, such as `pod links-2 not scheduled`. The wording can change.
                      maxLength: 256
                    since:
                      type: string
                      format: date-time
                      description: When the cause last changed.
                plan:
                  type: object
                  description: Progress of the operator's current plan.
                  properties:
                    step:
                      type: string
                      description: The current step; absent when there is nothing to do.
                      maxLength: 1024
                    waitingFor:
                      type: string
                      description: What the step is waiting for, if anything.
                      maxLength: 4096
                    reason:
                      type: string
                      description: Why the step is needed.
                      maxLength: 4096
                    since:
                      type: string
                      format: date-time
                      description: When the step started.
                    remaining:
                      type: integer
                      format: int32
                      description: Remaining steps that are known so far.
                operatorEpoch:
                  type: integer
                  format: int64
                  description: >-
                    Fencing epoch of the current operator. The cluster rejects admin commands with an earlier epoch.
                apiURL:
                  type: string
                  description: The address of the HTTP API inside Kubernetes. It uses HTTPS if the Service `NAME-api` has that port.
                  maxLength: 200
                caBundle:
                  type: string
                  description: PEM-encoded CA certificates that API clients use to verify the nodes' TLS certificates.
                  maxLength: 1048576
                level:
                  type: object
                  description: The feature level of the cluster. Absent while the leader of the meta group does not report one.
                  properties:
                    current:
                      type: integer
                      format: int32
                      description: The active feature level.
                    possible:
                      type: integer
                      format: int32
                      description: The highest level that all nodes support.
                    message:
                      type: string
                      description: What is delaying the next level. Absent if there is no higher level.
                      maxLength: 4096
