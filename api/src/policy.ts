// SPDX-License-Identifier: Apache-2.0
// The permissions that each kind of request requires from a token without a scope. HTTP operations and gRPC methods
// name these rules, so that a grant means the same on both transports.
import { joinCode } from '@shortlink/common/links/domains.ts';
import { keyText, read, write } from './permissions.ts';
import type { Permission } from './permissions.ts';

type Permissions = readonly Permission[];
type Action = Permission['action'];
type Rule<Request> = (request: Request) => Permissions;

interface NewLink {
  readonly code?: string | undefined;
  readonly domain?: string | undefined;
  readonly creatorId?: string | undefined;
  readonly reuse?: boolean | undefined;
  readonly externalId?: string | null | undefined;
}

/** Requires the actions on the resource that the request names in the field `item`. */
function onField<Item extends Permission['item']>(item: Item, ...actions: Action[]): Rule<Record<Item, string>> {
  return (request) => actions.map((action) => ({ action, item, value: request[item] }));
}

function onKey(action: Action): Rule<{ readonly key: Uint8Array | string }> {
  return ({ key }) => [{ action, item: 'key', value: keyText(key) }];
}

/** A topic requires the permission on all its partitions. */
function onTopic(action: Action): Rule<{ readonly topic: string }> {
  return ({ topic }) => [{ action, item: 'stream', value: `${topic}.*` }];
}

function onGroup(action: Action): Rule<{ readonly topic: string; readonly group: string }> {
  return ({ topic, group }) => [{ action, item: 'group', value: `${topic}.${group}` }];
}

/**
 * Requires permission for the code and the creator that the link names, or for all links if it names neither. `reuse` and
 * `externalId` reveal an existing link, so they also require permission to read.
 */
function createLink({ code = '', domain = '', creatorId = '', reuse, externalId }: NewLink = {}): Permissions {
  const stored = code === '' || domain === '' ? code : joinCode(code, domain.trim());
  const named = [write('code', stored), write('creatorId', creatorId)].filter(({ value }) => value !== '');
  const writes = named.length === 0 ? [write('links', 'all')] : named;
  return reuse === true || externalId ? [...writes, ...writes.map(({ item, value }) => read(item, value))] : writes;
}

/** Closing a stream blocks other producers, so it requires `write`. */
function append({ stream, close }: { readonly stream: string; readonly close?: boolean | undefined }): Permissions {
  return [{ action: close === true ? 'write' : 'append', item: 'stream', value: stream }];
}

/** Keys and prefixes are compared as bytes, and other names as text. */
function watch(item: 'code' | 'creatorId' | 'key' | 'prefix' | 'stream', name: Uint8Array | string): Permission {
  const value = item === 'key' || item === 'prefix' ? keyText(name) : Buffer.from(name).toString();
  return { action: 'watch', item, value };
}

export const policy = {
  link: {
    create: createLink,
    read: onField('code', 'read'),
    write: onField('code', 'write'),
    list: onField('creatorId', 'read'),
    // As with the history, a `creatorId` grant must not reveal an expired link.
    find: (): Permissions => [read('links', 'all')],
  },
  key: { read: onKey('read'), write: onKey('write') },
  cache: {
    read: onField('cache', 'read'),
    write: onField('cache', 'write'),
    // The response reveals the new value.
    increment: onField('cache', 'read', 'write'),
  },
  stream: {
    read: onField('stream', 'read'),
    write: onField('stream', 'write'),
    append,
    list: (): Permissions => [read('stream', '>')],
  },
  series: { read: onField('series', 'read'), write: onField('series', 'write'), add: onField('series', 'append') },
  topic: { read: onTopic('read'), write: onTopic('write'), append: onTopic('append') },
  group: { read: onGroup('read'), write: onGroup('write') },
  watch,
} as const;
