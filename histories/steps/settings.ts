// SPDX-License-Identifier: Apache-2.0
// The steps that change settings, none of which may affect access or redirects.
import type { Settings } from '../drivers/driver.ts';
import type { Steps, Turn } from '../turn.ts';

export async function restart({ world, connection }: Turn, changes: Partial<Settings>): Promise<void> {
  world.settings = { ...world.settings, ...changes };
  connection.disconnect();
  await connection.driver.restart(world.settings);
}

async function upgrade(turn: Turn): Promise<void> {
  const { connection, intent, isBeforeUpgrade, world } = turn;
  turn.onlyIf(connection.driver.upgrade !== undefined);
  connection.disconnect();
  await connection.driver.upgrade?.();
  if (!isBeforeUpgrade || turn.isBeforeUpgrade) return;
  // This stores the holders of keys, which the migration would otherwise do a moment later.
  await connection.asRoot('listApiKeys', {});
  // From now on, every key of a person depends on them.
  for (const key of world.people.credentials) {
    const { kind, entry } = key;
    if ((kind !== 'held key' && kind !== 'owner key') || entry === undefined) continue;
    key.kind = 'held key';
    intent.affected.add(entry.human);
    if (entry.isWithdrawn || !entry.human.entries.includes(entry)) world.people.revoke(key);
  }
}

async function changePreset(turn: Turn): Promise<void> {
  const name = 'newsletter';
  turn.actAsAnyone('create');
  await turn.send({
    setUtmPreset: { name, body: { source: turn.name } },
    deleteUtmPreset: { name },
    setQrDesign: {
      body: {
        color: '#003366',
        background: '#ffffff',
        transparent: false,
        pixels: 512,
        millimeters: 0,
        correction: 'M',
        logo: '',
        ...(turn.hasRelease('0.10') && { domainLogo: true }),
      },
    },
  });
}

export const settingSteps = {
  upgrade: { weight: 8, run: upgrade },
  changePreset: { weight: 1, run: changePreset },
} satisfies Steps;
