// SPDX-License-Identifier: Apache-2.0
// Encodes and decodes the read lease messages between replicas.
import type { LeaseMessage } from '../../core/lease/lease-message.ts';
import type { GroupLease } from '../../ports/peers.ts';
import { WireError } from './wire-reader.ts';
import type { WireReader } from './wire-reader.ts';
import type { WireWriter } from './wire-writer.ts';

/** Each value's index is its enum number in peer.proto. */
const kinds: readonly (LeaseMessage['kind'] | undefined)[] = [undefined, 'ask', 'grant', 'released', 'return'];

/** The numeric fields of a lease message. The protobuf field number of each is its index in this array plus 5. */
const numbers = ['term', 'ask', 'round', 'durationMs', 'lastIndex', 'released'] as const;
const firstNumber = 5;
const hasGatewaysField = 11;

export function writeLease(writer: WireWriter, field: number, { shard, message }: GroupLease): void {
  const start = writer.begin(field, 40);
  writer.uint(1, shard);
  writer.uint(2, kinds.indexOf(message.kind));
  writer.uint(3, message.to);
  writer.uint(4, message.from);
  const values: Partial<Record<(typeof numbers)[number], number>> = message;
  for (const [i, name] of numbers.entries()) writer.uint(firstNumber + i, values[name] ?? 0);
  if ('hasGateways' in message && message.hasGateways) writer.uint(hasGatewaysField, 1);
  writer.end(start);
}

export function readLease(reader: WireReader): GroupLease {
  let [shard, from, to] = [0, 0, 0];
  let kind: LeaseMessage['kind'] | undefined;
  let hasGateways = false;
  const values = { term: 0, ask: 0, round: 0, durationMs: 0, lastIndex: 0, released: 0 };
  for (let field = reader.next(); field !== 0; field = reader.next()) {
    const number = numbers[field - firstNumber];
    if (number !== undefined) values[number] = reader.uint();
    else if (field === 1) shard = reader.uint32();
    else if (field === 2) kind = kinds[reader.uint()];
    else if (field === 3) to = reader.uint32();
    else if (field === 4) from = reader.uint32();
    else if (field === hasGatewaysField) hasGateways = reader.uint() !== 0;
    else reader.skip();
  }
  if (from === 0 || to === 0) throw new WireError('a lease message has no sender or no receiver');
  return { shard, message: messageOf(kind, { from, to }, values, hasGateways) };
}

function messageOf(
  kind: LeaseMessage['kind'] | undefined,
  between: { readonly from: number; readonly to: number },
  values: Readonly<Record<(typeof numbers)[number], number>>,
  hasGateways: boolean,
): LeaseMessage {
  const { term, ask, round, durationMs, lastIndex, released } = values;
  switch (kind) {
    case 'ask':
      return { kind, ...between, term, ask, round, hasGateways };
    case 'grant':
      return { kind, ...between, term, ask, round, durationMs, lastIndex, released };
    case 'released':
      return { kind, ...between, term, released };
    case 'return':
      return { kind, ...between, term, ask, hasGateways };
    case undefined:
      throw new WireError('a lease message of unknown type');
  }
}
