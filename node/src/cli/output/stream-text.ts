// SPDX-License-Identifier: Apache-2.0
// Formats stream messages as text or JSON.
import { timestampMs } from '@bufbuild/protobuf/wkt';
import { toHex } from '@shortlink/common/bytes.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import type { Gone, Message } from '@shortlink/proto/streams.ts';
import { bytesJson, bytesText } from './bytes-text.ts';

export function messageJson(message: Message): Readonly<Record<string, unknown>> {
  const { number, value, headers, large } = message;
  return {
    number: Number(number),
    time: timeOf(message),
    ...(large === undefined ? bytesJson('value', value) : { bytes: Number(large.size), sha256: toHex(large.sha256) }),
    ...(headers.length === 0 ? {} : { headers: headers.map((header) => [header.name, header.value]) }),
  };
}

/** The number, the time and the text of a message. */
export function messageCells(message: Message): readonly string[] {
  const { number, value, large } = message;
  const text = large === undefined ? bytesText(value) : `(${large.size} bytes: shortlink stream get)`;
  return [String(number), timeOf(message) ?? '', visibleText(text)];
}

/** Describes trimmed, deleted and lost messages, one line each. */
export function goneLines(gone: Gone | undefined): readonly string[] {
  if (gone === undefined) return [];
  const { rewoundTo, deletedBefore, deleted } = gone;
  return [
    ...(rewoundTo > 0n
      ? [`rewound to ${rewoundTo}: previously received messages from this number onward were lost in a restore`]
      : []),
    ...(deletedBefore > 0n ? [`the messages before ${deletedBefore} are deleted`] : []),
    ...deleted.map((number) => `message ${number} is deleted`),
  ].map((line) => `shortlink: ${line}`);
}

function timeOf({ time }: Message): string | null {
  return time === undefined ? null : new Date(timestampMs(time)).toISOString();
}
