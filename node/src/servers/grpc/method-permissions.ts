// SPDX-License-Identifier: Apache-2.0
// Maps each gRPC method to the permissions that it requires under the policy that all listeners share. These checks
// apply only to tokens without a scope.
import type { DescMethod, DescService, MessageShape } from '@bufbuild/protobuf';
import { keyText } from '@shortlink/api/permissions.ts';
import type { Permission } from '@shortlink/api/permissions.ts';
import { policy } from '@shortlink/api/policy.ts';
import { defined } from '@shortlink/common/assert.ts';
import { CacheService } from '@shortlink/proto/caches.ts';
import { ChangeService } from '@shortlink/proto/changes.ts';
import type { Part } from '@shortlink/proto/changes.ts';
import { KvService } from '@shortlink/proto/kv.ts';
import type { BatchRequest, RangeRequest } from '@shortlink/proto/kv.ts';
import { LinksService } from '@shortlink/proto/links.ts';
import type { GetLinkRequest } from '@shortlink/proto/links.ts';
import { ServerReflection as AlphaReflection } from '@shortlink/proto/reflection-v1alpha.ts';
import { ServerReflection } from '@shortlink/proto/reflection.ts';
import { RoomService } from '@shortlink/proto/rooms.ts';
import { SeriesService } from '@shortlink/proto/series.ts';
import { StreamService } from '@shortlink/proto/streams.ts';
import { TopicService } from '@shortlink/proto/topics.ts';
import { WatchService } from '@shortlink/proto/watch.ts';
import type { AddWatch } from '@shortlink/proto/watch.ts';
import { roomPermission, subscriptionPermissions } from '../auth/room-permissions.ts';
import { encodeRoomName, encodeRoomNames } from '../shared/room-names.ts';
import { decodeMessage } from './raw-service.ts';

type Permissions = readonly Permission[];

type PermissionsOf<S extends DescService> = {
  readonly [K in keyof S['method']]: (request: MessageShape<S['method'][K]['input']>) => Permissions;
};

/** Keyed by method path. Unlisted methods require a scope. */
export const methodPermissions: ReadonlyMap<string, (bytes: Uint8Array) => Permissions> = new Map([
  ...entriesOf(LinksService, {
    createLink: ({ link }) => policy.link.create(link),
    batchCreateLinks: ({ links }) => links.flatMap(policy.link.create),
    getRoutingHint: () => [],
    getLink: permissionsForGet,
    findLink: policy.link.find,
    updateLink: policy.link.write,
    deleteLink: policy.link.write,
    listLinks: policy.link.list,
    mutate: ({ mutation: { case: kind, value } }) => {
      if (kind === undefined) return [];
      if (kind === 'create') return policy.link.create(value.link);
      return kind === 'batchCreate' ? value.links.flatMap(policy.link.create) : policy.link.write(value);
    },
    read: ({ read: { case: kind, value } }) => {
      if (kind === undefined) return [];
      return kind === 'get' ? permissionsForGet(value) : policy.link.list(value);
    },
  }),
  ...entriesOf(KvService, {
    get: policy.key.read,
    put: policy.key.write,
    delete: policy.key.write,
    batch: permissionsForBatch,
    range: (request) => [rangePermission('read', request)],
    streamRange: (request) => [rangePermission('read', request)],
    mutate: ({ mutation: { case: kind, value } }) => {
      if (kind === undefined) return [];
      return kind === 'batch' ? permissionsForBatch(value) : policy.key.write(value);
    },
    read: ({ read: { case: kind, value } }) => {
      if (kind === undefined) return [];
      return kind === 'get' ? policy.key.read(value) : [rangePermission('read', value)];
    },
  }),
  ...entriesOf(CacheService, {
    get: policy.cache.read,
    scan: policy.cache.read,
    set: policy.cache.write,
    delete: policy.cache.write,
    increment: policy.cache.increment,
  }),
  ...entriesOf(StreamService, {
    append: policy.stream.append,
    // Only the first part may name the stream.
    appendLarge: ({ part }) => (part.case === 'append' ? policy.stream.append(part.value) : []),
    produce: ({ append }) => (append === undefined ? [] : policy.stream.append(append)),
    read: policy.stream.read,
    readValue: policy.stream.read,
    follow: policy.stream.read,
    getStream: policy.stream.read,
    deleteStream: policy.stream.write,
    deleteMessage: policy.stream.write,
    trim: policy.stream.write,
    setFence: policy.stream.write,
    setRetention: policy.stream.write,
    listStreams: policy.stream.list,
  }),
  ...entriesOf(SeriesService, {
    add: policy.series.add,
    getSeries: policy.series.read,
    setRetention: policy.series.write,
  }),
  ...entriesOf(TopicService, {
    createTopic: policy.topic.write,
    getTopic: policy.topic.read,
    listTopics: policy.stream.list,
    deleteTopic: policy.topic.write,
    append: policy.topic.append,
    heartbeat: policy.group.write,
    commitOffset: policy.group.write,
    leaveGroup: policy.group.write,
    getGroup: policy.group.read,
    resetOffsets: policy.group.write,
    deleteGroup: policy.group.write,
  }),
  ...entriesOf(RoomService, {
    publish: ({ messages }) => messages.map(({ room }) => roomPermission('write', encodeRoomName(room))),
    subscribe: (request) => subscriptionPermissions(encodeRoomNames(request)),
    listMembers: ({ room }) => [roomPermission('read', encodeRoomName(room))],
  }),
  ...entriesOf(ChangeService, { change: ({ parts }) => parts.flatMap(permissionsForPart) }),
  // Reflection exposes only the public protobuf definitions.
  ...entriesOf(ServerReflection, { serverReflectionInfo: () => [] }),
  ...entriesOf(AlphaReflection, { serverReflectionInfo: () => [] }),
  // watch-handlers.ts checks each watch of a call separately.
  ...entriesOf(WatchService, { watch: () => [] }),
]);

