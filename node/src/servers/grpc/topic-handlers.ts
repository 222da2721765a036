// SPDX-License-Identifier: Apache-2.0
// Implements the gRPC calls for topics and consumer groups (topics.v1).
import { create } from '@bufbuild/protobuf';
import type { DescMessage, MessageInitShape, MessageShape } from '@bufbuild/protobuf';
import type { handleUnaryCall } from '@grpc/grpc-js';
import { Boundary, TopicService } from '@shortlink/proto/topics.ts';
import type { GroupSchema, Holding, ResetOffsetsRequest, TopicSchema } from '@shortlink/proto/topics.ts';
import type { ConsumerGroups, GroupStatus, OffsetReset } from '../../services/data/topics/consumer-groups.ts';
import type { Topic, Topics } from '../../services/data/topics/topics.ts';
import type { WriteOptions } from '../../services/shared/dependencies.ts';
import { contentTypeOf } from '../shared/content-type.ts';
import type { GrpcContext } from './call-context.ts';
import type { RawHandlers } from './raw-service.ts';
import { newMessageOf } from './stream-messages.ts';
import { unary } from './unary.ts';
import { missingField, numberOf, textOf } from './values.ts';

export function topicHandlers(
  context: GrpcContext,
  { topics, groups }: { readonly topics: Topics; readonly groups: ConsumerGroups },
): RawHandlers<typeof TopicService> {
  const { method } = TopicService;
  const handle = <I extends DescMessage, O extends DescMessage>(
    types: { readonly input: I; readonly output: O },
    run: (request: MessageShape<I>, options: WriteOptions) => Promise<MessageInitShape<O> | void>,
  ): handleUnaryCall<Buffer, Buffer> =>
    unary(context, types, async (request, deadlineMs, actor) =>
      create(types.output, (await run(request, { deadlineMs, actor })) ?? undefined),
    );
  return {
    createTopic: handle(method.createTopic, async ({ topic: name, partitions, contentType }, options) => {
      const settings = { name, partitions, contentType: contentTypeOf(contentType) ?? 'application/json' };
      return { topic: topicMessage(await topics.create(settings, options)) };
    }),
    getTopic: handle(method.getTopic, async ({ topic }, options) => ({
      topic: topicMessage(await topics.get(topic, options)),
    })),
    listTopics: handle(method.listTopics, async ({ pageToken }, options) => {
      const page = await topics.list(textOf(pageToken), options);
      return { topics: page.topics.map(topicMessage), nextPageToken: page.next ?? '' };
    }),
    deleteTopic: handle(method.deleteTopic, async ({ topic }, options) => topics.delete(topic, options)),
    append: handle(method.append, async ({ topic, key, messages, idempotencyKey }, options) => {
      const keyed = { ...options, idempotencyKey: textOf(idempotencyKey) };
      const appended = await topics.append(topic, { key, messages: messages.map(newMessageOf) }, keyed);
      return { ...appended, firstNumber: BigInt(appended.firstNumber), nextNumber: BigInt(appended.nextNumber) };
    }),
    heartbeat: handle(method.heartbeat, async ({ held, leaseMs, ...name }, options) => {
      const assignments = await groups.heartbeat(name, { held: held.map(holdingOf), leaseMs }, options);
      return {
        assignments: assignments.map((one) => ({ ...one, epoch: BigInt(one.epoch), offset: BigInt(one.offset) })),
      };
    }),
    commitOffset: handle(method.commitOffset, async (request, options) =>
      groups.commit(request, { ...holdingOf(request), offset: numberOf(request.offset, 'offset') ?? 0 }, options),
    ),
    leaveGroup: handle(method.leaveGroup, async (name, options) => groups.leave(name, options)),
    getGroup: handle(method.getGroup, async (name, options) => ({
      group: groupMessage(await groups.status(name, options)),
    })),
    resetOffsets: handle(method.resetOffsets, async ({ to, partition, ...name }, options) => ({
      group: groupMessage(await groups.reset(name, { to: targetOf(to), partition }, options)),
    })),
    deleteGroup: handle(method.deleteGroup, async (name, options) => groups.delete(name, options)),
  };
}

function holdingOf({ partition, epoch }: Pick<Holding, 'partition' | 'epoch'>): { partition: number; epoch: number } {
  return { partition, epoch: numberOf(epoch, 'epoch') ?? 0 };
}

function targetOf(to: ResetOffsetsRequest['to']): OffsetReset['to'] {
  if (to.case === 'offset') return numberOf(to.value, 'offset') ?? 0;
  if (to.value === Boundary.EARLIEST) return 'earliest';
  if (to.value === Boundary.LATEST) return 'latest';
  throw missingField('to');
}

function topicMessage(topic: Topic): MessageInitShape<typeof TopicSchema> {
  return { ...topic, groups: [...topic.groups] };
}

function groupMessage({ members, lag, partitions }: GroupStatus): MessageInitShape<typeof GroupSchema> {
  return {
    members: [...members],
    lag: BigInt(lag),
    partitions: partitions.map((one) => ({
      ...one,
      member: one.member ?? '',
      offset: BigInt(one.offset),
      nextNumber: BigInt(one.nextNumber),
      lag: BigInt(one.lag),
    })),
  };
}
