// SPDX-License-Identifier: Apache-2.0
// Sends the reads and commands of a split or merge to the shards' leaders.
import { concatBytes, fromUtf8 } from '@shortlink/common/bytes.ts';
import type { ShardId } from '@shortlink/common/ids.ts';
import { encodeCommand } from '../../core/statemachine/command-codec.ts';
import type { Command } from '../../core/statemachine/commands/table.ts';
import type { ReadOp, ReadResult, ReadResultOf } from '../../core/statemachine/reads/base/reads.ts';
import { decodeReadResult, encodeReadOp } from '../../core/statemachine/reads/read-codec.ts';
import type { CommandResult } from '../../core/statemachine/results/command-result.ts';
import { decodeResult } from '../../core/statemachine/results/result-codec.ts';
import type { ShardState } from '../../core/statemachine/state/shard-state.ts';
import type { ForwardKind } from '../../ports/peers.ts';
import type { Router } from '../host/router.ts';
import { decodeList, encodeList, readModes } from '../wire/shard-payload.ts';

/** A step failed. If `isFinal`, the split or merge cannot complete; otherwise the step is retried. */
export class StepError extends Error {
  override readonly name = 'StepError';
  readonly isFinal: boolean;

  constructor(message: string, isFinal = false) {
    super(message);
    this.isFinal = isFinal;
  }
}

/** Every method rejects with a `StepError` if the shard does not respond. */
export class ShardCalls {
  readonly #router: Pick<Router, 'route'>;

  constructor(router: Pick<Router, 'route'>) {
    this.#router = router;
  }

  /** Executes a linearizable read whose result kind matches the operation type. */
  async read<Type extends ReadOp['type'] & ReadResult['kind']>(
    shard: ShardId,
    operation: ReadOp & { readonly type: Type },
  ): Promise<ReadResultOf<Type>> {
    const payload = concatBytes(Uint8Array.of(readModes.linearizable), encodeList([operation], encodeReadOp));
    const [result] = decodeList(await this.#call('read', shard, payload), decodeReadResult);
    if (result?.kind !== operation.type) throw new StepError(`shard ${shard} is not serving yet`);
    return result as ReadResultOf<Type>;
  }

  async stateOf(shard: ShardId): Promise<ShardState> {
    return (await this.read(shard, { type: 'copyState', after: undefined })).state;
  }

  async write(shard: ShardId, command: Command): Promise<CommandResult | undefined> {
    return decodeList(await this.#call('write', shard, encodeList([command], encodeCommand)), decodeResult)[0];
  }

  /** Sends an encoded `GroupCommand` to the shard's leader. */
  async control(shard: ShardId, payload: Uint8Array): Promise<Uint8Array> {
    return this.#call('control', shard, payload);
  }

  async #call(kind: ForwardKind, shard: ShardId, payload: Uint8Array): Promise<Uint8Array> {
    return new Promise((resolve, reject) => {
      this.#router.route({ kind, shard, payload, timeoutMs, hops: 0 }, (status, reply) => {
        if (status === 'ok') resolve(reply);
        else reject(new StepError(`shard ${shard}: ${fromUtf8(reply)}`));
      });
    });
  }
}

/** Longer than a read lease, because the `close` command may have to wait for a lease to expire. */
const timeoutMs = 3000;

/** Like `Promise.all`, but rejects only after all promises have settled, so that no work overlaps the next attempt. */
export async function allAfterSettled<T>(work: readonly Promise<T>[]): Promise<T[]> {
  await Promise.allSettled(work);
  return Promise.all(work);
}
