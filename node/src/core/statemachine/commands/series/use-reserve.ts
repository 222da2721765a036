// SPDX-License-Identifier: Apache-2.0
import type { CommandSpec } from '../base/command-spec.ts';

/** Lets the counts in the same write use the space that is reserved for links and keys. Applying it has no effect. */
export interface UseReserve {
  readonly type: 'useReserve';
}

export const useReserve: CommandSpec<UseReserve> = {
  number: 79,
  write: () => {},
  read: () => ({ type: 'useReserve' }),
  problem: () => undefined,
  rows: () => [],
  links: undefined,
  adds: () => 'rows',
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
