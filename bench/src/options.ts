// SPDX-License-Identifier: Apache-2.0
import { flagsHelp } from '@shortlink/common/cli/help.ts';
import { parseToolFlags } from '@shortlink/common/cli/tool-flags.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { isReleased, releasedVersions } from '../../compat/tools/releases.ts';
import { urlSourceOf } from './urls/url-source.ts';
import type { UrlSource } from './urls/url-source.ts';
import { everydayRates } from './workloads/plan.ts';

export const workloads = [
  'writes',
  'redirects',
  'streams',
  'release',
  'sustained',
  'costs',
  'shorteners',
  'everyday',
  'all',
  'profile',
  'chunk',
  'backup',
  'failover',
  'analytics',
  'campaign',
  'click-events',
  'click-storage',
  'event-reads',
  'event-size',
  'webhooks',
  'load',
  'scale',
  'screens',
  'planners',
  'age',
  'size',
  'search',
  'caches',
  'split',
  'import',
  'regions',
  'idle',
  'watchers',
  'rooms',
  'restart',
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
    help: 'Number of sequential writes that warm up each system before the rounds with one client.',
  },
  rows: {
    kind: 'string',
    default: '',
    help: 'Measure only the report rows whose name contains this text, or one of several separated by | (workloads: age, analytics, writes, release, costs, import, event-reads, everyday, scale, screens, shorteners, sustained).',
  },
  release: {
    kind: 'string',
    default: '',
    help: 'The release to compare with instead of the latest (workloads: release, restart, sustained), to add to the comparison (workloads: analytics, import, event-reads), or to measure instead of this checkout (workload: costs).',
  },
  record: { kind: 'bool', default: false, help: 'Save the counts in bench/costs.json (workload: costs).' },
  kutt: { kind: 'string', default: '', help: 'Directory in which Kutt is installed (workload: shorteners).' },
  rounds: { kind: 'int', default: 3, min: 1, max: 100, help: 'Rounds per system; results are medians.' },
  clients: {
    kind: 'list',
    default: ['1', '64', '256'],
    maxItems: 16,
    help: 'Numbers of concurrent clients to measure in the write workloads.',
    check: (text: string) => (/^[1-9]\d{0,4}$/.test(text) ? undefined : 'not a number from 1 to 99999'),
  },
  connections: { kind: 'int', default: 64, min: 1, max: 10_000, help: 'Connections for redirect workloads.' },
  threads: { kind: 'int', default: 1, min: 1, max: 64, help: 'Redirect threads per node (workload: redirects).' },
  codes: {
    kind: 'int',
    default: 100_000,
    min: 1000,
    max: 10_000_000,
    help: 'Number of distinct links requested by the redirect workloads.',
  },
  links: {
    kind: 'int',
    default: 1_000_000,
    min: 1000,
    max: 100_000_000_000,
    help: 'Total number of links (workloads: everyday, shorteners, release, chunk, campaign, click-events, click-storage, load, scale, screens, size, search, import, split, event-reads, event-size, webhooks).',
  },
  loaded: {
    kind: 'string',
    default: '',
    help: 'Directory that keeps the loaded links, so that later runs reuse them (workloads: analytics, campaign, load, scale, screens, everyday, split, shorteners, release).',
  },
  'scale-percent': {
    kind: 'int',
    default: 100,
    min: 2,
    max: 2000,
    help: 'Size of the data, where 100 is 5,000 links and a million visits (workload: analytics).',
  },
  'load-percent': {
    kind: 'int',
    default: 100,
    min: 1,
    max: 1000,
    help: 'Scale the fixed rates of creates and redirects, for a machine that they would saturate (workloads: scale, split).',
  },
  urls: {
    kind: 'string',
    default: '',
    help: 'File with one URL per line (workloads: chunk, search, size). By default, URLs are generated.',
  },
  'real-urls': {
    kind: 'bool',
    default: false,
    help: 'Without --urls, generate URLs with many hosts and words instead of random paths on one host (workload: size).',
  },
  'seal-bytes': {
    kind: 'bytes',
    default: 256 * 2 ** 20,
    min: 64 * 2 ** 10,
    max: 2 ** 30,
    help: 'Size at which a generation is sealed, which bounds the hot tier (workload: size).',
  },
  nodes: {
    kind: 'int',
    default: 3,
    min: 1,
    max: 7,
    help: 'Number of nodes (workloads: release, import, split, event-reads, click-events, webhooks).',
  },
  'round-trip': {
    kind: 'durationMs',
    default: 80,
    min: 0,
    max: 300,
    help: 'Simulated round-trip time (workload: regions).',
  },
  watchers: {
    kind: 'int',
    default: 10_000,
    min: 1,
    max: 19_000,
    help: 'Number of clients (workload: watchers).',
  },
  minutes: { kind: 'int', default: 30, min: 1, max: 10_000, help: 'Duration in minutes (workload: soak).' },
  duration: {
    kind: 'durationMs',
    default: 300_000,
    min: 1000,
    max: 86_400_000,
    help: 'Duration of the load (workload: sustained).',
  },
  rate: { kind: 'int', default: 50, min: 1, max: 10_000, help: 'Requests per second (workload: soak).' },
  set: {
    kind: 'list',
    default: [],
    maxItems: 64,
    help: 'Node options as KEY=VALUE (workloads: backup, screens, search, split, sustained). Without objectStore.url, the object store is a directory.',
    check: (text: string) => (text.includes('=') ? undefined : 'not KEY=VALUE'),
  },
  data: { kind: 'string', default: '.data/bench', help: 'Data directory for all systems; must be on a disk.' },
  'base-port': {
    kind: 'int',
    default: 17_400,
    min: 1024,
    max: 64_000,
    help: 'First of the 660 consecutive ports to use.',
  },
  keep: { kind: 'bool', default: false, help: 'Keep the data directory after the run.' },
  output: { kind: 'enum', values: ['text', 'json'], default: 'text', help: 'Output format.' },
  help: { kind: 'bool', default: false, help: 'Print this help.' },
} as const;

