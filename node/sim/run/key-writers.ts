// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import type { KvWriteResult, KvWriteRequest } from '../../src/services/data/kv/write-many.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { History, OperationInput, RecordedOperation } from '../world/history.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';
import { rejectionOf, retryableKinds } from './rejections.ts';

export interface KeyWritersOptions extends Connections {
  readonly nodes: readonly SimNode[];
  readonly history: History;
  /** The first writer's process number in the history. */
  readonly firstProcess: number;
  /** Mean time that a writer waits between two requests. */
  readonly thinkMs: number;
  /** False if the run has no key writers. */
  readonly isWanted: boolean;
}

const writers = 2;
const writesMax = 5;
const keysPerSet = 4;
/** Writers switch to new keys after this many requests, so that each key's history stays short enough to check. */
const requestsPerKeySet = 4;

/**
 * Simulates clients that write several keys in one request. The node combines all writes to a shard into one log
 * command, and generates the command's idempotency key itself. A client therefore cannot learn the outcome of a write
 * by retrying it.
 */
export class KeyWriters {
  readonly #options: KeyWritersOptions;
  #requests = 0;
  #values = 0;
  #running = 0;
  #isStopped = false;

  constructor(options: KeyWritersOptions) {
    this.#options = options;
  }

  get isIdle(): boolean {
    return this.#running === 0;
  }

  start(): void {
    if (!this.#options.isWanted) return;
    for (let writer = 0; writer < writers; writer++) {
      this.#running++;
      void this.#run(writer, this.#options.world.random(`key writer ${writer}`)).finally(() => {
        this.#running--;
      });
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #run(writer: number, random: SimRandom): Promise<void> {
    const { world, nodes, history, firstProcess, thinkMs } = this.#options;
    for (;;) {
      await world.sleep(random.int(2 * thinkMs * 1_000));
      if (this.#isStopped) return;
      const started = nodes.filter(({ lastNodeId }) => lastNodeId !== undefined);
      const inputs = this.#nextInputs(random);
      const operations = inputs.map((input, i) => history.call('kv', firstProcess + writer * writesMax + i, input));
      await this.#write(random.pick(started), operations);
      for (const operation of operations) if (operation.output === undefined) history.giveUp(operation);
    }
  }

  /** Returns writes to a few keys, which usually belong to one shard. */
  #nextInputs(random: SimRandom): readonly OperationInput[] {
    const set = Math.floor(this.#requests++ / requestsPerKeySet);
    return Array.from({ length: random.between(2, writesMax) }, (): OperationInput => {
      const key = `${'bks'[set % 3]}m${set}-${random.int(keysPerSet)}`;
      const value = `m${this.#values++}`;
      const choice = random.int(100);
      if (choice < 15) return { f: 'delete', key };
      return choice < 30 ? { f: 'cas', key, from: null, to: value } : { f: 'put', key, value };
    });
  }

  async #write(node: SimNode, operations: readonly RecordedOperation[]): Promise<void> {
    let isOver = false;
    await callNode(this.#options, node, async (gateway) =>
      gateway.writeKeys(operations.map(requestOf), (i, response) => {
        const operation = operations[i];
        if (operation !== undefined && !isOver) this.#recordResult(operation, response);
      }),
    );
    isOver = true;
  }

  #recordResult(operation: RecordedOperation, response: KvWriteResult): void {
    const { history, violations } = this.#options;
    if (response.ok) {
      const isAbsent = operation.input.f === 'delete' && !response.written.existed;
      return history.response(operation, { result: isAbsent ? 'absent' : 'ok' });
    }
    const rejection = rejectionOf(response.error);
    if (rejection !== undefined) history.response(operation, rejection);
    else if (!retryableKinds.has(response.error.kind))
      violations.add('responses', `a client got an unexpected failure: ${String(response.error)}`);
  }
}

function requestOf({ input }: RecordedOperation): KvWriteRequest {
  const key = utf8(input.key);
  if (input.f === 'cas') return { key, value: utf8(input.to), ifRevision: 0 };
  return { key, value: input.f === 'put' ? utf8(input.value) : undefined };
}
