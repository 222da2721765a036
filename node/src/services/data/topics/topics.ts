// SPDX-License-Identifier: Apache-2.0
// A topic consists of a fixed number of ordinary streams, called partitions, and a record that stores how many there
// are. Consumers read the partitions through the stream APIs. See
// docs/adr/0056-consumer-groups-are-records-with-epochs.md.
import { fitsUtf8, utf8 } from '@shortlink/common/bytes.ts';
import { partitionStream, topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { MutationOptions, ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import { rejectionOf, written } from '../streams/stream-errors.ts';
import type { Append, StreamService } from '../streams/streams.ts';
import { checkName, groupId, newTopicStores, offsetId } from './topic-records.ts';
import type { GroupName, TopicRecord, TopicStores } from './topic-records.ts';

export interface Topic extends TopicRecord {
  readonly name: string;
}

export interface TopicAppend extends Pick<Append, 'messages' | 'contentType'> {
  /** Messages with the same key go to the same partition. */
  readonly key: string | undefined;
}

export interface Appended {
  readonly partition: number;
  readonly firstNumber: number;
  readonly nextNumber: number;
}

const pageSize = 100;

export class Topics {
  readonly #dependencies: ServiceDependencies;
  readonly #streams: StreamService;
  readonly #stores: TopicStores;

  constructor(dependencies: ServiceDependencies, streams: StreamService) {
    this.#dependencies = dependencies;
    this.#streams = streams;
    this.#stores = newTopicStores(dependencies);
  }

  /**
   * Creates a topic. Also succeeds if the topic already exists with the same settings.
   * @throws ServiceError conflict if the topic exists with different settings
   */
  async create({ name, partitions, contentType }: Omit<Topic, 'groups'>, options: WriteOptions): Promise<Topic> {
    const { maxPartitions } = topicLimits;
    if (partitions < 1 || partitions > maxPartitions)
      throw new ServiceError('invalid', `partitions must be 1 to ${maxPartitions}`, { field: 'partitions' });
    const call = { deadlineMs: options.deadlineMs, actor: options.actor };
    const checked = (topic: TopicRecord = { partitions, contentType, groups: [] }): TopicRecord => {
      if (topic.partitions === partitions && topic.contentType === contentType) return topic;
      const message = `topic "${name}" already exists with ${topic.partitions} partitions of ${topic.contentType}, which cannot be changed`;
      throw new ServiceError('conflict', message);
    };
    checked((await this.#stores.topics.get(checkName('topic', name), linearizable(call)))?.value);
    // The record is written last, so a topic that exists has all its partitions.
    const create = { contentType, ttlSeconds: undefined, expiresAtMs: undefined, startsClosed: false };
    await Promise.all(
      streamsOf({ name, partitions }).map(async (stream) => {
        const error = rejectionOf(
          await this.#streams.append(stream, { messages: [], create, onlyCreates: true }, call),
        );
        if (error !== undefined) throw new ServiceError(error.kind, `partition "${stream}": ${error.message}`);
      }),
    );
    const { value } = await this.#stores.topics.update(name, (current) => checked(current?.value), call);
    return { name, ...value };
  }

  /** @throws ServiceError notFound */
  async get(name: string, options: CallOptions): Promise<Topic> {
    const topic = await this.#stores.topics.get(checkName('topic', name), linearizable(options));
    if (topic === undefined) throw noSuchTopic(name);
    return { name, ...topic.value };
  }

  async list(
    after: string | undefined,
    options: CallOptions,
  ): Promise<{ readonly topics: readonly Topic[]; readonly next: string | undefined }> {
    const { records, next } = await this.#stores.topics.list({ after, limit: pageSize }, linearizable(options));
    return { topics: records.map(({ id, value }) => ({ name: id, ...value })), next };
  }

  /** Deletes the record last, so that an interrupted call can be repeated. */
  async delete(name: string, { deadlineMs, actor }: WriteOptions): Promise<void> {
    const topic = await this.get(name, { deadlineMs });
    await Promise.all(
      streamsOf(topic).map(async (stream) => this.#streams.change(stream, { action: 'delete' }, { deadlineMs, actor })),
    );
    for (const group of topic.groups) await this.removeGroup(topic, group, { deadlineMs, actor });
    await this.#stores.topics.delete(name, { deadlineMs, actor });
  }

  async append(name: string, { key, ...append }: TopicAppend, options: MutationOptions): Promise<Appended> {
    if (append.messages.length === 0)
      throw new ServiceError('invalid', 'messages must not be empty', { field: 'messages' });
    if (!fitsUtf8(key ?? '', topicLimits.keyMaxBytes))
      throw new ServiceError('invalid', `key must be at most ${topicLimits.keyMaxBytes} bytes`, { field: 'key' });
    const { random, sha256 } = this.#dependencies;
    const { partitions } = await this.get(name, options);
    // If there is no message key, hash the idempotency key, so that a retry reaches the partition that stored the
    // result of the first attempt.
    const hashed = key ?? options.idempotencyKey;
    const hash = hashed === undefined ? random.bytes(4) : sha256(utf8(hashed));
    const partition = new DataView(hash.buffer, hash.byteOffset).getUint32(0) % partitions;
    const { first, next } = written(await this.#streams.append(partitionStream(name, partition), append, options));
    return { partition, firstNumber: first, nextNumber: next };
  }

  /** Returns the topic, after adding the group to it if necessary. */
  async withGroup({ topic: name, group }: GroupName, options: WriteOptions): Promise<Topic> {
    checkName('group', group);
    const topic = await this.get(name, options);
    if (topic.groups.includes(group)) return topic;
    return this.#changeGroups(name, options, (groups) => {
      if (groups.includes(group)) return groups;
      if (groups.length < topicLimits.maxGroups) return [...groups, group].toSorted();
      const message = `a topic can have at most ${topicLimits.maxGroups} consumer groups; delete one that is unused`;
      throw new ServiceError('preconditionFailed', message);
    });
  }

  /** Deletes a group's members and offsets. */
  async removeGroup({ name: topic, partitions }: Topic, group: string, options: WriteOptions): Promise<void> {
    const { groups, offsets } = this.#stores;
    await Promise.all([
      groups.delete(groupId({ topic, group }), options),
      ...Array.from({ length: partitions }, async (_, i) => offsets.delete(offsetId({ topic, group }, i), options)),
    ]);
    await this.#changeGroups(topic, options, (names) => names.filter((one) => one !== group));
  }

  async #changeGroups(
    name: string,
    options: WriteOptions,
    change: (groups: readonly string[]) => readonly string[],
  ): Promise<Topic> {
    const { value: topic } = await this.#stores.topics.update(
      name,
      (current) => {
        if (current === undefined) throw noSuchTopic(name);
        return { ...current.value, groups: change(current.value.groups) };
      },
      options,
    );
    return { name, ...topic };
  }
}

function streamsOf({ name, partitions }: Pick<Topic, 'name' | 'partitions'>): readonly string[] {
  return Array.from({ length: partitions }, (_, partition) => partitionStream(name, partition));
}

function noSuchTopic(name: string): ServiceError {
  return new ServiceError('notFound', `topic "${name}" does not exist`, { field: 'topic' });
}
