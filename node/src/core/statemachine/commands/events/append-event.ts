// SPDX-License-Identifier: Apache-2.0
// Records a sign-in or an administrative request in the audit log.
import { eventTypes, isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { eventIdProblem, eventSuffix } from '../../rows/event-row.ts';
import type { AuditEvent } from '../../rows/event-row.ts';
import { namespaces } from '../../rows/keys.ts';
import { readName, readOptional, writeOptional } from '../../rows/wire-fields.ts';
import { NewRows, nextRevision } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupProblem, readDedup, writeDedup } from '../base/dedup.ts';
import type { Dedup } from '../base/dedup.ts';
import { textProblem } from '../base/field-problems.ts';
import { keepProblem, putEvent } from './event-rows.ts';

export interface AppendEvent {
  readonly type: 'appendEvent';
  readonly dedup: Dedup;
  readonly keepMs: number;
  readonly event: Pick<AuditEvent, 'id' | 'type' | 'actor' | 'subject' | 'credential' | 'target' | 'details'> & {
    readonly outcome: string;
  };
}

export const subjectMaxBytes = 1024;
export const detailsMaxBytes = 48 * 1024;

export const appendEvent: CommandSpec<AppendEvent> = {
  number: 71,
  write(writer, { dedup, keepMs, event: { id, type, actor, subject, outcome } }) {
    writeDedup(writer, dedup);
    writer.varint(keepMs).text(id).uint8(eventTypes.indexOf(type)).text(subject).text(outcome);
    writeOptional(writer, actor, (name) => writer.text(name));
  },
  read: (reader) => ({
    type: 'appendEvent',
    dedup: readDedup(reader),
    keepMs: reader.varint(),
    event: {
      id: reader.text(),
      type: readName(reader, eventTypes),
      subject: reader.text(),
      outcome: reader.text(),
      actor: readOptional(reader, () => reader.text()),
    },
  }),
  extension: {
    isUsed: ({ event }) => (event.credential ?? event.target ?? event.details) !== undefined,
    write(writer, { event }) {
      for (const text of [event.credential, event.target, event.details]) writer.text(text ?? '');
    },
    read(reader, command) {
      const next = (): string | undefined => reader.text() || undefined;
      return { ...command, event: { ...command.event, credential: next(), target: next(), details: next() } };
    },
  },
  problem: ({ dedup, keepMs, event: { id, type, actor, subject, outcome, credential, target, details } }) =>
    (isLinkEvent(type) ? 'only link commands record link events' : undefined) ??
    dedupProblem(dedup) ??
    keepProblem(keepMs) ??
    eventIdProblem(id) ??
    textProblem('subject', subject, subjectMaxBytes) ??
    textProblem('outcome', outcome, subjectMaxBytes) ??
    optionalProblem('actor', actor, limits.tokenNameMaxBytes) ??
    optionalProblem('credential', credential, limits.credentialMaxBytes) ??
    optionalProblem('target', target, subjectMaxBytes) ??
    optionalProblem('details', details, detailsMaxBytes),
  rows: ({ event }) => [{ namespace: namespaces.record, suffix: eventSuffix('', event.id) }],
  links: undefined,
  adds: () => undefined,
  routingKeys: () => [emptyBytes],
  coldCheck: undefined,
  apply(context, { keepMs, event }) {
    const rows = new NewRows(context);
    const time = { timeMs: context.state.timeMs, offsetMs: context.state.correction?.offsetMs };
    putEvent(rows, { ...event, ...time, revision: nextRevision(context), fields: [] }, keepMs);
    rows.count();
    return { kind: 'nothing' };
  },
};

function optionalProblem(name: string, text: string | undefined, maxBytes: number): string | undefined {
  return text === undefined ? undefined : textProblem(name, text, maxBytes);
}
