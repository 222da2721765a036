// SPDX-License-Identifier: Apache-2.0
// Manages topics and appends to them (`shortlink topic …`).
import { randomUUID } from 'node:crypto';
import type { Topic, TopicAppended } from '@shortlink/client/api.gen.ts';
import { pagesOf } from '@shortlink/client/pages.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { isJson } from '@shortlink/common/data/json-type.ts';
import { topicLimits } from '@shortlink/common/data/topic-limits.ts';
import { clientOf, sendRequest } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags } from '../../client/client-flags.ts';
import { cells } from '../../output/cells.ts';
import { printResult } from '../../output/print-result.ts';
import { mutationFlags } from '../links/link.ts';

export const topicArgument = { name: 'topic', help: 'topic name' } as const;

export const topicCreate = command({
  path: ['topic', 'create'],
  summary: 'Create a topic: a partitioned stream for consumer groups',
  args: [topicArgument],
  flags: {
    partitions: {
      kind: 'int',
      default: 8,
      min: 1,
      max: topicLimits.maxPartitions,
      help: 'Number of partitions, which limits the active members of a group and cannot be changed.',
    },
    'content-type': { kind: 'string', default: 'application/json', help: 'Content type of the messages.' },
    ...ackFlags,
    ...clientFlags,
  },
  run: async ({ flags, args: { topic }, io }) => {
    const body = { partitions: flags.partitions, contentType: flags['content-type'] };
    const created = await clientOf(apiOf(flags)).createTopic({ topic, body });
    printResult(io, flags.output, created, () => topicsText([created]));
  },
});

export const topicList = command({
  path: ['topic', 'list'],
  summary: 'List topics and their consumer groups',
  args: [],
  flags: clientFlags,
  run: async ({ flags, io }) => {
    const topics: Topic[] = [];
    for await (const page of pagesOf(async (cursor) => clientOf(apiOf(flags)).listTopics({ cursor })))
      topics.push(...page.topics);
    printResult(io, flags.output, { topics }, () => topicsText(topics));
  },
});

export const topicAppend = command({
  path: ['topic', 'append'],
  summary: 'Append messages atomically to one partition of a topic',
  args: [
    topicArgument,
    {
      name: 'message',
      help: 'a JSON value, or text',
      repeated: true,
      verbatim: true,
      inputAdvice: 'pass "$(cat)" to append the input',
    },
  ],
  flags: {
    key: { kind: 'string', verbatim: true, help: 'Messages with the same key go to the same partition.' },
    'content-type': { kind: 'string', default: 'application/json', help: 'Content type of the topic.' },
    ...mutationFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    if (args.message.length === 0)
      throw new CliError('usage', 'pass at least one message as an argument; standard input is not read');
    const { key, 'content-type': contentType } = flags;
    // JSON messages are sent verbatim, because parsing them would round large numbers.
    const messages = args.message.map((text) => (isJson(contentType) ? checkedJson(text) : JSON.stringify(text)));
    const appended = (await sendRequest(apiOf(flags), {
      method: 'POST',
      path: `/api/v1/topics/${encodeURIComponent(args.topic)}/messages`,
      headers: { 'content-type': 'application/json', 'idempotency-key': flags['idempotency-key'] ?? randomUUID() },
      body: `${JSON.stringify({ key, contentType }).slice(0, -1)},"messages":[${messages.join(',')}]}`,
    })) as TopicAppended;
    const { partition, firstNumber, nextNumber } = appended;
    const numbers = nextNumber - firstNumber === 1 ? firstNumber : `${firstNumber} to ${nextNumber - 1}`;
    printResult(io, flags.output, appended, () => `appended ${numbers} in partition ${partition}`);
  },
});

export const topicDelete = command({
  path: ['topic', 'delete'],
  summary: 'Delete a topic with its messages and consumer groups',
  args: [topicArgument],
  flags: { ...ackFlags, ...clientFlags },
  run: async ({ flags, args: { topic }, io }) => {
    await clientOf(apiOf(flags)).deleteTopic({ topic });
    printResult(io, flags.output, { topic }, () => `deleted ${topic}`);
  },
});

function checkedJson(text: string): string {
  try {
    JSON.parse(text);
    return text;
  } catch {
    const shown = JSON.stringify(text.slice(0, 40));
    throw new CliError(
      'usage',
      `message ${shown} is not valid JSON; quote it as a JSON string, or pass --content-type`,
    );
  }
}

function topicsText(topics: readonly Topic[]): string {
  return renderTable(
    ['topic', 'partitions', 'content type', 'groups'],
    topics.map(({ name, partitions, contentType, groups }) => cells(name, partitions, contentType, groups.join(', '))),
  );
}