export interface Invocation {
  readonly workload: Workload;
  readonly flags: RawValues<typeof flags>;
  readonly urls: UrlSource;
}

/** Parses the command line. Returns an error message if it is invalid. */
export function parseCommandLine(argv: readonly string[]): Invocation | string {
  const { values, words, problems } = parseToolFlags(flags, argv);
  const wrong = [...problems];
  const [name = 'all', ...more] = words;
  const workload = workloads.find((known) => known === name);
  if (workload === undefined) wrong.push(`${name} is not one of ${workloads.join(', ')}`);
  if (values.release !== '' && !isReleased(values.release))
    wrong.push(`--release must be one of ${releasedVersions.join(', ')}`);
  if (more.length > 0) wrong.push(`unexpected arguments: ${more.join(' ')}`);
  if (workload === undefined || wrong.length > 0) return wrong.join('\n');
  const urls = urlSourceOf(values.urls);
  return typeof urls === 'string' ? urls : { workload, flags: values, urls };
}

export function usage(): string {
  return [
    `usage: npm run -s bench -- [${workloads.join('|')}] [flags]`,
    '',
    '  writes     durable writes over gRPC streams, unary gRPC and HTTP, with and without warm-up, compared with etcd',
    '  redirects  redirects of cached links, with and without click counting, compared with nginx',
    '  streams    durable appends, and delivery of messages to 100 consumers',
    '  release    redirects and creates in this checkout, compared with the latest release',
    '  sustained  five minutes of creates with their checkpoints, uploads and search index, compared with the latest release',
    '  costs      heap bytes and messages between threads per create, redirect, click and link of bulk work, compared with bench/costs.json',
    '  shorteners creates, redirects, memory and counted clicks of one node, compared with chhoto-url and Kutt; redirects of old links, compared with PostgreSQL',
    `  everyday   CPU use, memory and latency at ${everydayRates.createsPerSecond} creates and ${everydayRates.redirectsPerSecond} redirects per second, compared with the latest release, etcd and nginx; a small team`,
    '  all        redirects and writes (the default)',
    '  profile    CPU profile of one node, by thread',
    '  backup     backup, verification and restore of --links links, compared with the time to create them',
    '  chunk      bytes per link and speed of the chunk format, compared with the size in PostgreSQL',
    '  analytics  time and exactness of reports over a year of clicks, compared with PostgreSQL',
    '  campaign   time and exactness of reports over --links visited links, in 512 MiB',
    '  event-reads  time to read pages of old events, and to deliver them to a webhook',
    '  event-size   bytes per event of the audit log, on a volume and in chunks',
    '  webhooks     events per second to a receiver that takes 50 ms',
    '  click-storage  CPU time, rows and bytes of committing and folding a day of clicks, in one process',
    '  load       time, CPU and memory of loading --links generated links into an object store, which --loaded keeps',
    '  scale      rebuild, redirects, everyday load, restart, backup, repair, export, console and search of three nodes with the links of load',
    '  screens    time of each screen and command on one node with --links varied links, as an administrator and as the largest owner',
    '  age        bytes that a small shard stores, rewrites, uploads and backs up in each of ten simulated years, in one process',
    '  size       startup, memory, snapshot, creates and redirects of one node with --links links, and with 10% of that number',
    '  search     build time, memory and query latency of a search index of --links links; creates with and without the index',
    '  import     time, CPU time and memory of imports, exports and building the search index',
    '  caches     GET and SET with redis-benchmark, compared with Redis; memory of a full cache; downtime after a restart or SIGKILL',
    '  split      time, CPU, memory and latency while a shard with --links links splits under load, compared with no split',
    '  regions    the latency of each operation in two regions, with a simulated round-trip time (--round-trip)',
    '  failover   client-visible downtime when leaders crash, compared with three etcd members',
    '  idle       memory and CPU time of three idle nodes, compared with three etcd members',
    '  watchers   creates with and without watchers, and how long a change takes to reach every watcher',
    '  rooms      5,000 messages per second to 100,000 rooms on 5,000 connections: loss, latency, CPU and memory',
    '  restart    time until a single node redirects again, compared with --release',
    '  soak       whether memory use grows over time under a mixed load',
    '',
    'The reference systems (etcd, nginx, redis-server, chhoto-url) and the load generator wrk must be in PATH.',
    '',
    flagsHelp(flags),
  ].join('\n');
}
