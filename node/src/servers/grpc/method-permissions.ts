// SPDX-License-Identifier: Apache-2.0
// Says for each gRPC method which rights a request needs from a client whose token is not for everything.
import type { DescMethod, DescService, MessageShape } from '@bufbuild/protobuf';
import { keyText, permissionsForNewLink } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import { defined } from '@shortlink/common/assert.ts';
import { ChangeService } from '@shortlink/proto/changes.ts';
import type { Part } from '@shortlink/proto/changes.ts';
import { KvService } from '@shortlink/proto/kv.ts';
import type { BatchRequest, DeleteRequest, GetRequest, PutRequest, RangeRequest } from '@shortlink/proto/kv.ts';
import { LinksService } from '@shortlink/proto/links.ts';
import type { NewLink } from '@shortlink/proto/links.ts';
import { StreamService } from '@shortlink/proto/streams.ts';
import type { AppendRequest } from '@shortlink/proto/streams.ts';
import { WatchService } from '@shortlink/proto/watch.ts';
import type { AddWatch } from '@shortlink/proto/watch.ts';
import { decodeMessage } from './raw-service.ts';

type Permissions = readonly Permission[];

type RightsOf<S extends DescService> = {
  readonly [K in keyof S['method']]: (request: MessageShape<S['method'][K]['input']>) => Permissions;
};

/** By the path of the method. Those that are missing are for tokens of a scope only. */
export const methodRights: ReadonlyMap<string, (bytes: Uint8Array) => Permissions> = new Map([
  ...entriesOf(LinksService, {
    createLink: ({ link }) => rightsForLinks([link]),
    batchCreateLinks: ({ links }) => rightsForLinks(links),
    getLink: ({ code }) => [{ action: 'read', item: 'code', value: code }],
    updateLink: ({ code }) => [{ action: 'write', item: 'code', value: code }],
    deleteLink: ({ code }) => [{ action: 'write', item: 'code', value: code }],
    listLinks: ({ creatorId }) => [{ action: 'read', item: 'creatorId', value: creatorId }],
    mutate: ({ mutation: { case: kind, value } }) => {
      if (kind === undefined) return [];
      if (kind === 'create') return rightsForLinks([value.link]);
      if (kind === 'batchCreate') return rightsForLinks(value.links);
      return [{ action: 'write', item: 'code', value: value.code }];
    },
    read: ({ read: { case: kind, value } }) => {
      if (kind === undefined) return [];
      if (kind === 'get') return [{ action: 'read', item: 'code', value: value.code }];
      return [{ action: 'read', item: 'creatorId', value: value.creatorId }];
    },
  }),
  ...entriesOf(KvService, {
    get: (request) => [keyRight('read', request)],
    put: (request) => [keyRight('write', request)],
    delete: (request) => [keyRight('write', request)],
    batch: rightsForBatch,
    range: (request) => [rangeRight('read', request)],
    streamRange: (request) => [rangeRight('read', request)],
    mutate: ({ mutation: { case: kind, value } }) => {
      if (kind === undefined) return [];
      return kind === 'batch' ? rightsForBatch(value) : [keyRight('write', value)];
    },
    read: ({ read: { case: kind, value } }) => {
      if (kind === undefined) return [];
      return kind === 'get' ? [keyRight('read', value)] : [rangeRight('read', value)];
    },
  }),
  ...entriesOf(StreamService, {
    append: (request) => [appendRight(request)],
    // The first part has the name, and no other one may have it.
    appendLarge: ({ part }) => (part.case === 'append' ? [appendRight(part.value)] : []),
    produce: ({ append }) => (append === undefined ? [] : [appendRight(append)]),
    read: ({ stream }) => [streamRight('read', stream)],
    readValue: ({ stream }) => [streamRight('read', stream)],
    follow: ({ stream }) => [streamRight('read', stream)],
    getStream: ({ stream }) => [streamRight('read', stream)],
    deleteStream: ({ stream }) => [streamRight('write', stream)],
    deleteMessage: ({ stream }) => [streamRight('write', stream)],
    trim: ({ stream }) => [streamRight('write', stream)],
    setFence: ({ stream }) => [streamRight('write', stream)],
    setRetention: ({ stream }) => [streamRight('write', stream)],
    listStreams: () => [streamRight('read', '>')],
  }),
  ...entriesOf(ChangeService, { change: ({ parts }) => parts.flatMap(rightsForPart) }),
  // A call has many watches, and each of them ends with its own rights: watch-handlers.ts asks for them.
  ...entriesOf(WatchService, { watch: () => [] }),
]);

export function rightsForWatch({ codes, keys, prefixes, ranges, creators, streams }: AddWatch): readonly Permission[] {
  return [
    ...codes.map((value): Permission => ({ action: 'watch', item: 'code', value })),
    ...keys.map((key) => keyRight('watch', { key })),
    ...prefixes.map((key): Permission => ({ action: 'watch', item: 'prefix', value: keyText(key) })),
    ...ranges.map((range) => rangeRight('watch', range)),
    ...creators.map((value): Permission => ({ action: 'watch', item: 'creatorId', value })),
    ...streams.map((value) => streamRight('watch', value)),
  ];
}

function rightsForLinks(links: readonly (NewLink | undefined)[]): Permissions {
  return links.flatMap((link) => permissionsForNewLink(link ?? {}));
}

function rightsForPart({ part: { case: kind, value } }: Part): Permissions {
  switch (kind) {
    case undefined:
      return [];
    case 'createLink':
      return rightsForLinks([value.link]);
    case 'updateLink':
    case 'deleteLink':
      return [{ action: 'write', item: 'code', value: value.code }];
    case 'putKey':
    case 'deleteKey':
      return [keyRight('write', value)];
    case 'appendStream':
      return [appendRight(value)];
    case 'deleteStream':
    case 'trimStream':
    case 'setFence':
      return [streamRight('write', value.stream)];
  }
}

function rightsForBatch({ operations }: BatchRequest): readonly Permission[] {
  return operations.map((operation) => keyRight('write', operation));
}

function keyRight(
  action: Permission['action'],
  { key }: Pick<GetRequest | PutRequest | DeleteRequest, 'key'>,
): Permission {
  return { action, item: 'key', value: keyText(key) };
}

function rangeRight(action: Permission['action'], { gte, lt }: Pick<RangeRequest, 'gte' | 'lt'>): Permission {
  return { action, item: 'range', value: keyText(gte), end: lt.length === 0 ? undefined : keyText(lt) };
}

function streamRight(action: Permission['action'], value: string): Permission {
  return { action, item: 'stream', value };
}

/** Nobody can append to a stream that is closed, so that is more than an append. */
function appendRight({ stream, close }: Pick<AppendRequest, 'stream' | 'close'>): Permission {
  return streamRight(close ? 'write' : 'append', stream);
}

type Entry = readonly [string, (bytes: Uint8Array) => Permissions];

/** Does not compile when a method is missing. */
function entriesOf<S extends DescService>(service: S, rights: RightsOf<S>): readonly Entry[];
function entriesOf(
  service: DescService,
  rights: Readonly<Record<string, (request: never) => Permissions>>,
): readonly Entry[] {
  return service.methods.map((method: DescMethod) => {
    const rightsFor = defined(rights[method.localName], 'permissions of a method');
    const read = (bytes: Uint8Array): Permissions => rightsFor(decodeMessage(method.input, bytes) as never);
    return [`/${service.typeName}/${method.name}`, read];
  });
}
