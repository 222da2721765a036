// SPDX-License-Identifier: Apache-2.0
// Specifies the read of a shard's generations and chunks.
import type { ReadSpec } from './base/read-spec.ts';
import { readCodecs } from './base/reads.ts';
import type { ReadOpOf } from './base/reads.ts';
import { readLifecycle } from './read-lifecycle.ts';

export const lifecycleRead: ReadSpec<ReadOpOf<'lifecycle'>> = {
  ...readCodecs.lifecycle,
  revealedLink: () => 'none',
  isMaintenance: true,
  execute({ knownVersion }, { reader, scope }) {
    const view = readLifecycle(reader, scope, knownVersion);
    return view === undefined ? { kind: 'notFound' } : { kind: 'lifecycle', view };
  },
};
