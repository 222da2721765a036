// SPDX-License-Identifier: Apache-2.0
import { commandCodec } from '../../rows/fields.ts';
import type { ValueOf } from '../../rows/fields.ts';
import type { CommandSpec } from '../base/command-spec.ts';

/** Lets the counts in the same write use the space that is reserved for links and keys. Applying it has no effect. */
export interface UseReserve extends ValueOf<typeof codec> {}
const codec = commandCodec('useReserve', {});

export const useReserve: CommandSpec<UseReserve> = {
  ...codec,
  number: 79,
  rows: () => [],
  links: undefined,
  adds: () => 'rows',
  routingKeys: () => [],
  coldCheck: undefined,
  apply: () => ({ kind: 'nothing' }),
};
