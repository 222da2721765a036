// SPDX-License-Identifier: Apache-2.0
// Stores topics, group members and offsets as records. Each record's ID begins with the topic's name, so all records of
// a topic are in the same shard.
import { topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import type { Revision } from '@shortlink/common/ids.ts';
import { isCount, isListOf, isObjectOf, isOptional, isText } from '@shortlink/common/shape.ts';
import type { Checked } from '@shortlink/common/shape.ts';
import { jsonRecords } from '../../records/json-records.ts';
import { newRecordStore, unlessChanged } from '../../records/records.ts';
import type { RecordStore, StoredRecord } from '../../records/records.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';

export interface TopicRecord extends Checked<typeof isTopic> {}
const isTopic = isObjectOf({ partitions: isCount, contentType: isText, groups: isListOf(isText) });

export interface Member extends Checked<typeof isMember> {}
const isMember = isObjectOf({ id: isText, leaseEndMs: isCount });

/** Members are in the order in which they joined. */
export interface GroupRecord extends Checked<typeof isGroup> {}
const isGroup = isObjectOf({ members: isListOf(isMember) });

export interface OffsetRecord extends Checked<typeof isOffset> {}
const isOffset = isObjectOf({
  /** The number of the next message to deliver. */
  offset: isCount,
  holder: isOptional(isText),
  /**
   * The partition's epoch. The write that claims the partition omits this field, because the new epoch is the revision
   * that this write gives the record (see `epochOf`).
   */
  epoch: isOptional(isCount),
});

export interface TopicStores {
  readonly topics: RecordStore<TopicRecord>;
  readonly groups: RecordStore<GroupRecord>;
  readonly offsets: RecordStore<OffsetRecord>;
}

export function newTopicStores(dependencies: ServiceDependencies): TopicStores {
  return {
    topics: newRecordStore(dependencies, jsonRecords('topic', isTopic)),
    groups: newRecordStore(dependencies, jsonRecords('consumerGroup', isGroup)),
    offsets: newRecordStore(dependencies, jsonRecords('consumerGroup', isOffset)),
  };
}

export interface GroupName {
  readonly topic: string;
  readonly group: string;
}

/** @throws ServiceError invalid */
export function groupId({ topic, group }: GroupName): string {
  return `${checkName('topic', topic)}\0${checkName('group', group)}`;
}

export function offsetId(name: GroupName, partition: number): string {
  return `${groupId(name)}\0${partition}`;
}

/** Revisions never repeat, so an epoch stays unique even if its group is deleted and created again. */
export function epochOf({ value, revision }: StoredRecord<OffsetRecord>): Revision | undefined {
  return value.holder === undefined ? undefined : (value.epoch ?? revision);
}

/** A group's name has no dots, so that the grant `group=TOPIC.GROUP` is unambiguous. @throws ServiceError invalid */
export function checkName(field: 'topic' | 'group' | 'member', name: string): string {
  const form = field === 'group' ? /^[\w-]+$/ : /^[\w-]+(?:\.[\w-]+)*$/;
  if (name.length <= topicLimits.nameMaxLength && form.test(name)) return name;
  const dots = field === 'group' ? '' : ', in parts separated by dots';
  const message = `${field} must be 1 to ${topicLimits.nameMaxLength} ASCII letters, digits, hyphens and underscores${dots}`;
  throw new ServiceError('invalid', message, { field });
}

/** Performs a compare-and-set. Returns the new revision, or undefined if the record had changed. */
export async function swap<T>(
  store: RecordStore<T>,
  { id, revision: ifRevision }: { readonly id: string; readonly revision: Revision },
  value: T,
  { deadlineMs, actor }: WriteOptions,
): Promise<Revision | undefined> {
  return unlessChanged(store.put(id, value, { deadlineMs, actor, ifRevision }));
}
