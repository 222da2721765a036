// SPDX-License-Identifier: Apache-2.0
// Generates histories of people through the HTTP APIs of three nodes. After every step, it tries every credential that
// was ever issued, and checks the promises at the top of docs/guarantees.md against a model. A history starts at the
// feature level of release 0.7, and is upgraded at a random step. PEOPLE_SEEDS=A..B selects other seeds.
import { defined } from '@shortlink/common/assert.ts';
import { invitationLevel, newestLevel } from '@shortlink/common/levels.ts';
import { seededRandom } from '@shortlink/common/seeded-random.ts';
import { expect, test } from 'vitest';
import { adminSteps } from './testing/people/admin-steps.ts';
import { credentialSteps } from './testing/people/credential-steps.ts';
import { brokenPromise, Human } from './testing/people/model.ts';
import type { Role } from './testing/people/model.ts';
import { foreignCode, team, url } from './testing/people/observe.ts';
import type { Turn } from './testing/people/step.ts';
import { Rejection, ThreeNodes } from './testing/people/three-nodes.ts';

const steps = Object.entries({ ...credentialSteps, ...adminSteps });
const weighted = steps.flatMap(([name, step]) => Array.from({ length: step.weight }, () => ({ name, ...step })));
const roles: readonly Role[] = ['viewer', 'member', 'member', 'contributor', 'editor', 'admin', 'admin'];
const verifications = [true, undefined, false];
const stepsPerHistory = 20;
/**
 * With release 0.7, an invited person lacks the links of their address (17), a second entry keeps withdrawn access (24 to
 * 49), and a demotion lets a read-only key write (64). Changing the steps or their weights changes these histories.
 */
const regressionSeeds = [17, 24, 30, 42, 49, 64];
/** The documented time within which a withdrawal reaches every node. */
const withdrawalMs = 5000;

async function checkCredentials(human: Human, isAffected: boolean): Promise<void> {
  for (const [i, credential] of human.credentials.entries()) {
    const seen = await credential.observe();
    const name = `${credential.kind} ${i} of ${human.name}`;
    const problem = brokenPromise(human, credential, seen);
    if (problem !== undefined) throw new Error(`${name}: ${problem}`);
    if (!isAffected) expect(seen, `${name}, after a step of someone else`).toEqual(credential.seen);
    credential.seen = seen;
  }
}

/** Deletes what remains of a person, and returns the next holder of their address. */
async function successorOf({ nodes, human, name, pick }: Turn): Promise<Human> {
  const { users } = await nodes.admin.listUsers({ addressKeys: true });
  for (const { id } of human.entries) if (users.some((user) => user.id === id)) await nodes.admin.deleteUser({ id });
  for (const one of human.ownNotNamedIn(undefined)) one.isWithdrawn = true;
  if (human.provider !== undefined && human.readmit === undefined) {
    // Deletion does not prevent single sign-on, which must not revive an earlier credential.
    const browser = nodes.client(await nodes.singleSignOn({ sub: human.name, groups: ['admins'] }));
    nodes.shards.nowMs += withdrawalMs;
    await checkCredentials(human, true);
    await nodes.admin.deleteUser({ id: defined((await browser.getSession()).userId, 'the user ID') });
  }
  if (human.scimId !== undefined) await nodes.scim('DELETE', `Users/${human.scimId}`);
  const successor = new Human(`successor-${name}`, human.address, pick(verifications));
  successor.predecessor = human;
  return successor;
}

async function runHistory(seed: number, log: string[], accepted: Set<string>): Promise<void> {
  const random = seededRandom(seed);
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)] as T;
  const note = (detail: unknown): void => void log.push(`${log.pop()} ${JSON.stringify(detail)}`);
  await using nodes = new ThreeNodes();
  nodes.shards.level = invitationLevel;
  await nodes.start();
  await nodes.admin.setTeam({ name: team, body: {} });
  await nodes.admin.createLink({ body: { code: foreignCode, url, creatorId: 'application' } });
  // One address ends with the other. Most steps concern the last person, because faults need long histories.
  const humans = ['joann', 'ann'].map((name) => new Human(name, `${name}@example.com`, pick(verifications)));
  const check = async (affected: Human): Promise<void> => {
    nodes.shards.nowMs += withdrawalMs;
    for (const human of humans) await checkCredentials(human, human === affected);
  };
  const upgradeAt = pick([0, 0, 4, 8, 12]);
  for (let i = 0; i < stepsPerHistory; i++) {
    if (i === upgradeAt) {
      log.push('upgrade');
      nodes.shards.level = newestLevel;
    }
    const human = defined(humans.filter(({ isDeleted }) => !isDeleted).at(random() < 0.1 ? 0 : -1), 'a person');
    const turn = { nodes, human, role: pick(roles), name: `step${i}`, isUpgraded: i >= upgradeAt, pick, note };
    const step = pick(weighted.filter(({ isPossible }) => isPossible(turn)));
    log.push(`${turn.name} ${human.name}: ${step.name}`);
    try {
      await step.run(turn);
      accepted.add(step.name);
    } catch (error) {
      if (!(error instanceof Rejection)) throw error;
      note(`rejected: ${error.message}`);
    }
    await check(human);
    if (!human.isDeleted) continue;
    humans.push(await successorOf(turn));
    await check(human);
  }
}

function seedsIn(range: string): readonly number[] {
  const [first = 1, last = first] = range.split('..').map(Number);
  expect(last, 'the last seed').toBeGreaterThanOrEqual(first);
  return Array.from({ length: last - first + 1 }, (_, i) => first + i);
}

/** Returns the steps that the cluster never accepted, which were therefore not tested. */
async function runSeeds(seeds: readonly number[]): Promise<readonly string[]> {
  const accepted = new Set<string>();
  const failures: string[] = [];
  for (const seed of seeds) {
    const log: string[] = [];
    await runHistory(seed, log, accepted).catch((error: unknown) => {
      failures.push([`seed ${seed}: ${String(error)}`, ...log].join('\n  '));
    });
  }
  if (failures.length > 0) expect.fail(failures.join('\n'));
  return steps.map(([name]) => name).filter((name) => !accepted.has(name));
}

test(
  'withdrawn access is gone or named, nobody gains a permission, and nobody loses their links',
  { tags: ['integration'], timeout: 600_000 },
  async () => {
    const chosen = process.env['PEOPLE_SEEDS'];
    const untested = await runSeeds(chosen === undefined ? [...seedsIn('1..16'), ...regressionSeeds] : seedsIn(chosen));
    expect(chosen === undefined ? untested : []).toEqual([]);
  },
);

test('the same holds in 300 histories', { tags: ['slow'] }, async () => {
  expect(await runSeeds(seedsIn('1..300'))).toEqual([]);
});
