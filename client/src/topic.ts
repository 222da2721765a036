// SPDX-License-Identifier: Apache-2.0
import type { AckOption } from './api-route.ts';
import type * as Api from './api.gen.ts';
import { Consumer } from './consumer.ts';
import type { ConsumeOptions, ConsumerTools } from './consumer.ts';
import { segmentOf } from './paths.ts';
import { pages } from './stream-pages.ts';
import type { Messages } from './stream-pages.ts';
import type { Transport } from './transport.ts';

export interface TopicAppendOptions extends AckOption {
  /** Messages with the same key go to the same partition. */
  readonly key?: string | undefined;
}

/** Consecutive messages of one partition. */
export interface PartitionMessages<T> extends Omit<Messages<T>, 'next'> {
  readonly partition: number;
}

/** A partitioned stream of JSON values. Use `api` to inspect and reset its consumer groups. */
export class Topic<T> {
  readonly #transport: Transport;
  readonly #name: string;

  constructor(transport: Transport, name: string) {
    this.#transport = transport;
    this.#name = name;
  }

  /** Succeeds if the topic already exists with this number of partitions. */
  async create(partitions: number): Promise<void> {
    await this.#transport.api.createTopic({ topic: this.#name, body: { partitions } });
  }

  /** Appends the messages atomically and exactly once to one partition. */
  async append(messages: readonly T[], { key, ack }: TopicAppendOptions = {}): Promise<Api.TopicAppended> {
    return this.#transport.api.appendToTopic({ topic: this.#name, body: { key, messages }, ack });
  }

  /**
   * Joins a consumer group and passes the messages of this member's partitions to `handler`, in order for each partition.
   * They are committed when it returns. Runs until `options.signal` is aborted, and rejects if the handler throws.
   */
  async consume(
    options: ConsumeOptions,
    handler: (batch: PartitionMessages<T>) => Promise<void> | void,
  ): Promise<void> {
    const transport = this.#transport;
    const follow: ConsumerTools['follow'] = async ({ stream, partition, offset: from }, signal, deliver) => {
      for await (const { messages, gone } of pages<T>(
        transport,
        `/streams/${segmentOf(stream)}`,
        { from, signal },
        true,
      ))
        await deliver(messages.at(-1)?.number, async () => handler({ partition, messages, gone }));
    };
    await new Consumer({ api: transport.api, topic: this.#name, follow }, options).run(options.signal);
  }
}