export function permissionsForWatch({
  codes,
  keys,
  prefixes,
  ranges,
  creators,
  streams,
}: AddWatch): readonly Permission[] {
  return [
    ...codes.map((value) => policy.watch('code', value)),
    ...keys.map((key) => policy.watch('key', key)),
    ...prefixes.map((key) => policy.watch('prefix', key)),
    ...ranges.map((range) => rangePermission('watch', range)),
    ...creators.map((value) => policy.watch('creatorId', value)),
    ...streams.map((value) => policy.watch('stream', value)),
  ];
}

function permissionsForPart({ part: { case: kind, value } }: Part): Permissions {
  switch (kind) {
    case undefined:
      return [];
    case 'createLink':
      return policy.link.create(value.link);
    case 'updateLink':
    case 'deleteLink':
      return policy.link.write(value);
    case 'putKey':
    case 'deleteKey':
      return policy.key.write(value);
    case 'appendStream':
      return policy.stream.append(value);
    case 'deleteStream':
    case 'trimStream':
    case 'setFence':
      return policy.stream.write(value);
  }
}

function permissionsForGet(request: GetLinkRequest): Permissions {
  // As with the history, a `code` grant must not reveal an expired link.
  return request.includeExpired ? [{ action: 'read', item: 'links', value: 'all' }] : policy.link.read(request);
}

function permissionsForBatch({ operations }: BatchRequest): readonly Permission[] {
  return operations.flatMap(policy.key.write);
}

function rangePermission(action: Permission['action'], { gte, lt }: Pick<RangeRequest, 'gte' | 'lt'>): Permission {
  return { action, item: 'range', value: keyText(gte), end: lt.length === 0 ? undefined : keyText(lt) };
}

type Entry = readonly [string, (bytes: Uint8Array) => Permissions];

/** The types ensure that every method of the service is listed. */
function entriesOf<S extends DescService>(service: S, permissions: PermissionsOf<S>): readonly Entry[];
function entriesOf(
  service: DescService,
  permissions: Readonly<Record<string, (request: never) => Permissions>>,
): readonly Entry[] {
  return service.methods.map((method: DescMethod) => {
    const permissionsFor = defined(permissions[method.localName], 'permissions of a method');
    const ofRequest = (bytes: Uint8Array): Permissions => permissionsFor(decodeMessage(method.input, bytes) as never);
    return [`/${service.typeName}/${method.name}`, ofRequest];
  });
}
