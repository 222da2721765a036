// SPDX-License-Identifier: Apache-2.0
// Defines the recorded effects of the meta group's log entries, which compat/testing/make-meta-effects.ts writes.
import { fromUtf8 } from '@shortlink/common/bytes.ts';
import { encodeJson } from '../../../core/cluster/map-codec.ts';
import type { MetaResult } from '../../../core/cluster/meta-commands.ts';
import type { MetaState } from '../../../core/cluster/meta-state.ts';

export interface MetaHistory {
  /** The JSON text of the state before the first entry. */
  readonly initial: string;
  /** `data` is the JSON text of a log entry. */
  readonly entries: readonly { readonly data: string; readonly effects: unknown }[];
}

/**
 * Returns the results of an entry, its new events, and the fields of the state and the map that it changed. The messages
 * of rejections are omitted, because they are not stored, and their wording may change.
 */
export function effectsOf(before: MetaState, after: MetaState, results: readonly MetaResult[]): unknown {
  const effects = {
    results: results.map((result) => (result.ok ? result : { ok: false })),
    events: after.events.filter(({ id }) => id >= before.nextEventId),
    state: changedFields(ownFields(before), ownFields(after)),
    map: changedFields({ ...before.map }, { ...after.map }),
  };
  return JSON.parse(jsonText(effects));
}

export function jsonText(value: unknown): string {
  return fromUtf8(encodeJson(value));
}

type Fields = Readonly<Record<string, unknown>>;

function ownFields(state: MetaState): Fields {
  return { ...state, map: undefined, events: state.events.length };
}

/** A removed field has the value null. */
function changedFields(before: Fields, after: Fields): Fields {
  const isChanged = (name: string): boolean =>
    before[name] !== after[name] && jsonText([before[name]]) !== jsonText([after[name]]);
  const names = Object.keys({ ...before, ...after }).filter(isChanged);
  return Object.fromEntries(names.map((name) => [name, after[name] ?? null]));
}
