// SPDX-License-Identifier: Apache-2.0
// Implements the operations on topics and consumer groups.
import type { topicOperations } from '@shortlink/api/resources/topics.ts';
import type { ConsumerGroups } from '../../../services/data/topics/consumer-groups.ts';
import type { Topics } from '../../../services/data/topics/topics.ts';
import { valueCosts } from '../../memory/body-cost.ts';
import { contentTypeOf } from '../../shared/content-type.ts';
import type { Handlers } from '../request/handler.ts';
import { compactJson } from '../request/json-source.ts';
import { appendOf } from './change-handlers.ts';

export function topicHandlers(topics: Topics, groups: ConsumerGroups): Handlers<typeof topicOperations> {
  return {
    listTopics: async ({ cursor }, { options }) => {
      const page = await topics.list(cursor, options);
      return { topics: page.topics, nextCursor: page.next };
    },
    createTopic: async ({ topic: name, body: { partitions, contentType } }, { options }) =>
      topics.create({ name, partitions, contentType: contentTypeOf(contentType) ?? 'application/json' }, options),
    getTopic: async ({ topic }, { options }) => topics.get(topic, options),
    deleteTopic: async ({ topic }, { options }) => topics.delete(topic, options),
    appendToTopic: async ({ topic, body }, { options, bodyText, reserveValues }) => {
      await reserveValues(valueCosts.message * body.messages.length);
      const { messages, contentType } = appendOf(body, '', compactJson(bodyText));
      return topics.append(topic, { key: body.key, messages, contentType }, options);
    },
    getGroup: async (name, { options }) => groups.status(name, options),
    deleteGroup: async (name, { options }) => groups.delete(name, options),
    resetOffsets: async ({ body, ...name }, { options }) => groups.reset(name, body, options),
    commitOffset: async ({ body, ...name }, { options }) => groups.commit(name, body, options),
    heartbeat: async ({ body: { held = [], leaseMs }, ...name }, { options }) => ({
      assignments: await groups.heartbeat(name, { held, leaseMs }, options),
    }),
    leaveGroup: async (name, { options }) => groups.leave(name, options),
  };
}
