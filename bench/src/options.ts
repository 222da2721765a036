// SPDX-License-Identifier: Apache-2.0
import { flagsHelp } from '@shortlink/common/cli/help.ts';
import { parseToolFlags } from '@shortlink/common/cli/tool-flags.ts';
import type { RawValues } from '@shortlink/common/options.ts';

export const workloads = [
  'writes',
  'redirects',
  'streams',
  'release',
  'everyday',
  'all',
  'profile',
  'chunk',
  'cold',
  'seal',
  'backup',
  'failover',
  'stopped-follower',
  'tiers',
  'zipf',
  'clicks',
  'click-cpu',
  'events',
  'event-reads',
  'size',
  'search',
  'series',
  'caches',
  'split',
  'import',
  'regions',
  'idle',
  'messages',
  'watchers',
  'stream-clients',
  'rooms',
  'idle-streams',
  'soak',
] as const;
export type Workload = (typeof workloads)[number];

const flags = {
  seconds: { kind: 'int', default: 5, min: 1, max: 3600, help: 'Measured seconds per round.' },
  'warm-up': { kind: 'int', default: 2, min: 1, max: 600, help: 'Seconds of unmeasured load before each round.' },
  'first-warm-up': {
    kind: 'int',
    default: 10,
    min: 0,
    max: 600,
    help: 'Seconds of load on each system before the first round.',
  },
  'warm-up-writes': {
    kind: 'int',
    default: 30_000,
    min: 1,
    max: 10_000_000,
    help: 'Sequential writes to each system before the single-client rounds of writes.',
  },
  rows: {
    kind: 'string',
    default: '',
    help: 'Measure only the rows whose name contains this text, for writes and release.',
  },
  rounds: { kind: 'int', default: 3, min: 1, max: 100, help: 'Rounds per system; results are medians.' },
  clients: {
    kind: 'list',
    default: ['1', '64', '256'],
    maxItems: 16,
    help: 'Client counts for write workloads.',
    check: (text: string) => (/^[1-9]\d{0,4}$/.test(text) ? undefined : 'not a number from 1 to 99999'),
  },
  connections: { kind: 'int', default: 64, min: 1, max: 10_000, help: 'Connections for redirect workloads.' },
  threads: { kind: 'int', default: 1, min: 1, max: 64, help: 'Redirect threads per node, for redirects.' },
  codes: {
    kind: 'int',
    default: 100_000,
    min: 1000,
    max: 10_000_000,
    help: 'Number of links that redirect workloads request.',
  },
  links: {
    kind: 'int',
    default: 1_000_000,
    min: 1000,
    max: 100_000_000,
    help: 'Number of links for everyday, chunk, clicks, size, search, import, split and event-reads, and in all chunks for cold.',
  },
  urls: {
    kind: 'string',
    default: '',
    help: 'File with one URL per line, for search. Default: the URLs of load:real.',
  },
  nodes: { kind: 'int', default: 3, min: 1, max: 7, help: 'Nodes for import, split, events and event-reads.' },
  'round-trip': {
    kind: 'durationMs',
    default: 80,
    min: 0,
    max: 300,
    help: 'Simulated round-trip time, for regions.',
  },
  watchers: { kind: 'int', default: 10_000, min: 1, max: 19_000, help: 'Clients for watchers and stream-clients.' },
  streams: { kind: 'int', default: 1_000_000, min: 1, max: 100_000_000, help: 'Streams for idle-streams.' },
  minutes: { kind: 'int', default: 30, min: 1, max: 10_000, help: 'Duration of soak, in minutes.' },
  rate: { kind: 'int', default: 50, min: 1, max: 10_000, help: 'Requests per second for soak.' },
  set: {
    kind: 'list',
    default: [],
    maxItems: 64,
    help: 'Node options as KEY=VALUE, for seal, backup, search and split. Without objectStore.url, the object store is a directory.',
    check: (text: string) => (text.includes('=') ? undefined : 'not KEY=VALUE'),
  },
  data: { kind: 'string', default: '.data/bench', help: 'Data directory for all systems; must be on a disk.' },
  'base-port': { kind: 'int', default: 17_400, min: 1024, max: 64_000, help: 'First of 660 ports.' },
  keep: { kind: 'bool', default: false, help: 'Keep the data directory after the run.' },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Output format.' },
  help: { kind: 'bool', default: false, help: 'Print this help.' },
} as const;

