// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { zstdDecompressSync } from 'node:zlib';
import { utf8 } from '@shortlink/common/bytes.ts';
import { expect, it } from 'vitest';
import { FakeDisk, FakePlatter } from '../../../sim/disk/disk.ts';
import { decodeJson } from '../../core/cluster/map-codec.ts';
import type { MetaResult } from '../../core/cluster/meta-commands.ts';
import type { MetaState } from '../../core/cluster/meta-state.ts';
import { MetaMachine, putInitialMetaRow } from './meta-machine.ts';
import { effectsOf } from './testing/meta-effects.ts';
import type { MetaHistory } from './testing/meta-effects.ts';

const slot = 1;
const confState = { voters: [1], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false };

// A node that was killed, or whose replica lags, applies the entries of an earlier release after an upgrade. It must
// reach the same state as the replicas that applied them before. Never change the test data.
it.each(['0.1', '0.2', '0.3', '0.4', '0.5', '0.6', '0.7', '0.8', '0.9', '0.10', '0.11'])(
  'the meta group’s entries have the same results, events and state as in release %s',
  (release) => {
    const file = join(import.meta.dirname, 'testdata', `meta-effects-${release}.json.zst`);
    const histories = JSON.parse(zstdDecompressSync(readFileSync(file)).toString()) as readonly MetaHistory[];
    expect(histories.length).toBeGreaterThan(0);
    for (const [i, { initial, entries }] of histories.entries()) {
      const disk = new FakeDisk(new FakePlatter());
      const batch = disk.batch();
      putInitialMetaRow({ slot, confState, index: 0, term: 1 }, batch, decodeJson(utf8(initial)) as MetaState);
      disk.write(batch, { sync: false });
      const machine = new MetaMachine(disk, slot, () => undefined);
      for (const { data, effects } of entries) {
        const before = machine.state;
        const entry = { index: machine.appliedIndex + 1, term: 1, type: 'normal', data: utf8(data) } as const;
        const results = machine.apply([{ entry, confState: undefined }], disk.batch()).flat() as MetaResult[];
        expect(effectsOf(before, machine.state, results), `history ${i}, entry ${entry.index}: ${data}`).toEqual(
          effects,
        );
      }
    }
  },
);
