// SPDX-License-Identifier: Apache-2.0
// Converts watch requests and events between gRPC messages and the watch service's types.
import { create } from '@bufbuild/protobuf';
import { prefixEnd } from '@shortlink/common/bytes.ts';
import { attributeBytes } from '@shortlink/common/links/link-attributes.ts';
import { ChangeSchema, ChangesSchema, MarkSchema, ResetSchema, StreamStateSchema } from '@shortlink/proto/watch.ts';
import type { AddWatch, Change as ChangeMessage, WatchResponse } from '@shortlink/proto/watch.ts';
import type { Change } from '../../services/data/watch/changes.ts';
import type { Interest } from '../../services/data/watch/interest.ts';
import type { WatchEvent } from '../../services/data/watch/watch.ts';
import { linkMessage } from './link-message.ts';
import { rowMessage } from './row-message.ts';
import { timestampOf } from './values.ts';

type EventMessage = WatchResponse['event'];

/**
 * Events are split into messages of about this size. A message can exceed this size by one change, whose value can be
 * up to 1 MiB. Even then, the message stays within the 4 MiB that clients accept by default.
 */
const changesBytes = 64 * 1024;

export function interestOf({ codes, keys, prefixes, ranges, creators, streams }: AddWatch): Interest {
  return {
    codes,
    keys,
    creators,
    streams,
    ranges: [
      ...prefixes.map((prefix) => ({ gte: prefix, lt: prefixEnd(prefix) })),
      ...ranges.map(({ gte, lt }) => ({ gte, lt: lt.length === 0 ? undefined : lt })),
    ],
  };
}

/** Yields messages lazily, so that a large event is not held in memory twice. */
export function* eventMessages(event: WatchEvent): Generator<EventMessage, void, undefined> {
  if (event.type === 'reset') yield { case: 'reset', value: create(ResetSchema) };
  else if (event.type === 'mark') yield { case: 'mark', value: create(MarkSchema, { token: event.token }) };
  else yield* changesMessages(event.changes, event.token);
}

function* changesMessages(changes: readonly Change[], token: string): Generator<EventMessage, void, undefined> {
  if (changes.length === 0) yield { case: 'changes', value: create(ChangesSchema, { token }) };
  let first = 0;
  let bytes = 0;
  for (const [i, change] of changes.entries()) {
    bytes += sizeOf(change);
    const isLast = i === changes.length - 1;
    if (!isLast && bytes < changesBytes) continue;
    const some = changes.slice(first, i + 1).map(changeMessage);
    yield { case: 'changes', value: create(ChangesSchema, { changes: some, token: isLast ? token : '' }) };
    first = i + 1;
    bytes = 0;
  }
}

function sizeOf(change: Change): number {
  if (change.kind === 'link')
    return Buffer.byteLength(change.code) + (change.link?.url.length ?? 0) + attributeBytes(change.link ?? {});
  if (change.kind === 'stream') return change.name.length;
  return change.key.length + (change.row?.value.length ?? 0);
}

function changeMessage(change: Change): ChangeMessage {
  return create(ChangeSchema, { change: stateOf(change), revision: BigInt(change.revision) });
}

function stateOf(change: Change): ChangeMessage['change'] {
  if (change.kind === 'link') {
    if (change.link === undefined) return { case: 'deletedCode', value: change.code };
    return { case: 'link', value: linkMessage(change.link) };
  }
  if (change.kind === 'stream') {
    const { name, head, endMs } = change;
    if (head === undefined) return { case: 'deletedStream', value: name };
    const numbers = { firstNumber: BigInt(head.first), nextNumber: BigInt(head.next) };
    const end = endMs === undefined ? {} : { expireTime: timestampOf(endMs) };
    return { case: 'stream', value: create(StreamStateSchema, { name, ...numbers, ...end, isClosed: head.isClosed }) };
  }
  if (change.row === undefined) return { case: 'deletedKey', value: change.key };
  return { case: 'row', value: rowMessage(change.row) };
}
