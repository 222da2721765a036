// SPDX-License-Identifier: Apache-2.0
// Lowers cache sizes and `redirect.maxConnections` where memory or open files are not enough for them.
import { formatOption } from '@shortlink/common/option-values.ts';
import { options } from './options.ts';
import type { Config } from './options.ts';

/** What the components that take an option can use at most, here and now. An option may allow more. */
export interface ComponentLimits {
  /** Largest block cache that the binding of RocksDB can ask for. */
  readonly rocksCacheBytes: number;
  /** Largest heap of a thread of JavaScript. */
  readonly heapBytes: number;
  /** Files that the process may have open, connections included. */
  readonly openFiles: number;
}

export interface FittedConfig {
  readonly config: Config;
  /** One sentence for each option that was lowered. */
  readonly warnings: readonly string[];
}

type CappedOption = 'rocksdb.cacheBytes' | 'redirect.cacheBytes' | 'redirect.maxConnections';

/** A Map of JavaScript has at most 2^24 entries, and an entry of a cache takes at least 200 bytes. */
const mapMaxBytes = 3 * 2 ** 30;
/** The rest of the heap is for requests, and for the garbage that a cache leaves behind. */
const cacheShareOfHeap = 1 / 2;
/** Files for RocksDB, copies of chunks, other nodes and probes. With few files in all, they are half of them. */
const otherFilesMin = 1024;
const otherFilesShare = 1 / 4;
const peerShareOfOtherFiles = 1 / 4;
const opsShareOfOtherFiles = 1 / 8;
const opsConnectionsMax = 256;
/** The rest is for the APIs, so that neither visitors nor programs can take the connections of the others. */
const redirectShareOfConnections = 3 / 4;
/** A count of all threads has 32 bits. */
const visitorConnectionsMax = 2 ** 31 - 1;

/** Returns how many connections of clients a process may have that may open so many files. */
export function clientConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return openFiles;
  return openFiles - Math.floor(Math.max(openFiles * otherFilesShare, Math.min(otherFilesMin, openFiles / 2)));
}

/** Returns how many connections of other nodes such a process may accept. Without TLS, everybody can connect there. */
export function peerConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return openFiles;
  return Math.ceil((openFiles - clientConnections(openFiles)) * peerShareOfOtherFiles);
}

/** Returns how many connections to its APIs such a process may accept. */
export function apiConnections(openFiles: number): number {
  return Math.ceil(clientConnections(openFiles) * (1 - redirectShareOfConnections));
}

/** Returns how many connections redirects and the listener `live` may have together. */
export function visitorConnections(openFiles: number): number {
  return Math.min(visitorConnectionsMax, Math.floor(clientConnections(openFiles) * redirectShareOfConnections));
}

/** Returns how many connections for probes and metrics such a process may accept. */
export function opsConnections(openFiles: number): number {
  if (openFiles === Number.POSITIVE_INFINITY) return opsConnectionsMax;
  const otherFiles = openFiles - clientConnections(openFiles);
  return Math.min(opsConnectionsMax, Math.ceil(otherFiles * opsShareOfOtherFiles));
}

/** Returns how much of such a heap a cache may take. */
export function heapCacheBytes(heapBytes: number): number {
  return wholeMib(Math.min(heapBytes * cacheShareOfHeap, mapMaxBytes));
}

/**
 * Lowers options to what their components can use. A larger value would have no effect, the opposite effect, or end the
 * process later. A node still starts with every value that its option allows.
 */
export function fitToComponents(config: Config, limits: ComponentLimits): FittedConfig {
  const warnings: string[] = [];
  const fit = (name: CappedOption, value: number, max: number, reason: string): number => {
    if (value <= max) return value;
    const [given, used] = [value, max].map((one) => formatOption(options[name], one));
    warnings.push(`${name} was reduced from ${given} to ${used}: ${reason}`);
    return max;
  };
  const heapMaxBytes = heapCacheBytes(limits.heapBytes);
  const heapReason = 'the cache must fit in the heap of one thread';
  const { rocksdb, redirect } = config;
  const cacheBytes = fit(
    'rocksdb.cacheBytes',
    rocksdb.cacheBytes,
    limits.rocksCacheBytes,
    'this is the maximum that RocksDB accepts',
  );
  const linkCacheBytes = fit('redirect.cacheBytes', redirect.cacheBytes, heapMaxBytes, heapReason);
  const connections = clientConnections(limits.openFiles) * redirectShareOfConnections;
  const perThread = Math.max(1, Math.floor(connections / redirect.threads));
  const filesReason =
    `the process is limited to ${limits.openFiles} open files, including connections; raise the limit with ulimit ` +
    '-n or systemd’s LimitNOFILE';
  const maxConnections = fit('redirect.maxConnections', redirect.maxConnections, perThread, filesReason);
  const fitted: Config = {
    ...config,
    rocksdb: { ...rocksdb, cacheBytes },
    redirect: { ...redirect, cacheBytes: linkCacheBytes, maxConnections },
  };
  return { config: fitted, warnings };
}

function wholeMib(bytes: number): number {
  return Math.floor(bytes / 2 ** 20) * 2 ** 20;
}
