// SPDX-License-Identifier: Apache-2.0
// Operations on topics, which are partitioned streams, and on their consumer groups.
import { topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { z } from 'zod';
import { operation } from '../operation.ts';
import { policy } from '../policy.ts';
import { boundedArray, cursor, natural, positive } from '../schemas.ts';

const { maxPartitions, leaseMs } = topicLimits;
const topic = z.string().describe('The topic name. Its partitions are the streams TOPIC.0, TOPIC.1 and so on.');
const group = z.string().describe('The name of the consumer group.');
const member = z.string().describe('An ID that no other running member of the group uses.');
const partition = natural.describe('The partition number, from 0.');
const epoch = natural.describe('Identifies one assignment of the partition.');
const offset = positive.describe('The number of the next message to deliver.');
const stream = z.string().describe('The stream that stores the partition.');
const lag = natural.describe('The number of retained messages from the offset on.');

const topicInfo = z
  .object({ name: z.string(), partitions: positive, contentType: z.string(), groups: z.array(z.string()) })
  .meta({ id: 'Topic' });

const groupStatus = z
  .object({
    topic: z.string(),
    group: z.string(),
    members: z.array(z.string()).describe('The members with an unexpired lease.'),
    lag,
    partitions: z.array(
      z.object({ partition, stream, member: z.string().optional(), offset, nextNumber: positive, lag }),
    ),
  })
  .meta({ id: 'ConsumerGroup' });

const assignment = z
  .object({
    partition,
    stream,
    epoch,
    offset,
    isRevoked: z
      .boolean()
      .describe('If true, commit the processed messages and omit the partition from the next heartbeat.'),
  })
  .meta({ id: 'Assignment' });

const common = { tag: 'topics', errors: ['notFound'], access: 'api' } as const;
const byTopic = { ...common, path: '/api/v1/topics/{topic}', parameters: { topic } } as const;
const groupPath = '/api/v1/topics/{topic}/groups/{group}';
const writingGroup = {
  ...common,
  headers: ['ack'],
  errors: ['notFound', 'preconditionFailed'],
  permissions: policy.group.write,
} as const;

export const topicOperations = {
  listTopics: operation({
    method: 'GET',
    path: '/api/v1/topics',
    tag: 'topics',
    summary: 'List topics',
    parameters: { cursor },
    response: {
      status: 200,
      description: 'A page of topics in name order.',
      schema: z.object({ topics: z.array(topicInfo), nextCursor: z.string().optional() }).meta({ id: 'TopicPage' }),
    },
    access: 'api',
    permissions: policy.stream.list,
  }),
  createTopic: operation({
    ...byTopic,
    method: 'PUT',
    summary: 'Create a topic',
    description: 'Succeeds if the topic already exists with the same settings, which cannot be changed.',
    headers: ['ack'],
    body: z
      .strictObject({
        partitions: natural.meta({ minimum: 1, maximum: maxPartitions }),
        contentType: z.string().optional().describe('Defaults to application/json.'),
      })
      .meta({ id: 'NewTopic' }),
    response: { status: 200, description: 'The topic.', schema: topicInfo },
    errors: ['conflict', 'preconditionFailed'],
    permissions: policy.topic.write,
  }),
  getTopic: operation({
    ...byTopic,
    method: 'GET',
    summary: 'Get a topic and the names of its consumer groups',
    response: { status: 200, description: 'The topic.', schema: topicInfo },
    permissions: policy.topic.read,
  }),
  deleteTopic: operation({
    ...byTopic,
    method: 'DELETE',
    summary: 'Delete a topic with its messages and consumer groups',
    headers: ['ack'],
    response: { status: 204, description: 'The topic was deleted.' },
    permissions: policy.topic.write,
  }),
  appendToTopic: operation({
    ...byTopic,
    method: 'POST',
    path: '/api/v1/topics/{topic}/messages',
    allowsDeepJson: true,
    summary: 'Append messages to one partition of a topic',
    headers: ['idempotencyKey', 'ack'],
    body: z
      .strictObject({
        key: z.string().optional().describe('Messages with the same key go to the same partition, in order.'),
        messages: z.array(z.unknown()).describe('JSON values, or strings if contentType is not JSON.'),
        contentType: z.string().optional().describe('The content type of the topic. Defaults to application/json.'),
      })
      .meta({ id: 'TopicMessages' }),
    response: {
      status: 200,
      description: 'Where the messages were stored.',
      schema: z.object({ partition, firstNumber: positive, nextNumber: positive }).meta({ id: 'TopicAppended' }),
    },
    errors: ['notFound', 'conflict', 'preconditionFailed'],
    permissions: policy.topic.append,
  }),
  getGroup: operation({
    ...common,
    method: 'GET',
    path: groupPath,
    summary: 'Get the members, offsets and lag of a consumer group',
    parameters: { topic, group },
    response: { status: 200, description: 'The group.', schema: groupStatus },
    permissions: policy.group.read,
  }),
  deleteGroup: operation({
    ...writingGroup,
    method: 'DELETE',
    path: groupPath,
    summary: 'Delete a consumer group that has no members',
    parameters: { topic, group },
    response: { status: 204, description: 'The group and its offsets were deleted.' },
  }),
  resetOffsets: operation({
    ...writingGroup,
    method: 'POST',
    path: `${groupPath}:reset`,
    summary: 'Reset the offsets of a consumer group',
    description: 'Running members resume at the new offsets. Creates the group if it does not exist.',
    isIdempotent: true,
    parameters: { topic, group },
    body: z
      .strictObject({
        to: z.union([z.enum(['earliest', 'latest']), positive], 'must be earliest, latest or a message number'),
        partition: partition.optional().describe('Omit it to reset all partitions.'),
      })
      .meta({ id: 'OffsetReset' }),
    response: { status: 200, description: 'The group.', schema: groupStatus },
  }),
  commitOffset: operation({
    ...writingGroup,
    method: 'POST',
    path: `${groupPath}:commit`,
    summary: 'Commit the offset of a partition',
    description: 'Rejected if the partition has been reassigned or reset. A commit never moves an offset back.',
    isIdempotent: true,
    parameters: { topic, group },
    body: z.strictObject({ partition, epoch, offset }).meta({ id: 'OffsetCommit' }),
    response: { status: 204, description: 'The offset is durable.' },
  }),
  heartbeat: operation({
    ...writingGroup,
    method: 'PUT',
    path: `${groupPath}/members/{member}`,
    summary: 'Join a consumer group, or renew the lease of a member',
    description: 'Send it three times per lease. Creates the group if it does not exist.',
    parameters: { topic, group, member },
    body: z
      .strictObject({
        held: boundedArray(z.strictObject({ partition, epoch }), maxPartitions)
          .optional()
          .describe('The assignments that the member is consuming.'),
        leaseMs: natural.optional().meta({ minimum: leaseMs.min, maximum: leaseMs.max, default: leaseMs.default }),
      })
      .meta({ id: 'Heartbeat' }),
    response: {
      status: 200,
      description: 'Every partition that the member holds. It must stop consuming all others.',
      schema: z.object({ assignments: z.array(assignment) }).meta({ id: 'Assignments' }),
    },
  }),
  leaveGroup: operation({
    ...writingGroup,
    method: 'DELETE',
    path: `${groupPath}/members/{member}`,
    summary: 'Remove a member and release its partitions',
    parameters: { topic, group, member },
    response: { status: 204, description: 'The member has left.' },
  }),
};
