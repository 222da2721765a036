// SPDX-License-Identifier: Apache-2.0
import type { Model } from './model.ts';
import { ILLEGAL } from './model.ts';

export type LinkState = { readonly kind: 'absent' | 'gone' } | { readonly kind: 'live'; readonly url: string };

export type LinkInput =
  | { readonly f: 'create'; readonly key: string; readonly value: string }
  /** `through` records how the link was read. The field is only for debugging, and the model ignores it. */
  | { readonly f: 'get'; readonly key: string; readonly through?: 'api' | 'redirect' }
  | { readonly f: 'update'; readonly key: string; readonly value: string }
  /** Undoes the last update or deletion. `value` is the destination before that change. */
  | { readonly f: 'restore'; readonly key: string; readonly value: string }
  | { readonly f: 'delete'; readonly key: string };

/**
 * The response to an operation:
 * - 'ok' has a value only for `get`.
 * - 'conflict' means that `create` found an existing or deleted code.
 * - 'absent' means that an operation other than `create` found an unused code.
 * - 'gone' means that an operation other than `create` found a deleted code.
 */
export type LinkOutput =
  | { readonly result: 'ok'; readonly value?: string | undefined }
  | { readonly result: 'conflict' | 'absent' | 'gone' };

const ABSENT: LinkState = { kind: 'absent' };
const GONE: LinkState = { kind: 'gone' };

/**
 * The model of short links, partitioned by code. A deleted code can never be created again, because its tombstone is
 * permanent. The model covers neither expiring links nor clusters that allow the reuse of codes.
 */
export const linkModel: Model<LinkState, LinkInput, LinkOutput> = {
  name: 'link',
  init: ABSENT,
  partition: (input) => input.key,
  stateKey: (state) => (state.kind === 'live' ? `=${state.url}` : state.kind),
  readOnly: (input, output) => input.f === 'get' || (output !== undefined && output.result !== 'ok'),
  step(state, input, output) {
    if (output !== undefined && !isExpectedOutput(state, input, output)) return ILLEGAL;
    switch (input.f) {
      case 'get':
        return state;
      case 'create':
        return state.kind === 'absent' ? { kind: 'live', url: input.value } : state;
      case 'update':
        return state.kind === 'live' ? { kind: 'live', url: input.value } : state;
      case 'restore':
        return { kind: 'live', url: input.value };
      case 'delete':
        return state.kind === 'live' ? GONE : state;
    }
  },
};

function isExpectedOutput(state: LinkState, input: LinkInput, output: LinkOutput): boolean {
  if (input.f === 'create') return output.result === (state.kind === 'absent' ? 'ok' : 'conflict');
  if (input.f === 'restore') return output.result === 'ok';
  if (state.kind !== 'live') return output.result === state.kind;
  return output.result === 'ok' && (input.f !== 'get' || output.value === state.url);
}
