// SPDX-License-Identifier: Apache-2.0
import { randomUUID } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '@shortlink/common/assert.ts';
import { checkHistory } from '../checkers/check-history.ts';
import { formatContradiction } from '../checkers/explain.ts';
import type { HistoryEvent } from '../checkers/models/history.ts';
import { kvModel } from '../checkers/models/kv.ts';
import type { KvOutput } from '../checkers/models/kv.ts';
import { KeysApi } from './keys-api.ts';
import type { KeyInput } from './keys-api.ts';
import { Recorder } from './recorder.ts';

const keys = 4;
const pauseMs = 60;
const retryPauseMs = 200;
/**
 * Each client switches to new keys after this many operations. This keeps the history of each key short, because the
 * checker must try many orderings of operations whose outcome is unknown.
 */
const operationsPerKeys = 50;

/**
 * Clients that read, put and delete the same few keys through all nodes. The history of these operations must be
 * linearizable.
 */
export class KeyWorkload implements AsyncDisposable {
  readonly #nodes: readonly KeysApi[];
  readonly #recorder = new Recorder<KeyInput, KvOutput>();
  readonly #end = new AbortController();
  readonly #prefix = randomUUID().slice(0, 8);
  readonly #clients: Promise<void>[];

  constructor(nodes: readonly { readonly grpc: string }[], clients = 3) {
    this.#nodes = nodes.map(({ grpc }) => new KeysApi(grpc));
    this.#clients = Array.from({ length: clients }, async (_, client) => this.#run(client));
  }

  get history(): readonly HistoryEvent<KeyInput, KvOutput>[] {
    return this.#recorder.events;
  }

  async stop(): Promise<void> {
    this.#end.abort();
    await Promise.all(this.#clients);
    for (const node of this.#nodes) node[Symbol.dispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }

  /** Checks the history, and returns the violations. */
  problems(): readonly string[] {
    const verdict = checkHistory(this.history, kvModel(null));
    if (verdict.verdict === 'not linearizable') return [formatContradiction(verdict.firstImpossible)];
    return verdict.verdict === 'undecided'
      ? [`the checker could not decide whether the history of the key ${verdict.key} is linearizable`]
      : [];
  }

  async #run(client: number): Promise<void> {
    for (let i = 0; !this.#end.signal.aborted; i++) {
      const node = defined(this.#nodes[(client + i) % this.#nodes.length], 'a node');
      const hasResponse = await this.#recorder.record(client, this.#input(client, i), async (input) =>
        node.call(input, randomUUID()),
      );
      await sleep(hasResponse ? pauseMs : retryPauseMs);
    }
  }

  #input(client: number, i: number): KeyInput {
    const key = `${this.#prefix}-${Math.floor(i / operationsPerKeys)}-${Math.floor(Math.random() * keys)}`;
    const draw = Math.random();
    if (draw < 0.4) return { f: 'put', key, value: `${client}-${i}` };
    return draw < 0.5 ? { f: 'delete', key } : { f: 'get', key };
  }
}
