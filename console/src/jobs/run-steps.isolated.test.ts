// SPDX-License-Identifier: Apache-2.0
import { expect, test, vi } from 'vitest';
import { setJob } from './jobs.ts';
import { runSteps } from './run-steps.ts';
import type { Step } from './run-steps.ts';

// These modules need a page.
vi.mock('../state/api.ts', () => ({ hasStatus: () => false }));
vi.mock('../state/session.ts', () => ({ detectSignOut: () => {} }));
vi.mock('../state/team.ts', () => ({ team: { subscribe: () => () => {} } }));
vi.mock('../state/use-query.ts', () => ({ refreshQueries: () => {} }));
vi.mock('../state/node-settings.ts', () => ({ nodeSettings: { historyDays: 30 } }));
vi.mock('../text/link-name.ts', () => ({ linkName: String }));
vi.mock('../ui/toasts.ts', () => ({ showToast: () => {} }));
vi.mock('./jobs.ts', () => ({ setJob: vi.fn<typeof setJob>() }));

async function offline(): Promise<never> {
  throw new TypeError('fetch failed');
}

async function press(label: string): Promise<void> {
  const actions = new Map(vi.mocked(setJob).mock.lastCall?.[1]?.actions);
  expect([...actions.keys()]).toContain(label);
  await actions.get(label)?.();
}

test('Undo outlasts the outage that left an outcome unknown', async () => {
  const revertConfirmed = vi.fn<Step['run']>();
  const revertLost = vi.fn<Step['run']>().mockImplementationOnce(offline);
  await runSteps('Changed', [
    { code: 'confirmed', run: async () => ({ code: 'confirmed', run: revertConfirmed }) },
    { code: 'lost', run: offline, findRevert: async () => ({ code: 'lost', run: revertLost }) },
  ]);
  await press('Undo');
  await press('Try again');
  expect(revertConfirmed).toHaveBeenCalledTimes(1);
  expect(revertLost).toHaveBeenCalledTimes(2);
});
