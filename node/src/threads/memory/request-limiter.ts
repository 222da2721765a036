// SPDX-License-Identifier: Apache-2.0
import { newQueuedScrypt } from '../../adapters/system/queued-scrypt.ts';
import { memorySizes } from '../../config/memory-budget.ts';
import type { Config } from '../../config/options.ts';
import type { Scrypt } from '../../ports/scrypt.ts';
import { RequestMemory } from '../../servers/shared/request-memory.ts';
import type { ProcessLimits } from '../../servers/shared/request-memory.ts';
import { pollMs, usableShare } from './collection-policy.ts';
import { collectIfDue, noteNativeGarbage, shrinkHeaps } from './collector.ts';
import { processCounter } from './process-counter.ts';
import { bytesBelow, notePromised } from './process-usage.ts';
import { Shortage } from './shortage.ts';

const oversizedBytes = processCounter('oversizedBytes');
/** With less than `spareBytes` left, the memory is measured more often, because input could use that up in one poll. */
const tight = { spareBytes: 64 * 2 ** 20, sampleMs: 5 };
/**
 * A password hash is brief and has a known size, so it may use half of the memory that requests leave free. In a burst of
 * hashes, their requests need that memory.
 */
const hashingShare = (1 + usableShare) / 2;
/** Node.js does not report an incomplete HTTP/2 header block, so every session is assumed to have one. */
const headerBlockBytes = 72 * 1024;
/** About twice the size of a session with such a block, because the gRPC and peer ports can both be full. */
const http2ConnectionBytes = 192 * 1024;
/** This fraction of `http2Connections` is admitted however little memory is spare. */
const guaranteedSessionShare = 1 / 8;

/** Returns the limiter for the calling thread's requests, or undefined if the node has no memory limit. */
export function newRequestMemory(config: Config): RequestMemory | undefined {
  const { memoryBytes } = config.node;
  if (memoryBytes === 0) return undefined;
  const shortage = new Shortage(shrinkHeaps);
  let sample = { atMs: Number.NEGATIVE_INFINITY, spareBytes: 0 };
  const spareBytes = (): number => {
    const ageMs = performance.now() - sample.atMs;
    if (ageMs >= (sample.spareBytes < tight.spareBytes ? tight.sampleMs : pollMs.growing)) {
      collectIfDue();
      sample = { atMs: performance.now(), spareBytes: bytesBelow(memoryBytes * usableShare) };
      shortage.observe(sample.spareBytes, sample.atMs);
    }
    return sample.spareBytes;
  };
  const { requestBytes, largestRequestBytes } = memorySizes(config);
  const isShortageLasting = (bytes: number): boolean => shortage.isLasting(bytes, performance.now());
  const admitSession = sessionAdmission(http2Connections(config) * guaranteedSessionShare, spareBytes);
  return new RequestMemory(requestBytes, spareBytes, {
    largestRequestBytes,
    oversizedBytes,
    isShortageLasting,
    admitSession,
  });
}

function sessionAdmission(guaranteed: number, spareBytes: () => number): ProcessLimits['admitSession'] {
  let open = 0;
  const release = (): void => {
    open--;
    notePromised(-headerBlockBytes);
    noteNativeGarbage(headerBlockBytes);
  };
  return () => {
    // Idle connections get at most half of the spare memory, so that they cannot cause a shortage.
    if (spareBytes() <= open * headerBlockBytes && open >= guaranteed) return undefined;
    open++;
    notePromised(headerBlockBytes);
    return release;
  };
}

/** Returns a scrypt function that fails with `overloaded` while the process has no room for a hash. */
export function newScryptWithinMemory({ node: { memoryBytes } }: Config): Scrypt {
  return newQueuedScrypt(
    (bytes, isBurst) =>
      memoryBytes === 0 || bytesBelow(memoryBytes * (isBurst ? usableShare : hashingShare) - bytes) >= 0,
  );
}

/** Returns the connection limit of the gRPC port, and of the peer port. It is infinite without a memory limit. */
export function http2Connections(config: Config): number {
  return Math.floor(memorySizes(config).largestRequestBytes / http2ConnectionBytes);
}
