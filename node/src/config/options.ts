// SPDX-License-Identifier: Apache-2.0
// Defines the options of a node, with their defaults, limits and descriptions.
import type { Nested, OptionTable, RawValues, Values } from '@shortlink/common/options.ts';
import { checkListenAddress, checkNamedAddress, checkOptionalAddress, checkReachableAddress } from './addresses.ts';
import { chunkOptions } from './chunk-options.ts';
import { linkOptions } from './link-options.ts';
import { liveOptions } from './live-options.ts';
import { nodeOptions } from './node-options.ts';
import { objectStoreOptions } from './object-store-options.ts';
import { raftOptions } from './raft-options.ts';
import { searchOptions } from './search-options.ts';
import { streamOptions } from './stream-options.ts';

const mib = 2 ** 20;
const gib = 2 ** 30;
const minuteMs = 60_000;
const dayMs = 24 * 60 * minuteMs;

/**
 * Every option of a node. Flags, environment variables, keys of the file and the reference page are made from this
 * table.
 */
export const options = {
  ...nodeOptions,
  'data.dir': {
    kind: 'string',
    path: true,
    // A node that has begun in a folder with a line end in its name must find its data there.
    verbatim: true,
    required: true,
    help: 'Folder for all data of the node: database, identity and pid file. It is created when it is missing.',
  },

  'cluster.initialNodes': {
    kind: 'list',
    default: [],
    maxItems: 15,
    unit: 'name=host:port',
    check: checkNamedAddress,
    help: 'The nodes that form the cluster, with their peer addresses. The list must be the same on each of them. A node that is already a member only uses it to find members that it cannot reach.',
  },
  'cluster.join': {
    kind: 'list',
    default: [],
    maxItems: 32,
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Peer addresses of members of a cluster, which a new node joins when it is not among cluster.initialNodes. A node that is already a member only uses them to find members that it cannot reach.',
  },
  'cluster.removalNoticeMs': {
    kind: 'durationMs',
    default: 0,
    min: 0,
    max: 600_000,
    help: 'How long a node that is removed or fenced still serves while /readyz already says 503, so that load balancers stop using it first.',
  },
  'cluster.levelSoakMs': {
    kind: 'durationMs',
    default: 86_400_000,
    min: 0,
    max: 2_592_000_000,
    help: 'How long all nodes must support a higher feature level before the cluster is raised to it. Until then you can go back to the old release. Counts only without an operator, which decides by itself.',
  },
  'shards.initial': {
    kind: 'int',
    default: 1,
    min: 1,
    max: 1024,
    help: 'Number of shards of a new cluster. Their ranges have equal width.',
  },
  'shards.streams': {
    kind: 'int',
    default: 0,
    min: 0,
    max: 256,
    help: 'Number of shards of a new cluster that hold nothing but streams. 0: streams lie in the first shard.',
  },
  'shards.replicas': {
    kind: 'int',
    default: 3,
    min: 1,
    max: 7,
    help: 'Replicas of each shard that vote; fewer while the cluster has fewer nodes.',
  },

  'ring.suspectAfterMs': {
    kind: 'durationMs',
    default: 5000,
    min: 100,
    max: 10 * minuteMs,
    help: 'A node without a heartbeat for this long is SUSPECT. This has no consequences yet.',
  },
  'ring.downAfterMs': {
    kind: 'durationMs',
    default: 15_000,
    min: 200,
    max: 60 * minuteMs,
    help: 'A node without a heartbeat for this long is DOWN: requests go to other nodes, but no data is moved.',
  },
  'ring.outAfterMs': {
    kind: 'durationMs',
    default: 10 * minuteMs,
    min: 300,
    max: 7 * dayMs,
    help: 'A node without a heartbeat for this long is OUT: other nodes take its replicas and chunks.',
  },
  'ring.brakePercent': {
    kind: 'int',
    default: 34,
    min: 0,
    max: 100,
    unit: '%',
    help: 'While more than this share of the nodes is DOWN, no node goes OUT and no data is moved. With the default, a cluster of three nodes can replace one.',
  },

  'redirect.address': {
    kind: 'string',
    default: '0.0.0.0:8080',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Address on which the node serves redirects.',
  },
  'redirect.advertise': {
    kind: 'string',
    derived: 'host of peer.advertise, port of redirect.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Redirect address under which others reach this node.',
  },
  'redirect.status': {
    kind: 'enum',
    values: [301, 302, 303, 307, 308],
    default: 302,
    help: 'HTTP status of a redirect. Clients may cache 301 and 308 for ever, and then do not notice that a link was changed or deleted.',
  },
  'redirect.maxAgeSeconds': {
    kind: 'int',
    default: 30,
    min: 0,
    max: 31_536_000,
    unit: 's',
    help: 'How long clients may cache a redirect (max-age of Cache-Control), at most until the link expires. 0: not at all (no-store).',
  },
  'redirect.threads': { kind: 'int', default: 1, min: 1, max: 64, help: 'Worker threads that serve redirects.' },
  'redirect.cacheBytes': {
    kind: 'bytes',
    default: 64 * mib,
    min: 0,
    max: 16 * gib,
    help: 'Memory of each redirect thread for a cache of links, about 300 bytes for each. The links that were not followed for the longest time are dropped first. At most half of the heap that Node.js gives a thread is used, and 3GiB. 0: every redirect reads the database.',
  },
  'redirect.leases': {
    kind: 'bool',
    default: true,
    help: 'Whether this node answers redirects from memory while it has a read lease. Turn it off on machines that are suspended, or moved while they run: their clocks stand still meanwhile, and a visitor could be sent to the old address of a link.',
  },
  'redirect.staleAfterMs': {
    kind: 'durationMs',
    default: 3000,
    min: 0,
    max: 24 * 60 * minuteMs,
    help: 'When a shard has not answered for this time, links are followed as this node knows them (with the field Age), if it had a read lease and a cache.',
  },
  'redirect.staleMaxMs': {
    kind: 'durationMs',
    default: 60 * minuteMs,
    min: 0,
    max: 7 * 24 * 60 * minuteMs,
    help: 'Without a majority for longer than this, redirects are answered with 503. 0: from the beginning.',
  },
  'redirect.maxConnections': {
    kind: 'int',
    default: 10_000,
    min: 1,
    max: 1_000_000,
    help: 'Most open connections of each redirect thread; further ones are closed at once. Fewer are used where the process may not open so many files.',
  },

  'api.address': {
    kind: 'string',
    default: '127.0.0.1:8081',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Address on which the node serves the HTTP API.',
  },
  'api.advertise': {
    kind: 'string',
    derived: 'host of peer.advertise, port of api.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'HTTP API address under which others reach this node.',
  },
  'api.tlsAddress': {
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Address on which the node also serves the HTTP API over TLS, with the certificate of tls.api.certFile. Empty: not at all.',
  },
  'grpc.address': {
    kind: 'string',
    default: '127.0.0.1:8082',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Address on which the node serves the gRPC API.',
  },
  'grpc.advertise': {
    kind: 'string',
    derived: 'host of peer.advertise, port of grpc.address',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'gRPC address under which others reach this node.',
  },
  'grpc.tlsAddress': {
    kind: 'string',
    default: '',
    unit: 'host:port',
    check: checkOptionalAddress,
    help: 'Address on which the node also serves the gRPC API over TLS, with the certificate of tls.api.certFile. Empty: not at all.',
  },
  ...liveOptions,
  'peer.address': {
    kind: 'string',
    default: '0.0.0.0:8083',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Address on which the node accepts connections of other nodes.',
  },
  'peer.advertise': {
    kind: 'string',
    derived: 'own entry of cluster.initialNodes, else peer.address unless that is every interface',
    unit: 'host:port',
    check: checkReachableAddress,
    help: 'Peer address under which other nodes reach this node.',
  },
  'ops.address': {
    kind: 'string',
    default: '0.0.0.0:9090',
    unit: 'host:port',
    check: checkListenAddress,
    help: 'Address on which the node serves probes (/startupz, /livez, /readyz) and /metrics.',
  },

  'tls.peer.caFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file of the CA that signs the certificates of the nodes. With certFile and keyFile it turns on mutual TLS between nodes.',
  },
  'tls.peer.certFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the certificate of this node.',
  },
  'tls.peer.keyFile': { kind: 'string', path: true, default: '', help: 'PEM file with the key of this node.' },
  'tls.api.certFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the certificate that api.tlsAddress, grpc.tlsAddress and live.tlsAddress show to clients. It is read again when it changes.',
  },
  'tls.api.keyFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file with the key of tls.api.certFile.',
  },
  'auth.tokensFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'File of API tokens with their scopes. It is read again when it changes. Without this option, auth.adminTokenFile and auth.clientCaFile the APIs need no authentication.',
  },
  'auth.adminTokenFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'File with one more token of scope admin, in plain text, such as a mounted Secret. auth.tokensFile is not needed then.',
  },
  'auth.clientCaFile': {
    kind: 'string',
    path: true,
    default: '',
    help: 'PEM file of a CA. The APIs accept clients with its certificates.',
  },

  ...objectStoreOptions,
  ...chunkOptions,
  ...streamOptions,
  ...searchOptions,

  ...linkOptions,
  'idempotency.windowMs': {
    kind: 'durationMs',
    default: 10 * minuteMs,
    min: minuteMs,
    max: 7 * dayMs,
    help: 'How long the answer to a request with an idempotency key is remembered, at least.',
  },
  'expiry.collectIntervalMs': {
    kind: 'durationMs',
    default: 10_000,
    min: 100,
    max: dayMs,
    help: 'Pause between two searches of a shard for expired links. An expired link answers 410 at once; the search only frees its row.',
  },

  ...raftOptions,

  'request.timeoutMs': {
    kind: 'durationMs',
    default: 5000,
    min: 100,
    max: 10 * minuteMs,
    help: 'Time limit of requests without a deadline of their own.',
  },
  'connections.idleTimeoutMs': {
    kind: 'durationMs',
    default: minuteMs,
    min: 1000,
    max: 60 * minuteMs,
    help: 'How long connections for redirects and for the HTTP API may be idle before the node closes them. It must be longer than a load balancer in front keeps its idle connections, which is 60 s for AWS and 600 s for Google, or visitors get a 502 now and then.',
  },
  'shutdown.lameDuckMs': {
    kind: 'durationMs',
    default: 2000,
    min: 0,
    max: 10 * minuteMs,
    help: 'How long the node still serves after SIGTERM while /readyz already says 503, so that load balancers stop using it first.',
  },
  'shutdown.timeoutMs': {
    kind: 'durationMs',
    default: 20_000,
    min: 100,
    max: 60 * minuteMs,
    help: 'How long the shutdown may take after shutdown.lameDuckMs, before the process exits without finishing it.',
  },
  'log.level': {
    kind: 'enum',
    values: ['trace', 'debug', 'info', 'warn', 'error', 'fatal', 'silent'],
    default: 'info',
    help: 'Lowest level of messages that are logged.',
  },
  'rocksdb.cacheBytes': {
    kind: 'bytes',
    default: 128 * mib,
    min: mib,
    max: 1024 * gib,
    help: 'Size of the block cache of RocksDB. Above 4095MiB, 4095MiB is used.',
  },
  'rocksdb.memtableBytes': {
    kind: 'bytes',
    default: 32 * mib,
    min: mib,
    max: 4 * gib,
    help: 'Size of a memtable of RocksDB, of which there are up to four. Each node takes up to 30 % less, so that they do not all compact at once.',
  },
} as const satisfies OptionTable;

/** The values from flags, variables, file and defaults, by dotted name. */
export type RawConfig = RawValues<typeof options>;
/** Every value, derived ones included, by dotted name. */
export type FlatConfig = Values<typeof options>;
/** Every value as a property of its group, such as `config.redirect.maxAgeSeconds`. Frozen. */
export type Config = Nested<FlatConfig>;
