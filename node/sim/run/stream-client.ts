// SPDX-License-Identifier: Apache-2.0
import { utf8 } from '@shortlink/common/bytes.ts';
import type { StreamResult } from '../../src/core/statemachine/results/stream-result.ts';
import type { StreamSettings } from '../../src/core/statemachine/rows/stream-head.ts';
import { keepAll } from '../../src/core/statemachine/rows/stream-retention.ts';
import type { Retention } from '../../src/core/statemachine/rows/stream-retention.ts';
import type { Append, StreamChange, StreamService } from '../../src/services/data/streams/streams.ts';
import type { Coverage } from '../checkers/coverage.ts';
import { StreamChecker } from '../checkers/stream-checker.ts';
import type { Observation } from '../checkers/stream-checker.ts';
import type { SentBatch } from '../checkers/stream-order.ts';
import type { SimNode } from '../process/sim-node.ts';
import type { SimRandom } from '../world/sim-random.ts';
import { callNode } from './call-node.ts';
import type { Connections } from './call-node.ts';

export interface StreamConnections extends Connections {
  readonly nodes: readonly SimNode[];
  readonly coverage: Coverage;
}

const create: StreamSettings = {
  contentType: 'text/plain',
  ttlSeconds: undefined,
  expiresAtMs: undefined,
  startsClosed: false,
};
const batchMaxMessages = 3;
/** Small enough that reading a stream takes several pages. */
const pageMaxBytes = 1000;
/** The maximum number of read attempts after all faults are healed. */
const finalTries = 8;

/** The state that all clients of a stream share: its name, its checker, and access to the nodes. */
export class StreamClient {
  readonly name: string;
  readonly checker: StreamChecker;
  readonly #connections: StreamConnections;
  #requests = 0;
  isStopped = false;
  /** The nodes of the cluster that currently stores the stream. */
  #nodes: readonly SimNode[];

  constructor(name: string, connections: StreamConnections) {
    this.name = name;
    this.#nodes = connections.nodes;
    this.#connections = connections;
    this.checker = new StreamChecker(name, connections.violations, () => connections.world.nowUs);
  }

  async sleep(maxUs: number, random: SimRandom): Promise<void> {
    await this.#connections.world.sleep(random.int(maxUs));
  }

  /** Returns a batch of unique messages. */
  newBatch(random: SimRandom, more: Omit<SentBatch, 'texts' | 'sentUs'> = {}): SentBatch {
    const id = ++this.#requests;
    const texts = Array.from({ length: random.between(1, batchMaxMessages) }, (_, i) => `m${id}.${i}`);
    const batch = { ...more, texts, sentUs: this.#connections.world.nowUs };
    this.checker.sends(batch);
    return batch;
  }

  /** Makes one attempt to append through a random node. Returns undefined if the outcome is unknown. */
  async append(
    { texts, expected, fence, producer }: SentBatch,
    random: SimRandom,
    idempotencyKey?: string,
  ): Promise<StreamResult | undefined> {
    const messages = texts.map((text) => ({ headers: [], value: utf8(text) }));
    const append: Append = {
      messages,
      create,
      expected,
      producer,
      fence: fence === undefined ? undefined : `f${fence}`,
    };
    return this.#request(random, `append ${texts.join()}`, async (streams, deadlineMs) =>
      streams.append(this.name, append, { deadlineMs, idempotencyKey }),
    );
  }

  /**
   * Retries an append with the same idempotency key until a node responds. `mayReject` decides which rejections are
   * justified.
   */
  async appendOnce(
    batch: SentBatch,
    random: SimRandom,
    mayReject: (result: StreamResult) => boolean,
  ): Promise<StreamResult> {
    const observation = this.checker.observe();
    const idempotencyKey = `${this.name} ${batch.texts[0]}`;
    const result = await this.#retry(random, async () => this.append(batch, random, idempotencyKey));
    if (result.verdict === 'done') this.checker.wrote(batch, result, observation);
    else this.checker.rejected(batch, result, mayReject(result));
    return result;
  }

  /** Retries a stream change with the same idempotency key until a node responds. */
  async change(change: StreamChange, random: SimRandom): Promise<StreamResult> {
    const idempotencyKey = `${this.name} change ${++this.#requests}`;
    return this.#retry(random, async () =>
      this.#request(random, JSON.stringify(change), async (streams, deadlineMs) =>
        streams.change(this.name, change, { deadlineMs, idempotencyKey }),
      ),
    );
  }

  /** Trims the messages before `number`, or deletes the stream if `number` is undefined. */
  async cut(number: number | undefined, random: SimRandom): Promise<void> {
    const cut = this.checker.trimming(number ?? Infinity);
    const change: StreamChange = number === undefined ? { action: 'delete' } : { action: 'trim', number };
    this.checker.wasTrimmed(cut, await this.change(change, random));
  }

  /** Creates the stream and sets its retention. */
  async limit(retention: Partial<Retention>, random: SimRandom): Promise<void> {
    this.checker.limits.requested(retention);
    const empty = { texts: [], sentUs: 0 };
    await this.#retry(random, async () => this.append(empty, random, `${this.name} is created`));
    await this.change({ action: 'keep', retention: { ...keepAll, ...retention } }, random);
    this.checker.limits.wasSet();
  }

  /** Reads the whole stream through one node. Returns false if the node does not respond. */
  async readThrough(node: SimNode): Promise<boolean> {
    const observation = this.checker.observe();
    let triesLeft = finalTries;
    for (let from = 1; triesLeft > 0;) {
      const page = await callNode(this.#connections, node, async ({ streams, deadlineMs }) => {
        const options = { deadlineMs, consistency: 'linearizable', maxBytes: pageMaxBytes } as const;
        return (await streams.read(this.name, from, options)) ?? 'missing';
      });
      if (page === 'missing') {
        this.checker.isMissing(observation);
        return true;
      }
      if (page === undefined) {
        triesLeft--;
        await this.#connections.world.sleep(500_000);
        continue;
      }
      this.checker.recordPage(page, from, observation);
      this.#connections.coverage.streamRead(page, from);
      if (page.isAtEnd) return true;
      from = page.next;
    }
    return false;
  }

  /** Switches to a restored cluster. That cluster must contain at least the messages that `observation` records. */
  resume(nodes: readonly SimNode[], observation: Observation): void {
    this.#nodes = nodes;
    this.checker.rewound(observation);
  }

  async #retry(random: SimRandom, attempt: () => Promise<StreamResult | undefined>): Promise<StreamResult> {
    for (;;) {
      const result = await attempt();
      if (result !== undefined) return result;
      await this.sleep(400_000, random);
    }
  }

  async #request(
    random: SimRandom,
    what: string,
    operation: (streams: StreamService, deadlineMs: number) => Promise<StreamResult>,
  ): Promise<StreamResult | undefined> {
    const { world } = this.#connections;
    const node = random.pick(this.#nodes.filter(({ lastNodeId }) => lastNodeId !== undefined));
    world.note('stream', `${this.name} ${node.name} ${what}`);
    const result = await callNode(this.#connections, node, async ({ streams, deadlineMs }) =>
      operation(streams, deadlineMs),
    );
    if (result !== undefined) this.#connections.coverage.streamVerdict(result.verdict);
    world.note('stream response', `${this.name} ${what} ${JSON.stringify(result)}`);
    return result;
  }
}