export interface Invocation {
  readonly workload: Workload;
  readonly flags: RawValues<typeof flags>;
}

/** Parses the command line. Returns an error message if it is invalid. */
export function parseCommandLine(argv: readonly string[]): Invocation | string {
  const { values, words, problems } = parseToolFlags(flags, argv);
  const wrong = [...problems];
  const [name = 'all', ...more] = words;
  const workload = workloads.find((known) => known === name);
  if (workload === undefined) wrong.push(`${name} is not one of ${workloads.join(', ')}`);
  if (more.length > 0) wrong.push(`unexpected arguments: ${more.join(' ')}`);
  if (workload === undefined || wrong.length > 0) return wrong.join('\n');
  return { workload, flags: values };
}

export function usage(): string {
  return [
    `usage: npm run -s bench -- [${workloads.join('|')}] [flags]`,
    '',
    '  writes     durable writes over gRPC streams, unary gRPC and HTTP, cold and warmed up, against three etcd members',
    '  redirects  redirects of cached links, with and without click counting, against nginx',
    '  streams    durable appends against three NATS JetStream servers, and messages read by 100 consumers',
    '  release    redirects and creates of this checkout against the latest release',
    '  everyday   cores, memory and latency of three nodes at 228 creates and 3,508 redirects per second',
    '  all        redirects and writes (the default)',
    '  profile    CPU profile of one node, by thread',
    '  seal       latency of creates during uploads to the object store, and the disk space reclaimed',
    '  backup     backup, verification and restore of --links links, compared with the time to create them',
    '  chunk      bytes per link and speed of the chunk format, compared with the size in PostgreSQL',
    '  cold       redirects of hot and cold links with an object store 50 ms away, and the object store requests they cause',
    '  tiers      redirects of links in memory, in RocksDB and in a local chunk',
    '  zipf       redirects of popular and rare links, with and without concurrent updates: hit rate and tail latency',
    '  clicks     CPU per redirect with click counting on and off, 4,000 redirects per second over --links links, and reading statistics',
    '  events     CPU time of creates with and without the audit log',
    '  event-reads  time to read pages of a large audit log',
    '  click-cpu  CPU time of capturing a click and of reading statistics, in one process',
    '  size       one node with --links links, compared with a tenth as many: startup, memory, snapshot, creates and redirects',
    '  search     the search index of --links links: build time, memory, query latency, and creates with it on and off',
    '  import     rows per second and client memory of shortlink import and export',
    '  series     log entries, rows and checkpoint sizes caused by additions to many distinct series',
    '  caches     GET and SET with redis-benchmark, against Redis; memory when full; pauses after a restart and a kill',
    '  split      a shard with --links links splits under load: time, CPU, memory and latency, compared with the load alone',
    '  regions    the latency of each operation in two regions, with a simulated --round-trip between them',
    '  failover   client-visible downtime when leaders crash, against three etcd members',
    '  stopped-follower  creates while updates wait for the read lease of a stopped follower, compared with a cluster without leases',
    '  idle       memory and CPU time of three idle nodes, against three etcd members',
    '  messages   memory of three nodes while they append and read messages of 1 MiB and of 256 MiB',
    '  watchers   creates with and without watchers, and how long a change takes to reach all of them',
    '  stream-clients  --watchers consumers of 1,000 streams at 10,000 messages per second; creates during a 100 MiB upload',
    '  rooms      5,000 messages per second to 100,000 rooms on 5,000 connections: loss, latency, CPU and memory',
    '  idle-streams  startup, memory, creates and redirects of a node with --streams streams, compared with an empty node',
    '  soak       memory over time under a mixed load, and whether it grows',
    '',
    'The reference systems (etcd, nginx, nats-server, redis-server) and the load generator wrk must be in PATH.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
