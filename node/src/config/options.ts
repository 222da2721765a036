// SPDX-License-Identifier: Apache-2.0
// Defines the options of a node, with their defaults, limits and descriptions.
import type { Nested, RawValues, Values } from '@shortlink/common/config/options.ts';
import { dayMs, minuteMs } from '@shortlink/common/durations.ts';
import { checkListenAddress, checkNamedAddress, checkOptionalAddress, checkReachableAddress } from './addresses.ts';
import { apiOptions } from './api-options.ts';
import { authOptions } from './auth-options.ts';
import { backupOptions } from './backup-options.ts';
import { balancingOptions } from './balancing-options.ts';
import { chunkOptions } from './chunk-options.ts';
import { clickOptions } from './click-options.ts';
import { counterOptions } from './counter-options.ts';
import { eventOptions } from './event-options.ts';
import { linkOptions } from './link-options.ts';
import { liveOptions } from './live-options.ts';
import { describeShare } from './memory-shares.ts';
import type { NodeOptionTable } from './node-option-spec.ts';
import { nodeOptions } from './node-options.ts';
import { objectStoreOptions } from './object-store-options.ts';
import { oidcOptions } from './oidc-options.ts';
import { raftOptions } from './raft-options.ts';
import { redirectOptions } from './redirect-options.ts';
import { respOptions } from './resp-options.ts';
import { searchOptions } from './search-options.ts';
import { streamOptions } from './stream-options.ts';
import { tlsOptions } from './tls-options.ts';
import { webhookOptions } from './webhook-options.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;

