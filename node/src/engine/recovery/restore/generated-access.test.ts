// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { ServiceError } from '@shortlink/common/errors.ts';
import { expect, it } from 'vitest';
import { SimRandom } from '../../../../sim/world/sim-random.ts';
import { SignInError } from '../../../ports/identity-provider.ts';
import { codes, stepsOf } from './testing/access-history.ts';
import type { Issued } from './testing/access-history.ts';
import { restore, start } from './testing/restored-cluster.ts';
import { tryAccess } from './testing/try-access.ts';

/** Set `RESTORE_HISTORIES` for a longer search. */
const histories = Number(process.env['RESTORE_HISTORIES'] ?? 8);

/** A later secret, password or selection of a report replaces the restored one. */
const takesNewerValue = /signs with|opens with the password|^report \w+ shows|leads to a banned host/;

function ignoreRejection(error: unknown): void {
  if (!(error instanceof ServiceError || error instanceof SignInError)) throw error;
}

/** Runs a history with a backup in its middle, and tries all access at the backup, at the end and after the restore. */
async function accessAround(seed: number, exact: boolean) {
  const old = await start();
  const random = new SimRandom(seed);
  const issued: Issued = { credentials: new Map(), reports: new Map(), people: [], keys: [], webhooks: [] };
  const { grants, changes } = stepsOf(old, random, issued);
  const visit = async (): Promise<unknown> => old.visit(random.pick(codes));
  const take = async (steps: readonly (() => Promise<unknown>)[], chance: number): Promise<void> => {
    for (const step of steps) if (random.chance(chance)) await old.run(step().catch(ignoreRejection));
  };
  const mixed = (): readonly (() => Promise<unknown>)[] =>
    random.shuffle([...Object.values(grants), ...Object.values(changes), ...Object.values(changes)]);
  for (const code of codes) await old.create(code);
  for (let i = 0; i < 3; i++) await take(Object.values(grants), 1);
  await take([changes.destination, changes.destination], 1);
  await take(mixed(), 0.15);
  await old.backUp('first');
  await old.settle();
  const earlier = { ...issued, credentials: new Map(issued.credentials), people: [...issued.people] };
  const atBackup = await tryAccess(old, earlier);
  // These steps replace earlier settings, which takes several attempts to hit one that matters.
  await take(
    [grants.domain, grants.singleSignOn, grants.team, changes.destination].flatMap((step) => [step, step]),
    0.7,
  );
  await take(mixed(), 0.5);
  for (let i = 0; i < 3; i++) await visit().catch(ignoreRejection);
  await old.settle();
  const tried = { ...issued, people: earlier.people };
  const newest = await tryAccess(old, tried);
  await old.stop();
  const options = { backup: 'first', takeOver: true, exact };
  const restored = await tryAccess(await restore(old, old.backups, old.cluster.chunks.bucket, options), tried);
  return {
    revived: restored.filter((fact) => !newest.includes(fact)),
    granted: restored.filter((fact) => !atBackup.includes(fact) && !takesNewerValue.test(fact)),
    restored,
  };
}

it.each(Array.from({ length: histories }, (_, i) => i + 1))(
  'a restore gives no access that the newest state lacks, and keeps none that was granted: history %i (M-I23)',
  async (seed) => {
    const { revived, granted } = await accessAround(seed, false);
    expect({ revived, granted }).toEqual({ revived: [], granted: [] });
  },
);

it.each([
  ['remains after a restore', 'restored', false],
  ['is revived by an exact restore', 'revived', true],
] as const)('in these histories, access of every kind %s', async (_, list, exact) => {
  const facts: string[] = [];
  for (const seed of [1, 2]) facts.push(...(await accessAround(seed, exact))[list]);
  const kinds = new Set(facts.map((fact) => fact.split(' ')[0]));
  expect(kinds).toEqual(new Set(['session', 'key', 'report', 'webhook', 'link', 'domain']));
});
