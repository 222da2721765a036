// SPDX-License-Identifier: Apache-2.0
// Test helpers that append and read large stream messages on in-process engines.
import { createHash } from 'node:crypto';
import { noColdTier } from '../../ports/cold-tier.ts';
import { newLargeMessages } from '../../services/data/streams/large/large-messages.ts';
import type { Pieces } from '../../services/data/streams/large/split-parts.ts';
import { StreamJanitor } from '../../services/data/streams/maintenance/stream-janitor.ts';
import { newStreamService } from '../../services/data/streams/streams.ts';
import { ShardsClient } from '../client/shards-client.ts';
import type { Engine } from '../engine.ts';
import type { ClockDriver } from './engine-client.ts';

const maxMessageBytes = 64 * 2 ** 20;
const newSha256 = () => createHash('sha256');

/** Creates the stream services that a node's serving thread uses. */
export function servingThread(engine: Engine, coldTier = noColdTier) {
  const { kv: reader, linkVersions, pulse, clock, timers, random } = engine.deps;
  const tools = { clock, timers, random };
  const shards = new ShardsClient({ ...tools, engine, reader, linkVersions, pulse, coldTier });
  const sha256 = (bytes: Uint8Array): Uint8Array => newSha256().update(bytes).digest();
  const dependencies = { ...tools, shards, sha256 };
  const streams = newStreamService(dependencies);
  const large = newLargeMessages({ ...dependencies, newSha256, maxMessageBytes }, streams);
  const onError = (error: unknown): never => {
    throw error;
  };
  const janitor = new StreamJanitor({ ...dependencies, onError });
  janitor.stop();
  return { streams, large, janitor };
}

/** Advances time until `work` settles. */
export async function during<T>(cluster: ClockDriver, work: Promise<T>): Promise<T> {
  let isOver = false;
  const end = (): void => void (isOver = true);
  work.then(end, end);
  await cluster.until('the operation finishes', () => isOver, 3000);
  return work;
}

export async function digestOf(pieces: Pieces): Promise<string> {
  const hash = newSha256();
  for await (const piece of pieces) hash.update(piece);
  return hash.digest('hex');
}

/**
 * Yields deterministic, incompressible bytes. Before each piece, `onPiece` is called with the number of bytes consumed
 * so far.
 */
export async function* incompressibleBytes(bytes: number, onPiece: (taken: number) => void = () => undefined): Pieces {
  for (let taken = 0; taken < bytes; taken += 64 * 1024) {
    onPiece(taken);
    yield createHash('shake256', { outputLength: 64 * 1024 })
      .update(String(taken))
      .digest();
  }
}
