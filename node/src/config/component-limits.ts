// SPDX-License-Identifier: Apache-2.0
// Lowers cache sizes and `redirect.maxConnections` to fit the available memory and file descriptors, and divides the
// descriptors among the listeners.
import { formatOption } from '@shortlink/common/config/option-values.ts';
import { options } from './options.ts';
import type { Config } from './options.ts';

/** The actual limits of this process, which may be lower than the maximum that an option allows. */
export interface ComponentLimits {
  /** The largest block cache that the RocksDB binding can request. */
  readonly rocksCacheBytes: number;
  /** The heap limit of a JavaScript thread. */
  readonly heapBytes: number;
  /** The memory of the container, or else of the machine. */
  readonly memoryBytes: number;
  /** The process's open file limit, which includes connections. */
  readonly openFiles: number;
  /** Whether several threads can accept connections on one port (SO_REUSEPORT). */
  readonly canSharePorts: boolean;
}

export interface FittedConfig {
  readonly config: Config;
  /** One warning for each option that was lowered. */
  readonly warnings: readonly string[];
}

type CappedOption = 'rocksdb.cacheBytes' | 'redirect.cacheBytes' | 'redirect.maxConnections' | 'redirect.threads';

/**
 * A JavaScript Map holds at most 2^24 entries. At 200 bytes or more per cache entry, a cache of this size stays below
 * that limit.
 */
const mapMaxBytes = 3 * 2 ** 30;
/** Offsets in the link cache have 32 bits. */
const linkCacheMaxBytes = 3 * 2 ** 30;
/**
 * The largest fraction of the heap that a cache may use. The rest is left for requests and for the garbage that the
 * cache produces.
 */
const cacheShareOfHeap = 1 / 2;
/**
 * The minimum number of file descriptors reserved for RocksDB, chunk copies, peers and probes. If this number exceeds
 * half of the open file limit, only half of the limit is reserved.
 */
const otherFilesMin = 1024;
const otherFilesShare = 1 / 4;
const peerShareOfOtherFiles = 1 / 4;
const opsShareOfOtherFiles = 1 / 8;
const opsConnectionsMax = 256;
/**
 * The fraction of client connections reserved for redirects and the live port. The APIs get the rest, so that visitors
 * and API clients cannot exhaust each other's connections.
 */
const redirectShareOfConnections = 3 / 4;
/** The upper bound on visitor connections, because the threads count them in a shared signed 32-bit integer. */
const visitorConnectionsMax = 2 ** 31 - 1;

/** Returns the total number of client connections allowed under the given open file limit. */
export function clientConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return openFiles;
  return openFiles - Math.floor(Math.max(openFiles * otherFilesShare, Math.min(otherFilesMin, openFiles / 2)));
}

/**
 * Returns the limit for peer connections. A limit is needed because, without TLS, anyone can connect to the peer port.
 */
export function peerConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return openFiles;
  return Math.ceil((openFiles - clientConnections(openFiles)) * peerShareOfOtherFiles);
}

/** Returns the limit for API connections. */
export function apiConnections(openFiles: number): number {
  return Math.ceil(clientConnections(openFiles) * (1 - redirectShareOfConnections));
}

/** Returns the connection limit that redirects and the live port share. */
export function visitorConnections(openFiles: number): number {
  return Math.min(visitorConnectionsMax, Math.floor(clientConnections(openFiles) * redirectShareOfConnections));
}

/** Returns the limit for probe and metrics connections. */
export function opsConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return opsConnectionsMax;
  const otherFiles = openFiles - clientConnections(openFiles);
  return Math.min(opsConnectionsMax, Math.ceil(otherFiles * opsShareOfOtherFiles));
}

/** Returns the maximum size of a cache in a heap of the given size. */
export function heapCacheBytes(heapBytes: number): number {
  return wholeMib(Math.min(heapBytes * cacheShareOfHeap, mapMaxBytes));
}

/**
 * Lowers each option to the largest value that its component can use. A larger value would be ignored, be
 * counterproductive, or crash the process later. Such values are lowered rather than rejected, so that a node can start
 * with any value in the option's allowed range.
 */
export function fitToComponents(config: Config, limits: ComponentLimits): FittedConfig {
  const warnings: string[] = [];
  const fit = (name: CappedOption, value: number, max: number, reason: string): number => {
    if (value <= max) return value;
    const [given, used] = [value, max].map((one) => formatOption(options[name], one));
    warnings.push(`${name} was reduced from ${given} to ${used}: ${reason}`);
    return max;
  };
  const { rocksdb, redirect } = config;
  const cacheBytes = fit(
    'rocksdb.cacheBytes',
    rocksdb.cacheBytes,
    limits.rocksCacheBytes,
    'this is the maximum that RocksDB accepts',
  );
  const linkCacheBytes = fit(
    'redirect.cacheBytes',
    redirect.cacheBytes,
    wholeMib(Math.min(limits.memoryBytes / 2, linkCacheMaxBytes)),
    'a link cache can use at most half of the memory, and at most 3GiB',
  );
  const threadsMax = limits.canSharePorts ? redirect.threads : 1;
  const threads = fit('redirect.threads', redirect.threads, threadsMax, 'threads cannot share a port on this system');
  const connections = clientConnections(limits.openFiles) * redirectShareOfConnections;
  const perThread = Math.max(1, Math.floor(connections / threads));
  const filesReason =
    `the process is limited to ${limits.openFiles} open files, including connections; raise the limit with ulimit ` +
    '-n or systemd’s LimitNOFILE';
  const maxConnections = fit('redirect.maxConnections', redirect.maxConnections, perThread, filesReason);
  const fitted: Config = {
    ...config,
    rocksdb: { ...rocksdb, cacheBytes },
    redirect: { ...redirect, cacheBytes: linkCacheBytes, maxConnections, threads },
  };
  return { config: fitted, warnings };
}

function wholeMib(bytes: number): number {
  return Math.floor(bytes / 2 ** 20) * 2 ** 20;
}
