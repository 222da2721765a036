// SPDX-License-Identifier: Apache-2.0
// Formats watch events as text or JSON.
import { timestampMs } from '@bufbuild/protobuf/wkt';
import { jsonLine, visibleText } from '@shortlink/common/cli/visible-text.ts';
import { mapBooleanOptions, mapTextOptions, publicAttributesOf } from '@shortlink/common/links/link-attributes.ts';
import { normalizeRule } from '@shortlink/common/links/redirect-rules.ts';
import type { Link } from '@shortlink/proto/links.ts';
import type { Change, StreamState, WatchResponse } from '@shortlink/proto/watch.ts';
import { bytesJson, bytesText } from './bytes-text.ts';

type WatchEvent = WatchResponse['event'];

/** Longer values are truncated in text output. */
const valueMaxLength = 200;

/** Uses the same fields as `GET /api/v1/watch`. */
export function eventJsonLines(event: WatchEvent): readonly string[] {
  if (event.case === 'changes')
    return event.value.changes.map((change) => jsonLine({ event: 'change', ...changeJson(change) }));
  if (event.case === 'mark') return [jsonLine({ event: 'mark', token: event.value.token })];
  return event.case === 'reset' ? [jsonLine({ event: 'reset' })] : [];
}

/** Text output omits bookmarks. */
export function eventTextLines(event: WatchEvent, nowMs: number): readonly string[] {
  const time = new Date(nowMs).toISOString();
  if (event.case === 'changes') return event.value.changes.map((change) => `${time}  ${changeText(change)}`);
  return event.case === 'reset' ? [`${time}  reset: discard the earlier state; the full state follows`] : [];
}

function changeJson({ change, revision }: Change): Readonly<Record<string, unknown>> {
  const last = { revision: Number(revision) };
  switch (change.case) {
    case 'link':
      return { kind: 'link', id: change.value.code, value: linkJson(change.value), ...last };
    case 'row':
      return { kind: 'key', ...bytesJson('id', change.value.key), ...bytesJson('value', change.value.value), ...last };
    case 'stream':
      return { kind: 'stream', id: change.value.name, value: streamJson(change.value), ...last };
    case 'deletedStream':
      return { kind: 'stream', id: change.value, deleted: true, ...last };
    case 'deletedCode':
      return { kind: 'link', id: change.value, deleted: true, ...last };
    case 'deletedKey':
      return { kind: 'key', ...bytesJson('id', change.value), deleted: true, ...last };
    default:
      return last;
  }
}

function streamJson({ firstNumber, nextNumber, isClosed, expireTime }: StreamState): Readonly<Record<string, unknown>> {
  const end = expireTime === undefined ? {} : { expiresAt: new Date(timestampMs(expireTime)).toISOString() };
  return { firstNumber: Number(firstNumber), nextNumber: Number(nextNumber), isClosed, ...end };
}

function linkJson(link: Link): Readonly<Record<string, unknown>> {
  const timeOf = (time: Link['createTime']): string | null =>
    time === undefined ? null : new Date(timestampMs(time)).toISOString();
  return {
    code: link.code,
    url: link.url,
    creatorId: link.creatorId,
    createdAt: timeOf(link.createTime),
    updatedAt: timeOf(link.updateTime),
    expiresAt: timeOf(link.expireTime),
    disabled: link.disabled,
    revision: Number(link.revision),
    ...publicAttributesOf(link),
    validFrom: timeOf(link.validFrom) ?? undefined,
    ...mapTextOptions((name) => link[name] || undefined),
    hasPassword: link.hasPassword || undefined,
    maxVisits: link.maxVisits || undefined,
    ...mapBooleanOptions((name) => link[name] || undefined),
    rules: link.rules.length === 0 ? undefined : link.rules.map(normalizeRule),
    redirectStatus: link.redirectStatus || undefined,
  };
}

function changeText({ change }: Change): string {
  switch (change.case) {
    case 'link':
      return `link ${visibleText(change.value.code)}  ${linkText(change.value)}`;
    case 'row':
      return `key ${visibleText(bytesText(change.value.key))}  ${shortened(bytesText(change.value.value))}`;
    case 'stream':
      return `stream ${visibleText(change.value.name)}  ${streamText(change.value)}`;
    case 'deletedStream':
      return `stream ${visibleText(change.value)} is gone`;
    case 'deletedCode':
      return `link ${visibleText(change.value)} is gone`;
    case 'deletedKey':
      return `key ${visibleText(bytesText(change.value))} is gone`;
    default:
      return 'unknown change type; upgrade the CLI';
  }
}

function linkText({ url, disabled, expireTime }: Link): string {
  return [visibleText(url), ...(disabled ? ['disabled'] : []), ...expiryTexts(expireTime)].join(', ');
}

function streamText({ nextNumber, isClosed, expireTime }: StreamState): string {
  return [`next message ${nextNumber}`, ...(isClosed ? ['closed'] : []), ...expiryTexts(expireTime)].join(', ');
}

function expiryTexts(time: Link['expireTime']): readonly string[] {
  return time === undefined ? [] : [`until ${new Date(timestampMs(time)).toISOString()}`];
}

function shortened(text: string): string {
  if (text.length <= valueMaxLength) return visibleText(text);
  return `${visibleText(text.slice(0, valueMaxLength))}… (${text.length} characters)`;
}
