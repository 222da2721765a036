// SPDX-License-Identifier: Apache-2.0
// Implements acknowledgement levels on top of ordinary quorum writes.
//
// For the level `all` or a replica count, the request runs as usual and records the shards that it writes to. Each
// replica of those shards then receives an empty linearizable read, which the replica can serve only after applying all
// previously committed entries. This method does not need the log index of the write, so it also works for a retry that
// returns a stored result. For the level `none`, an append runs in the background.
import { invalidAck } from '@shortlink/common/data/ack-level.ts';
import type { AckLevel } from '@shortlink/common/data/ack-level.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import type { ClusterMap, ShardInfo } from '../../../core/cluster/cluster-map.ts';
import { shortened } from '../../../ports/deadline.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { Caller, MutationOptions, ServiceDependencies } from '../../shared/dependencies.ts';
import { currentMap } from '../../shared/find-shard.ts';
import { asServiceError } from '../../shared/result-errors.ts';
import { written } from '../streams/stream-errors.ts';
import { appendCommand } from '../streams/streams.ts';
import type { Append, StreamService } from '../streams/streams.ts';

/**
 * The maximum wait for replicas. It is shorter than the clients' failover timeout, so that a client learns that its
 * write was committed before it tries another node.
 */
const waitMaxMs = 3000;
const defaultQueueMaxBytes = 16 * 1024 * 1024;
/** The overhead counted for each queued append, in addition to the size of its messages. */
const appendOverheadBytes = 2048;

interface AckRequest extends CallOptions {
  readonly actor: Caller;
}

export interface BackgroundAppend extends MutationOptions {
  /** Called if the append is rejected or its outcome is unknown. */
  readonly onLost: (error: unknown) => void;
}

export class Acks {
  readonly #dependencies: ServiceDependencies;
  readonly #streams: StreamService;
  readonly #queueMaxBytes: number;
  #queuedBytes = 0;

  constructor(dependencies: ServiceDependencies, streams: StreamService, queueMaxBytes: number = defaultQueueMaxBytes) {
    this.#queueMaxBytes = queueMaxBytes;
    this.#dependencies = dependencies;
    this.#streams = streams;
  }

  /**
   * Calls `write` immediately, and resolves when the acknowledgement level is met. `write` must pass the given actor to
   * the services, because the actor records which shards are written.
   * @throws ServiceError timeout with `isCommitted` if too few replicas have applied the write
   */
  async run<T>(level: AckLevel | undefined, request: AckRequest, write: (actor: Caller) => Promise<T>): Promise<T> {
    if (level === undefined || level === 'quorum' || level === 'none') return write(request.actor);
    const { shards, clock } = this.#dependencies;
    const maxCount = maxReplicas(currentMap(shards));
    if (level !== 'all' && level > maxCount)
      throw invalidAck(
        `is ${level}, but no shard has more than ${maxCount} ${maxCount === 1 ? 'replica' : 'replicas'}`,
      );
    const writtenShards = new Set<ShardId>();
    const result = await write({ ...request.actor, writtenShards });
    const { deadlineMs } = shortened(clock, request, { maxMs: waitMaxMs });
    const map = currentMap(shards);
    await Promise.all(shardsWith(map, writtenShards).map(async (shard) => this.#applied(shard, level, deadlineMs)));
    return result;
  }

  /** Validates an append and starts it without waiting for the result. @throws ServiceError invalid or overloaded */
  appendInBackground(name: string, append: Append, { onLost, ...options }: BackgroundAppend): void {
    const { expected, order, fence, producer, closes = false, onlyCreates = false } = append;
    if (closes || onlyCreates || [expected, order, fence, producer].some((condition) => condition !== undefined))
      throw invalidAck('cannot be none for an append that has a condition or a producer, or closes the stream');
    const bytes = appendCommand(this.#dependencies, name, append).messages.length + appendOverheadBytes;
    if (this.#queuedBytes + bytes > this.#queueMaxBytes)
      throw new ServiceError('overloaded', 'too many unacknowledged appends are in progress; retry with backoff');
    this.#queuedBytes += bytes;
    void this.#streams
      .append(name, append, options)
      .then(written)
      .catch(onLost)
      .finally(() => (this.#queuedBytes -= bytes));
  }

  async #applied({ id, replicas }: ShardInfo, level: 'all' | number, deadlineMs: number): Promise<void> {
    const { shards } = this.#dependencies;
    const needed = level === 'all' ? replicas.length : level;
    if (needed > replicas.length) {
      const message = `the write is committed, but shard ${id} has only ${replicas.length} of the ${needed} required replicas; use a lower level, or all`;
      throw new ServiceError('timeout', message, { isCommitted: true });
    }
    const pending = new Set(replicas.map(({ nodeId }) => nodeId));
    const { promise: isMet, resolve } = Promise.withResolvers<boolean>();
    const reads = replicas.map(async ({ nodeId }) => {
      await shards.read(id, [], { consistency: 'linearizable', node: nodeId, deadlineMs }).then(() => {
        pending.delete(nodeId);
        if (replicas.length - pending.size >= needed) resolve(true);
      }, asServiceError);
    });
    if (await Promise.race([isMet, Promise.all(reads).then(() => false)])) return;
    const names = currentMap(shards).nodes.flatMap((node) => (pending.has(node.id) ? [node.name] : []));
    const missing = names.length === 0 ? '' : ` (no confirmation from ${names.join(', ')})`;
    throw new ServiceError(
      'timeout',
      `the write is committed, but only ${replicas.length - pending.size} of the ${needed} required replicas confirmed it in time${missing}; retry with the same idempotency key to wait again`,
      { isCommitted: true },
    );
  }
}

function maxReplicas(map: ClusterMap): number {
  return Math.max(...map.shards.map(({ replicas }) => replicas.length));
}

/**
 * Returns the shards with these IDs. If one is no longer in the map, it was split or merged and its rows may be
 * anywhere, so all shards are returned.
 */
function shardsWith({ shards }: ClusterMap, ids: ReadonlySet<ShardId>): readonly ShardInfo[] {
  const found = shards.filter(({ id }) => ids.has(id));
  return found.length === ids.size ? found : shards;
}