/** All node options. Flags, environment variables, file keys and the reference page are generated from this table. */
export const options = {
  ...nodeOptions,
  'data.dir': {
    field: undefined,
    kind: 'string',
    path: true,
    // Not trimmed, so that a node whose directory name contains a line break still finds its data.
    verbatim: true,
    required: true,
    help: 'Directory for the node’s database, identity and PID file. Created if it does not exist.',
  },

  'cluster.initialNodes': {
    field: undefined,
    kind: 'list',
    default: [],
    maxItems: 15,
    unit: 'name=host:port',
    check: checkNamedAddress,
    help:
      'Names and peer addresses of the nodes that bootstrap the cluster. Must be identical on each of them. An ' +
      'existing member uses the list only to rediscover unreachable members.',
  },
  'cluster.join': {
    field: undefined,
    kind: 'list',
    default: [],
    maxItems: 32,
    unit: 'host:port',
    check: checkReachableAddress,
    help:
      'Peer addresses of existing members, through which a node that is not in cluster.initialNodes joins. An ' +
      'existing member uses them only to rediscover unreachable members.',
  },
  'cluster.exitIfBlocked': {
    field: undefined,
    kind: 'bool',
    default: false,
    help: 'Exit instead of waiting if the object store or the backup store prevents a new cluster from forming.',
  },
  'cluster.removalNoticeMs': {
    field: undefined,
    kind: 'durationMs',
    default: 0,
    min: 0,
    max: 600_000,
    help: 'How long a removed or fenced node keeps serving while /readyz returns 503, so that load balancers can drain it.',
  },
  'cluster.levelSoakMs': {
    field: undefined,
    kind: 'durationMs',
    default: dayMs,
    min: 0,
    max: 2_592_000_000,
    help:
      'How long all nodes must support a higher feature level before the cluster raises it automatically. Until ' +
      'then, you can roll back to the previous release. Ignored when the operator manages the cluster.',
  },
  'shards.initial': {
    field: 'spec.shards.initial',
    kind: 'int',
    default: 1,
    min: 1,
    max: 1024,
    help: 'Number of shards in a new cluster. The key space is divided evenly among them.',
  },
  'shards.streams': {
    field: 'spec.shards.streams',
    kind: 'int',
    default: 0,
    min: 0,
    max: 256,
    help: 'Number of dedicated stream shards in a new cluster. With 0, streams are stored in the first shard.',
  },
  'shards.replicas': {
    field: 'spec.shards.replicas',
    kind: 'int',
    default: 3,
    min: 1,
    max: 7,
    help: 'Number of voting replicas per shard, limited by the number of nodes.',
  },

  ...balancingOptions,

  'ring.suspectAfterMs': {
    field: 'spec.ring.suspectAfter',
    kind: 'durationMs',
    default: 5000,
    min: 100,
    max: 10 * minuteMs,
    help: 'Time without a heartbeat before a node is marked SUSPECT. Its caches then move to other nodes and start empty.',
  },
  'ring.downAfterMs': {
    field: 'spec.ring.downAfter',
    kind: 'durationMs',
    default: 15_000,
    min: 200,
    max: 60 * minuteMs,
    help: 'Time without a heartbeat before a node is marked DOWN: requests go to other nodes, but no data is moved.',
  },
  'ring.outAfterMs': {
    field: 'spec.ring.outAfter',
    kind: 'durationMs',
    default: 10 * minuteMs,
    min: 300,
    max: 7 * dayMs,
    help: 'Time without a heartbeat before a node is marked OUT: its replicas and chunks are reassigned to other nodes.',
  },
  'ring.brakePercent': {
    field: 'spec.ring.brakePercent',
    kind: 'int',
    default: 34,
    min: 0,
    max: 100,
    unit: '%',
    help:
      'While more than this percentage of nodes is DOWN, no node is marked OUT and no data is moved. The nodes ' +
      'of one failed machine count as one, so the default allows repair after any single machine fails.',
  },

  ...redirectOptions,
  ...apiOptions,
  'grpc.address': {
    field: undefined,
    kind: 'string',
    default: '127.0.0.1:8082',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Listen address for the gRPC API.',
  },
  'grpc.advertise': {
    field: undefined,
    kind: 'string',
    derived: 'host of peer.advertise, port of grpc.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'gRPC address that this node advertises.',
  },
  'grpc.tlsAddress': {
    field: undefined,
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Additional listen address for the gRPC API over TLS, using tls.api.certFile. Disabled if empty.',
  },
  ...liveOptions,
  ...respOptions,
  'peer.address': {
    field: undefined,
    kind: 'string',
    derived: '0.0.0.0:8083, or port 8083 on loopback for a node without peers that advertises a loopback address',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Listen address for connections from other nodes. Outside loopback, it requires tls.peer.{caFile,certFile,keyFile}.',
  },
  'peer.allowPlaintext': {
    field: undefined,
    kind: 'bool',
    default: false,
    help: 'Accept peers outside loopback without TLS. Anyone who can reach peer.address can then read and change all data.',
  },
  'peer.advertise': {
    field: undefined,
    kind: 'string',
    derived: 'this node’s entry in cluster.initialNodes, otherwise peer.address unless it is a wildcard',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Address that other nodes use to connect to this node.',
  },
  'peer.simulatedRoundTripMs': {
    // Only `shortlink dev` simulates regions.
    field: undefined,
    kind: 'durationMs',
    default: 0,
    min: 0,
    max: 1000,
    help: 'Simulated round-trip time for testing regions on one machine. Messages to nodes in other regions are delayed by half of it. Set it on all nodes.',
  },
  'ops.address': {
    field: undefined,
    kind: 'string',
    default: '0.0.0.0:9090',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Listen address for health probes (/startupz, /livez, /readyz), /domainz and /metrics.',
  },

  ...tlsOptions,
  ...authOptions,
  ...oidcOptions,
  ...objectStoreOptions,
  ...chunkOptions,
  ...backupOptions,
  ...streamOptions,
  ...searchOptions,
  ...counterOptions,
  ...clickOptions,
  ...eventOptions,

  ...linkOptions,
  ...webhookOptions,
  'idempotency.windowMs': {
    field: 'spec.links.idempotencyWindow',
    kind: 'durationMs',
    default: 10 * minuteMs,
    min: minuteMs,
    max: 7 * dayMs,
    help: 'Minimum time for which the response to a request with an idempotency key is retained.',
  },
  'expiry.collectIntervalMs': {
    field: 'spec.links.expiryInterval',
    kind: 'durationMs',
    default: 10_000,
    min: 100,
    max: dayMs,
    help:
      'Interval between scans of a shard for expired links. An expired link returns 410 immediately; the scan only ' +
      'reclaims its storage.',
  },

  ...raftOptions,

  'request.timeoutMs': {
    field: 'spec.limits.requestTimeout',
    kind: 'durationMs',
    default: 5000,
    min: 100,
    max: 10 * minuteMs,
    help: 'Timeout for requests that do not set a deadline.',
  },
  'connections.idleTimeoutMs': {
    field: 'spec.limits.idleTimeout',
    kind: 'durationMs',
    default: minuteMs,
    min: 1000,
    max: 60 * minuteMs,
    help:
      'Idle timeout for redirect and HTTP API connections. Must exceed your load balancer’s idle timeout (60 s on ' +
      'AWS, 600 s on Google Cloud) to avoid intermittent 502 errors.',
  },
  'shutdown.lameDuckMs': {
    field: 'spec.shutdown.lameDuck',
    kind: 'durationMs',
    default: 2000,
    min: 0,
    max: 10 * minuteMs,
    help: 'How long the node keeps serving after SIGTERM while /readyz returns 503, so that load balancers can drain it.',
  },
  'shutdown.timeoutMs': {
    field: 'spec.shutdown.timeout',
    kind: 'durationMs',
    default: 20_000,
    min: 100,
    max: 60 * minuteMs,
    help: 'Time allowed for graceful shutdown after shutdown.lameDuckMs. The process then exits regardless.',
  },
  'log.level': {
    field: 'spec.logLevel',
    kind: 'enum',
    values: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'],
    default: 'info',
    help: 'Minimum log level.',
  },
  'log.levelFormat': {
    kind: 'enum',
    field: 'spec.logLevelFormat',
    values: ['number', 'name'],
    default: 'number',
    help: 'Format of the level field in the log: a number such as 40, or a name such as warn, which log collectors recognize.',
  },
  'log.slowRequestMs': {
    field: 'spec.logSlowRequestsAfter',
    kind: 'durationMs',
    default: 1000,
    min: 0,
    max: 10 * minuteMs,
    help: 'API requests that take at least this long are logged. With 0, only server errors are.',
  },
  'rocksdb.cacheBytes': {
    field: 'spec.limits.storeCacheSize',
    kind: 'bytes',
    derived: describeShare('rocksdb.cacheBytes'),
    min: mib,
    max: 1024 * gib,
    help: 'RocksDB block cache size, capped at 4095MiB.',
  },
  'rocksdb.memtableBytes': {
    field: 'spec.limits.memtableSize',
    kind: 'bytes',
    derived: describeShare('rocksdb.memtableBytes'),
    min: mib,
    max: 4 * gib,
    help:
      'Memory budget for the RocksDB memtables of shard state. Writes stall at 1.5 times this size. Each node reduces ' +
      'it by up to 30% so that nodes do not all compact at the same time.',
  },
} as const satisfies NodeOptionTable;

/** The values from flags, variables, file and defaults, by dotted name. */
export type RawConfig = RawValues<typeof options>;
/** All values, including derived ones, by dotted name. */
export type FlatConfig = Values<typeof options>;
/** All values as a frozen, nested object, such as `config.redirect.maxAgeSeconds`. */
export type Config = Nested<
  FlatConfig & {
    /** Whether `backup.url` was given. An empty value states that the cluster needs no backups. */
    readonly 'backup.isChosen': boolean;
  }
>;
