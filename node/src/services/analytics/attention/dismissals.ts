// SPDX-License-Identifier: Apache-2.0
// A dismissal hides an entry for everyone. It holds a digest of the link's state, so a different problem reappears.
import { attentionDays } from '@shortlink/common/analytics/attention.ts';
import { equalBytes, toHex, utf8 } from '@shortlink/common/bytes.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import { destinationsOf } from '@shortlink/common/links/link-destinations.ts';
import type { CallOptions } from '../../../ports/shards.ts';
import { changeRecords, getRecords } from '../../records/record-batches.ts';
import type { ServiceDependencies } from '../../shared/dependencies.ts';
import type { Entry } from './context.ts';
import { entryId } from './storage/attention-records.ts';

type Subject = Pick<Entry, 'kind' | 'code' | 'link'>;

export interface DismissalChoice {
  readonly dismissed: boolean;
  readonly permanent?: boolean | undefined;
}

const digestBytes = 8;

/** An unknown code is hashed, so that dismissing it does not keep its text for longer. */
function idOf({ sha256 }: ServiceDependencies, { kind, code }: Subject): string {
  return entryId(kind === 'unknownCode' ? toHex(sha256(utf8(code))) : code, kind);
}

function digestOf({ sha256 }: ServiceDependencies, { link }: Subject): Uint8Array {
  const state =
    link === undefined
      ? []
      : [link.createRevision, link.status, link.expiresAtMs, link.maxVisits, destinationsOf(link)];
  return sha256(utf8(JSON.stringify(state))).subarray(0, digestBytes);
}

/** @throws ServiceError */
export async function setDismissed(
  dependencies: ServiceDependencies,
  subject: Subject,
  { dismissed, permanent = false }: DismissalChoice,
  options: CallOptions,
): Promise<void> {
  const id = idOf(dependencies, subject);
  const expiresAtMs = permanent ? undefined : Math.floor(dependencies.clock.nowMs()) + attentionDays * dayMs;
  const change = dismissed ? { id, value: digestOf(dependencies, subject), expiresAtMs } : { id, value: undefined };
  await changeRecords(dependencies, 'dismissal', [change], options);
}

/** @throws ServiceError */
export async function withoutDismissed(
  dependencies: ServiceDependencies,
  entries: readonly Entry[],
  options: CallOptions,
): Promise<Entry[]> {
  const byId = new Map(entries.map((entry) => [idOf(dependencies, entry), entry]));
  for (const [id, { value }] of await getRecords(dependencies.shards, 'dismissal', [...byId.keys()], options)) {
    const entry = byId.get(id);
    if (entry !== undefined && equalBytes(value, digestOf(dependencies, entry))) byId.delete(id);
  }
  return [...byId.values()];
}
