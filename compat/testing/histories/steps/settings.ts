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
  const { connection } = turn;
  turn.onlyIf(connection.driver.upgrade !== undefined);
  connection.disconnect();
  await connection.driver.upgrade?.();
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
