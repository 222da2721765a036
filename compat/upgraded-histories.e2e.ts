// SPDX-License-Identifier: Apache-2.0
// Checks the guarantees of generated histories on data of feature level 8, at which keys had no holder and deleted
// people left no record. Release 0.7 forms the cluster. Release 0.10, the last one that can write at that level, takes
// the steps until `upgrade`, and the current node takes the others.
// @module-tag slow
import { defined } from '@shortlink/common/assert.ts';
import { minimumLevel } from '@shortlink/common/levels.ts';
import { expect, test } from 'vitest';
import type { TestContext } from 'vitest';
import { startIdentityProvider } from '../histories/drivers/identity-provider.ts';
import { currentBuild, RealNode } from '../histories/drivers/real-node.ts';
import { History, linesOf, stepOf } from '../histories/history.ts';
import type { Outcome, Plan } from '../histories/history.ts';
import { formerHistories, regressions } from '../histories/past-faults.ts';
import { fullTierSeeds } from '../histories/seeds.ts';
import { steps } from '../histories/steps/all.ts';
import { isOffered } from '../histories/turn.ts';
import { releasedBuild } from './testing/released-build.ts';
import { levelOf } from './tools/releases.ts';

const level = levelOf('0.7.0');
/** The first run installs the releases. */
const options = { timeout: 900_000 };

async function check(plan: Plan, { skip }: TestContext): Promise<readonly Outcome[]> {
  const founder = await releasedBuild('0.7.0', skip);
  const writer = { ...(await releasedBuild('0.10.0', skip)), level };
  await using provider = await startIdentityProvider();
  const node = await RealNode.start(provider, founder, writer, { ...currentBuild, level: minimumLevel });
  await using history = new History(node);
  await node.upgrade?.();
  await history.run(plan);
  if (node.upgrade !== undefined) await history.run('upgrade');
  expect(history.world.violations, `after: ${history.text}`).toEqual([]);
  return history.outcomes;
}

const isOldStep = (line: string): boolean => isOffered(defined(steps[stepOf(line)], line), level);
/** That level cannot retire the hosts of a removed domain, or select a person by a plain address. */
const oldRegressions = [...formerHistories, ...regressions].filter(
  (text) => linesOf(text).every(isOldStep) && !/removeDomain|by=address/.test(text),
);

test.for(oldRegressions)('the guarantees hold before and after an upgrade in: %s', options, async (text, context) => {
  await check(text, context);
});

test(
  'a successor does not adopt a key that was revoked before the upgrade and a change of address',
  options,
  async (context) => {
    const before = 'addressKey; revokeKey; singleSignOn verified=unknown';
    const outcomes = await check(
      `${before}; upgrade; singleSignOn address=new; passAddressOn; invite who=newann`,
      context,
    );
    expect(outcomes.filter(({ rejection }) => rejection !== undefined)).toEqual([]);
  },
);

// The seed selects the theme of a history, and every third one is about people.
test.for(fullTierSeeds(30).filter((seed) => seed % 3 === 1))(
  'the guarantees hold with the further seed %i',
  options,
  async (seed, context) => {
    await check({ seed, length: 40 }, context);
  },
);
