// SPDX-License-Identifier: Apache-2.0
// Encodes the messages between the room hubs of two nodes (docs/spec/rooms.md).
import { ByteReader, DecodeError } from '@shortlink/common/byte-reader.ts';
import { ByteWriter } from '@shortlink/common/byte-writer.ts';
import { copyBytes } from '@shortlink/common/bytes.ts';
import type { RoomMessage } from '../../../ports/rooms.ts';

/** The number of subscriptions that the sender has to a room or pattern. */
export interface InterestEntry {
  readonly isPattern: boolean;
  readonly name: string;
  readonly count: number;
}

export type HubMessage =
  | RoomMessage
  /** `version` is 0 if more entries follow. */
  | { readonly type: 'interest'; readonly version: number; readonly entries: readonly InterestEntry[] }
  | { readonly type: 'confirm'; readonly version: number }
  /** Reports that messages for these rooms were dropped. An empty list stands for all rooms. */
  | { readonly type: 'lost'; readonly rooms: readonly string[] }
  | { readonly type: 'listMembers'; readonly room: string }
  | { readonly type: 'members'; readonly members: readonly string[] };

const types = ['message', 'joined', 'left', 'interest', 'confirm', 'lost', 'listMembers', 'members'] as const;

export function encodeHubMessage(message: HubMessage): Uint8Array {
  const writer = new ByteWriter().uint8(types.indexOf(message.type));
  switch (message.type) {
    case 'message':
      writer.text(message.room).raw(message.data);
      break;
    case 'joined':
    case 'left':
      writer.text(message.room).text(message.member);
      break;
    case 'interest':
      writer.varint(message.version);
      for (const { isPattern, name, count } of message.entries)
        writer.uint8(Number(isPattern)).text(name).varint(count);
      break;
    case 'confirm':
      writer.varint(message.version);
      break;
    case 'listMembers':
      writer.text(message.room);
      break;
    case 'lost':
    case 'members':
      for (const text of message.type === 'lost' ? message.rooms : message.members) writer.text(text);
  }
  return writer.finish();
}

/** @throws DecodeError */
export function decodeHubMessage(bytes: Uint8Array): HubMessage {
  const reader = new ByteReader(bytes);
  const message = readMessage(reader);
  reader.end();
  return message;
}

function readMessage(reader: ByteReader): HubMessage {
  const type = types[reader.uint8()];
  if (type === undefined) throw new DecodeError('unknown type of room message');
  const untilEnd = <T>(read: () => T): T[] => {
    const items: T[] = [];
    while (reader.remaining > 0) items.push(read());
    return items;
  };
  switch (type) {
    case 'message':
      // Copy the data, because a view would keep the whole packet in memory while the message is queued for a slow
      // subscriber.
      return { type, room: reader.text(), data: copyBytes(reader.raw(reader.remaining)) };
    case 'joined':
    case 'left':
      return { type, room: reader.text(), member: reader.text() };
    case 'interest':
      return {
        type,
        version: reader.varint(),
        entries: untilEnd(() => ({ isPattern: reader.uint8() !== 0, name: reader.text(), count: reader.varint() })),
      };
    case 'confirm':
      return { type, version: reader.varint() };
    case 'lost':
      return { type, rooms: untilEnd(() => reader.text()) };
    case 'listMembers':
      return { type, room: reader.text() };
    case 'members':
      return { type, members: untilEnd(() => reader.text()) };
  }
}
