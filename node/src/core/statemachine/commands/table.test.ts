// SPDX-License-Identifier: Apache-2.0
import { toHex } from '@shortlink/common/bytes.ts';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { getUint64, keySuffix, namespaces } from '../rows/keys.ts';
import { command as anyCommand } from '../testing/arbitraries.ts';
import { createLink, kvDelete } from '../testing/commands.ts';
import { history } from '../testing/histories.ts';
import { retireOldest } from '../testing/lifecycle.ts';
import { TestShard } from '../testing/test-shard.ts';
import { actorsOf } from './base/actors.ts';
import { dedupKeysOf, specOf, specOfNumber } from './table.ts';
import type { Command } from './table.ts';

/**
 * Returns a map of the shard's link rows, key-value rows and idempotency rows. The map keys of idempotency rows omit
 * the epoch.
 */
function rowsOf(shard: TestShard): Map<string, string> {
  const rows = new Map<string, string>();
  for (const { key, value } of shard.memory.rows()) {
    const namespace = key[0] ?? 0;
    const suffix = keySuffix(key);
    if (namespace === namespaces.idempotency) {
      expect(getUint64(suffix, 0)).toBeGreaterThan(0);
      rows.set(`${namespace} ${toHex(suffix.subarray(8))}`, toHex(value));
    } else if (namespace === namespaces.link || namespace === namespaces.kv) {
      rows.set(`${namespace} ${toHex(suffix)} ${toHex(key)}`, toHex(value));
    }
  }
  return rows;
}

it('each command declares every link row and key-value row that it changes', { tags: ['integration'] }, () => {
  fc.assert(
    fc.property(history, (steps) => {
      const shard = new TestShard();
      for (const step of steps) {
        shard.timeMs += step.elapsedMs;
        if (step.seal) shard.seal();
        if (step.retire) retireOldest(shard);
        const commands = step.commands.map((command) => shard.coldChecked(command));
        const before = rowsOf(shard);
        shard.applyAll(...commands);
        const named = new Set(
          commands.flatMap((command) => [
            ...specOf(command)
              .rows(command)
              .map(({ namespace, suffix }) => `${namespace} ${toHex(suffix)}`),
            ...dedupKeysOf(command).map((key) => `${namespaces.idempotency} ${toHex(key)}`),
          ]),
        );
        for (const [name, value] of rowsOf(shard)) {
          if (before.get(name) === value) continue;
          const [namespace = '', suffix = ''] = name.split(' ');
          expect(named.has(`${namespace} ${suffix}`), name).toBe(true);
        }
      }
    }),
    { numRuns: 200 },
  );
});

it('a command keeps its actors when the leader adds generated codes and cold rows', () => {
  const actors = actorsOf([{ name: 'ann' }, { name: 'bo' }]);
  fc.assert(
    fc.property(anyCommand, (plain) => {
      const sent = { ...plain, actors };
      const { codes, coldCheck, rows } = specOf(sent);
      const draws = codes?.missing(sent, new Set()).map((draw) => draw && { ...draw, code: 'x'.repeat(draw.length) });
      const drawn = codes?.withDraws(sent, draws ?? []) ?? sent;
      const coldRows = rows(drawn).map(() => undefined);
      const completed = [drawn, codes?.withoutTaken(drawn), coldCheck?.withColdRows(drawn, coldRows, 1)];
      for (const one of completed) if (one !== undefined) expect(one.actors).toBe(actors);
    }),
  );
});

it('each command type has a unique number', () => {
  const commands: readonly Command[] = [createLink('a'), kvDelete('k'), { type: 'forget', objects: [] }];
  for (const command of commands) expect(specOfNumber(specOf(command).number)).toBe(specOf(command));
  expect(specOfNumber(0)).toBeUndefined();
});
