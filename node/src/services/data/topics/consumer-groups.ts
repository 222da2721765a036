// SPDX-License-Identifier: Apache-2.0
// Shares the partitions of a topic among the members of a group. There is no coordinator: any node serves any request
// with compare-and-set writes. A member renews its lease with heartbeats, and each heartbeat claims or releases
// partitions for that member. A claim gives the partition a new epoch, and a commit must present the current epoch.
// Clocks decide only when a partition is taken over, never whether a commit is valid.
import { partitionStream, topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { ServiceError } from '@shortlink/common/errors.ts';
import { isFuture } from '../../../core/cluster/retention-hold.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import type { StoredRecord } from '../../records/records.ts';
import { linearizable } from '../../shared/dependencies.ts';
import type { ServiceDependencies, WriteOptions } from '../../shared/dependencies.ts';
import type { StreamService } from '../streams/streams.ts';
import { planAssignment } from './assignment-plan.ts';
import type { Holding } from './assignment-plan.ts';
import { checkName, epochOf, groupId, newTopicStores, offsetId, swap } from './topic-records.ts';
import type { GroupName, Member, OffsetRecord, TopicStores } from './topic-records.ts';
import type { Topic, Topics } from './topics.ts';

export interface MemberName extends GroupName {
  readonly member: string;
}

export interface Heartbeat {
  readonly held: readonly Holding[];
  readonly leaseMs?: number | undefined;
}

export interface Assignment extends Holding {
  readonly stream: string;
  readonly offset: number;
  /** The member must commit what it has processed, and then omit the partition from its heartbeats. */
  readonly isRevoked: boolean;
}

export interface OffsetReset {
  readonly to: 'earliest' | 'latest' | number;
  /** If undefined, all partitions are reset. */
  readonly partition?: number | undefined;
}

export interface PartitionStatus {
  readonly partition: number;
  readonly stream: string;
  readonly member: string | undefined;
  readonly offset: number;
  readonly nextNumber: number;
  readonly lag: number;
}

export interface GroupStatus extends GroupName {
  readonly members: readonly string[];
  readonly lag: number;
  readonly partitions: readonly PartitionStatus[];
}

type StoredOffset = StoredRecord<OffsetRecord>;

export class ConsumerGroups {
  readonly #dependencies: ServiceDependencies;
  readonly #topics: Topics;
  readonly #streams: StreamService;
  readonly #stores: TopicStores;

  constructor(dependencies: ServiceDependencies, topics: Topics, streams: StreamService) {
    this.#dependencies = dependencies;
    this.#topics = topics;
    this.#streams = streams;
    this.#stores = newTopicStores(dependencies);
  }

  /** Joins the group or renews the lease, and returns every partition that the member holds. Creates the group if necessary. */
  async heartbeat(
    name: MemberName,
    { held, leaseMs }: Heartbeat,
    options: WriteOptions,
  ): Promise<readonly Assignment[]> {
    const member = { id: checkName('member', name.member), leaseEndMs: this.#leaseEndMs(leaseMs) };
    const call = callOf(options);
    const topic = await this.#topics.withGroup(name, call);
    // Read the offsets before the member list. Every holder named in an offset record then joined before the member
    // list was read, so a new member cannot be mistaken for an expired one.
    const offsets = await this.#offsets(topic, name, call);
    const members = await this.#changeMembers(name, (live) => withMember(live, member), call);
    const claims = offsets.map((one) => ({ holder: one.value.holder, epoch: epochOf(one) }));
    const plan = planAssignment(member.id, members, claims, held);
    const assignments = offsets.map(async (stored, partition): Promise<Assignment[]> => {
      const { offset } = stored.value;
      const isRevoked = plan.revoke.includes(partition);
      let epoch = isRevoked || plan.keep.includes(partition) ? epochOf(stored) : undefined;
      // If a compare-and-set below loses a race, the next heartbeat plans that partition again.
      if (plan.claim.includes(partition))
        epoch = await swap(this.#stores.offsets, stored, { offset, holder: member.id }, call);
      if (plan.release.includes(partition)) await swap(this.#stores.offsets, stored, { offset }, call);
      const stream = partitionStream(name.topic, partition);
      return epoch === undefined ? [] : [{ partition, stream, epoch, offset, isRevoked }];
    });
    return (await Promise.all(assignments)).flat();
  }

  /** Removes a member and releases its partitions, so that the others need not wait for its lease to expire. */
  async leave(name: MemberName, options: WriteOptions): Promise<void> {
    const call = callOf(options);
    const topic = await this.#topicOf(name, call);
    await this.#changeMembers(name, (live) => live.filter(({ id }) => id !== name.member), call);
    const held = (await this.#offsets(topic, name, call)).filter(({ value }) => value.holder === name.member);
    await Promise.all(held.map(async (one) => swap(this.#stores.offsets, one, { offset: one.value.offset }, call)));
  }

  /** Stores the number of the next message to deliver. @throws ServiceError preconditionFailed for an outdated epoch */
  async commit(name: GroupName, commit: Holding & { readonly offset: number }, options: WriteOptions): Promise<void> {
    const { partition, epoch, offset } = commit;
    const call = callOf(options);
    await this.#checkedOffset(await this.#topicOf(name, call), partition, offset, call);
    const change = (stored: StoredOffset | undefined): OffsetRecord => {
      // A delayed request must not move the offset back.
      if (stored !== undefined && epochOf(stored) === epoch)
        return { ...stored.value, epoch, offset: Math.max(stored.value.offset, offset) };
      const message = `partition ${partition} was reassigned or reset after epoch ${epoch}; stop consuming it and send a heartbeat`;
      throw new ServiceError('preconditionFailed', message, { field: 'epoch' });
    };
    await this.#stores.offsets.update(offsetId(name, partition), change, call);
  }

  /**
   * Moves offsets and invalidates their epochs, so that running members resume at the new offsets. Creates the group if
   * necessary.
   */
  async reset(name: GroupName, { to, partition }: OffsetReset, options: WriteOptions): Promise<GroupStatus> {
    const call = callOf(options);
    const topic = await this.#topics.get(name.topic, call);
    const partitions = partition === undefined ? Array.from({ length: topic.partitions }, (_, i) => i) : [partition];
    const resets = await Promise.all(
      partitions.map(async (one) => [offsetId(name, one), await this.#checkedOffset(topic, one, to, call)] as const),
    );
    await this.#topics.withGroup(name, call);
    await Promise.all(resets.map(async ([id, offset]) => this.#stores.offsets.put(id, { offset }, call)));
    return this.status(name, call);
  }

  /** @throws ServiceError notFound */
  async status(name: GroupName, options: CallOptions): Promise<GroupStatus> {
    const call = callOf(options);
    const topic = await this.#topicOf(name, call);
    const group = await this.#stores.groups.get(groupId(name), linearizable(call));
    const members = this.#live(group?.value.members).map(({ id }) => id);
    const partitions = await Promise.all(
      (await this.#offsets(topic, name, call)).map(async ({ value }, partition): Promise<PartitionStatus> => {
        const stream = partitionStream(name.topic, partition);
        const { first = 1, next = 1 } = (await this.#streams.head(stream, linearizable(call))) ?? {};
        const member = members.find((id) => id === value.holder);
        const lag = Math.max(0, next - Math.max(first, value.offset));
        return { partition, stream, member, offset: value.offset, nextNumber: next, lag };
      }),
    );
    const lag = partitions.reduce((sum, one) => sum + one.lag, 0);
    return { topic: name.topic, group: name.group, members, lag, partitions };
  }

  /**
   * @throws ServiceError preconditionFailed if the group has members, because the members would recreate the group and
   * consume the topic from the beginning
   */
  async delete(name: GroupName, options: WriteOptions): Promise<void> {
    const call = callOf(options);
    const { members } = await this.status(name, call);
    if (members.length > 0)
      throw new ServiceError('preconditionFailed', `the group has members (${members.join(', ')}); stop them first`);
    await this.#topics.removeGroup(await this.#topicOf(name, call), name.group, call);
  }

  async #topicOf({ topic: name, group }: GroupName, options: CallOptions): Promise<Topic> {
    const topic = await this.#topics.get(name, options);
    if (topic.groups.includes(checkName('group', group))) return topic;
    throw new ServiceError('notFound', `topic "${name}" has no consumer group "${group}"`, { field: 'group' });
  }

  /** A partition without a record has revision 0 and starts at its first message. */
  async #offsets({ partitions }: Topic, name: GroupName, options: CallOptions): Promise<readonly StoredOffset[]> {
    return Promise.all(
      Array.from({ length: partitions }, async (_, partition) => {
        const id = offsetId(name, partition);
        const stored = await this.#stores.offsets.get(id, linearizable(options));
        return stored ?? { id, revision: 0, expiresAtMs: undefined, value: { offset: 1 } };
      }),
    );
  }

  /** Resolves and validates an offset. An offset beyond the end of the partition would silently skip messages. */
  async #checkedOffset(topic: Topic, partition: number, to: OffsetReset['to'], options: CallOptions): Promise<number> {
    if (partition >= topic.partitions)
      throw new ServiceError('invalid', `partition must be 0 to ${topic.partitions - 1}`, { field: 'partition' });
    const stream = partitionStream(topic.name, partition);
    const head = await this.#streams.head(stream, linearizable(options));
    if (head === undefined) throw new ServiceError('notFound', `stream "${stream}" does not exist`);
    if (typeof to === 'string') return to === 'earliest' ? head.first : head.next;
    if (to >= 1 && to <= head.next) return to;
    const message = `offset must be 1 to ${head.next}, which is the end of partition ${partition}`;
    throw new ServiceError('invalid', message, { field: 'offset' });
  }

  /** Drops expired members, applies `change`, and returns the IDs of the resulting members. */
  async #changeMembers(
    name: GroupName,
    change: (live: readonly Member[]) => readonly Member[],
    options: WriteOptions,
  ): Promise<readonly string[]> {
    const { groups } = this.#stores;
    const { value: group } = await groups.update(
      groupId(name),
      (old) => ({ members: change(this.#live(old?.value.members)) }),
      options,
    );
    return group.members.map(({ id }) => id);
  }

  #live(members: readonly Member[] = []): readonly Member[] {
    const nowMs = this.#dependencies.clock.nowMs();
    return members.filter(
      ({ leaseEndMs }) => leaseEndMs > nowMs && !isFuture(leaseEndMs - topicLimits.leaseMs.max, nowMs),
    );
  }

  #leaseEndMs(leaseMs: number = topicLimits.leaseMs.default): number {
    const { min, max } = topicLimits.leaseMs;
    if (leaseMs >= min && leaseMs <= max) return Math.ceil(this.#dependencies.clock.nowMs() + leaseMs);
    throw new ServiceError('invalid', `leaseMs must be ${min} to ${max}`, { field: 'leaseMs' });
  }
}

/** Omits the request's idempotency key and conditions, which do not apply to its individual writes. */
function callOf({ deadlineMs, actor }: WriteOptions): WriteOptions {
  return { deadlineMs, actor };
}

function withMember(members: readonly Member[], member: Member): readonly Member[] {
  const index = members.findIndex(({ id }) => id === member.id);
  if (index >= 0) return members.with(index, member);
  if (members.length < topicLimits.maxMembers) return [...members, member];
  throw new ServiceError('preconditionFailed', `a consumer group can have at most ${topicLimits.maxMembers} members`);
}
