// SPDX-License-Identifier: Apache-2.0
// The episode that withdraws access and creates a code after a backup, and then returns to that backup or its time.
import { defined } from '@shortlink/common/assert.ts';
import { takeVisit } from '../../src/services/links/visit/visit-limits.ts';
import { ApiKeys } from '../../src/services/people/api-keys.ts';
import { Sessions } from '../../src/services/people/sessions.ts';
import { linearizable } from '../../src/services/shared/dependencies.ts';
import { ownDedup } from '../../src/services/shared/idempotency-keys.ts';
import { proposeCommand } from '../../src/services/shared/propose-command.ts';
import { asServiceError } from '../../src/services/shared/result-errors.ts';
import { lastBackup } from './copies.ts';
import { restoreDespiteKill } from './disasters.ts';
import { Installation } from './installation.ts';
import type { Life } from './life.ts';
import type { NodeProcess } from './node-process.ts';
import { restore } from './restore-command.ts';
import { dayMs, minuteMs, trueTimeMs } from './time.ts';

/** Something that users can do until it is withdrawn. */
interface Access {
  readonly withdraw: (node: NodeProcess) => Promise<unknown>;
  readonly works: (node: NodeProcess) => Promise<boolean>;
}

/** `name` is unique in the life. */
type Grant = (node: NodeProcess, name: string) => Promise<Access>;

const url = 'https://example.com/';

async function isOpen({ links, call }: NodeProcess, code: string): Promise<boolean> {
  const link = await links.get(code, linearizable(call)).catch(asServiceError);
  return !(link instanceof Error) && !link.disabled && link.passwordHash === undefined;
}

function ofLink(withdraw: (node: NodeProcess, code: string) => Promise<unknown>): Grant {
  return async ({ links, call }, code) => {
    await links.create({ code, url }, call);
    return { withdraw: async (node) => withdraw(node, code), works: async (node) => isOpen(node, code) };
  };
}

const grants: Readonly<Record<string, Grant>> = {
  async key({ tools, call }, name) {
    const { key } = await new ApiKeys(tools).create({ name, role: 'admin', creatorId: name }, call);
    return {
      withdraw: async (node) => new ApiKeys(node.tools).revoke(key.id, node.call),
      works: async (node) => {
        const stored = await new ApiKeys(node.tools).find(key.id, linearizable(node.call));
        return stored !== undefined && stored.revokedAtMs === undefined;
      },
    };
  },
  async session({ tools, config, call }, id) {
    await new Sessions(tools, config.auth).create({ id, token: '', role: 'admin', method: 'invitation' }, call);
    return {
      withdraw: async (node) => new Sessions(node.tools, config.auth).deleteAll(id, node.call),
      works: async (node) => (await new Sessions(node.tools, config.auth).list([id], node.call)).length > 0,
    };
  },
  block: ofLink(async ({ links, call }, code) => links.setBlocked(code, true, call)),
  purge: ofLink(async ({ links, call }, code) => links.purge(code, call)),
  password: ofLink(async ({ tools, call }, code) => {
    const unchanged = { url: undefined, expiresAtMs: undefined, disabled: undefined, ifRevision: undefined };
    const change = { ...unchanged, dedup: ownDedup(tools), code, attributes: { passwordHash: 'hash' } };
    return proposeCommand(tools.shards, { type: 'updateLink', ...change }, call);
  }),
  async visit({ links, call }, code) {
    const link = await links.create({ code, url, maxVisits: 1 }, call);
    return {
      withdraw: async (node) => takeVisit(node.tools, link, node.call),
      works: async (node) => (await node.links.usedVisits(link, node.call)) === 0,
    };
  },
  ban: async (_, value) => ({
    withdraw: async ({ tools, call }) =>
      tools.shards.admin(
        { type: 'changeBans', command: { type: 'setBan', ban: { kind: 'owner', value }, isBanned: true } },
        call,
      ),
    works: async ({ tools }) => tools.shards.map()?.bans?.some((ban) => ban.value === value) !== true,
  }),
  code: async (_, code) => ({
    withdraw: async ({ links, call }) => links.create({ code, url }, call),
    works: async ({ links, call }) =>
      !((await links.create({ code, url: `${url}other` }, call).catch(asServiceError)) instanceof Error),
  }),
};

export async function withdrawAndRestore(life: Life): Promise<void> {
  const { cluster, users, random, world } = life;
  const id = Math.floor(trueTimeMs(world));
  const granted = new Map<string, Access>();
  for (const [kind, grant] of Object.entries(grants)) granted.set(kind, await grant(cluster.anyNode(), `${kind}${id}`));
  const kept = await defined(grants['key'], 'the grant of a key')(cluster.anyNode(), `kept${id}`);
  await cluster.pass(2 * dayMs);
  const earlier = await lastBackup(cluster);
  const at = `--at=${new Date(trueTimeMs(world)).toISOString()}`;
  await cluster.pass(2 * minuteMs, minuteMs);
  life.note('access is withdrawn, and a code is created');
  for (const { withdraw } of granted.values()) await withdraw(cluster.anyNode());
  await users.write(cluster, 5);
  const check = async (restored: Installation, isExact = false): Promise<void> => {
    if (!(await kept.works(restored.anyNode()))) throw new Error('a key that nobody revoked is gone');
    for (const [kind, { works }] of granted)
      if ((await works(restored.anyNode())) !== isExact)
        throw new Error(isExact ? `an exact restore keeps a later ${kind}` : `a restore has undone a ${kind}`);
  };
  const way = random.pick(['backup', 'time', 'later backup', 'rehearsal', 'exact']);
  life.note(`an earlier state is restored: ${way}`);
  if (way === 'rehearsal') {
    await cluster.pass(2 * minuteMs, minuteMs);
    const { objects } = cluster.stores;
    const copy = new Installation({ ...cluster.options, name: 'copy', nodes: 1 });
    await restore(copy, [`--from=${objects.url}`, '--copy', at, ...cluster.clusterFlag(objects)], { source: objects });
    await life.checking('restored clusters work', async () => check(copy));
    await copy.crash();
    return life.checkRecovery();
  }
  const flags = way === 'time' ? [at, ...cluster.clusterFlag(cluster.stores.objects)] : [`--backup=${earlier.name}`];
  if (way === 'later backup') {
    await cluster.pass(2 * dayMs);
    await cluster.wipe();
    cluster.stores = { ...cluster.stores, objects: cluster.newStore() };
  } else await cluster.stop();
  users.model.rollBack(earlier.startedAtMs);
  await life.checking('restored clusters work', async () => {
    await restoreDespiteKill(life, ['--replace', ...flags, ...(way === 'exact' ? ['--exact'] : [])]);
    await check(cluster, way === 'exact');
  });
  await life.checkRecovery();
}
