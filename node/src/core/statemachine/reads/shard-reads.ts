// SPDX-License-Identifier: Apache-2.0
// Specifies the read of a shard's generations and chunks, and the results that several reads share.
import { readLifecycleView, writeLifecycleView } from '../../lifecycle/view-codec.ts';
import type { ReadSpec, ResultSpec } from './base/read-spec.ts';
import type { ReadOpOf, ReadResultOf } from './base/reads.ts';
import { readLifecycle } from './read-lifecycle.ts';

export const lifecycleRead: ReadSpec<ReadOpOf<'lifecycle'>> = {
  number: 5,
  write: (writer, { knownVersion }) => void writer.varint(knownVersion),
  read: (reader) => ({ type: 'lifecycle', knownVersion: reader.varint() }),
  revealedLink: () => 'none',
  isMaintenance: true,
  execute({ knownVersion }, { reader, scope }) {
    const view = readLifecycle(reader, scope, knownVersion);
    return view === undefined ? { kind: 'notFound' } : { kind: 'lifecycle', view };
  },
};

export const lifecycleResult: ResultSpec<ReadResultOf<'lifecycle'>> = {
  number: 7,
  write: (writer, { view }) => writeLifecycleView(writer, view),
  read: (reader) => ({ kind: 'lifecycle', view: readLifecycleView(reader) }),
};

export const notFoundResult: ResultSpec<ReadResultOf<'notFound'>> = {
  number: 2,
  write: () => undefined,
  read: () => ({ kind: 'notFound' }),
};

export const coldResult: ResultSpec<ReadResultOf<'cold'>> = {
  number: 11,
  write: () => undefined,
  read: () => ({ kind: 'cold' }),
};

export const movedResult: ResultSpec<ReadResultOf<'moved'>> = {
  number: 50,
  write: () => undefined,
  read: () => ({ kind: 'moved' }),
};
