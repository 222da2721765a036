// SPDX-License-Identifier: Apache-2.0
// Records a sign-in or an administrative request in the audit log.
import { eventTypes, isLinkEvent } from '@shortlink/common/admin/audit-events.ts';
import { emptyBytes } from '@shortlink/common/bytes.ts';
import { limits } from '@shortlink/common/limits.ts';
import { eventSuffix } from '../../rows/event-row.ts';
import type { AuditEvent } from '../../rows/event-row.ts';
import { commandCodec, field } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import { namespaces } from '../../rows/keys.ts';
import { NewRows, nextRevision } from '../base/apply-context.ts';
import type { CommandSpec } from '../base/command-spec.ts';
import { dedupField } from '../base/dedup.ts';
import { textField, textProblem } from '../base/field-problems.ts';
import { eventIdField, keepField, putEvent } from './event-rows.ts';

export const subjectMaxBytes = 1024;
export const detailsMaxBytes = 48 * 1024;

const eventField = field.struct({
  id: eventIdField,
  type: field.checked(field.oneOf(eventTypes), (type) =>
    isLinkEvent(type) ? 'only link commands record link events' : undefined,
  ),
  subject: textField(subjectMaxBytes),
  outcome: textField(subjectMaxBytes),
  actor: field.omissible(field.optional(textField(limits.tokenNameMaxBytes))),
});

export interface AppendEvent extends ValueOf<typeof codec> {
  readonly event: ValueOf<typeof eventField> & Pick<AuditEvent, 'credential' | 'target' | 'details'>;
}
const codec = commandCodec('appendEvent', { dedup: dedupField, keepMs: keepField, event: eventField });

export const appendEvent: CommandSpec<AppendEvent> = {
  ...codec,
  number: 71,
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
  problem: (command) =>
    codec.problem(command) ??
    optionalProblem('credential', command.event.credential, limits.credentialMaxBytes) ??
    optionalProblem('target', command.event.target, subjectMaxBytes) ??
    optionalProblem('details', command.event.details, detailsMaxBytes),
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
