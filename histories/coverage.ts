// SPDX-License-Identifier: Apache-2.0
// Lists the operations and commands that the histories must use. One that is added to the product is required
// automatically, until it gets a step or a reason here.
import type { tags } from '../api/src/operation.ts';
import { operations } from '../api/src/resources/all.ts';
import { shortlink } from '../node/src/cli/commands.ts';

interface Omission {
  readonly reason: string;
  readonly tags?: readonly (keyof typeof tags)[];
  readonly operations?: readonly (keyof typeof operations)[];
  /** Commands, or their first word. */
  readonly commands: readonly string[];
}

export const omissions: readonly Omission[] = [
  {
    reason: 'Cluster administration changes no link and no access. The simulator and its lives generate it.',
    tags: ['cluster', 'admin'],
    commands: [
      'add-node',
      'backup',
      'certificate',
      'chunk',
      'clock',
      'cluster',
      'dev',
      'level',
      'node',
      'object-store',
      'region',
      'remove-node',
      'ring',
      'shard',
    ],
  },
  {
    reason: 'The key-value store, streams, rooms, counters and caches contain no links and no credentials.',
    tags: ['keys', 'streams', 'topics', 'rooms', 'series', 'caches'],
    commands: ['key', 'stream', 'topic', 'group', 'room', 'series', 'cache'],
  },
  { reason: 'They write only the login file of the local user.', commands: ['login', 'logout'] },
  {
    reason: 'They only read.',
    operations: ['fetchTitle', 'previewVisitorPage'],
    commands: [
      'api-key list',
      'attention list',
      'ban list',
      'check-stop',
      'completion',
      'domain list',
      'events',
      'info',
      'link activity',
      'link export-clicks',
      'link get',
      'link history',
      'link list',
      'link qr',
      'link search',
      'link stats',
      'link tags',
      'link trash',
      'ping',
      'report list',
      'report url',
      'team list',
      'user integrations',
      'user list',
      'watch',
      'webhook list',
      'whoami',
    ],
  },
];

/** Returns the routes that need a step, in the form of `Result.route`. */
export function requiredRoutes(): readonly string[] {
  const omittedTags = new Set(omissions.flatMap((omission) => omission.tags ?? []));
  const omittedIds = new Set<string>(omissions.flatMap((omission) => omission.operations ?? []));
  const omittedCommands = new Set(omissions.flatMap(({ commands }) => commands));
  const writes = Object.entries(operations).filter(
    ([id, { method, tag }]) => method !== 'GET' && !omittedTags.has(tag) && !omittedIds.has(id),
  );
  const commands = shortlink.commands.filter(
    ({ path }) => !omittedCommands.has(path.join(' ')) && !omittedCommands.has(String(path[0])),
  );
  return [...writes.map(([id]) => id), ...commands.map(({ path }) => `shortlink ${path.join(' ')}`)];
}
