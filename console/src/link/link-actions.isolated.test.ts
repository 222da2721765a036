// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import { defined } from '@shortlink/common/assert.ts';
import { expect, test, vi } from 'vitest';
import { runSteps } from '../jobs/run-steps.ts';
import type { Step } from '../jobs/run-steps.ts';
import { undeleteLinks } from './link-actions.ts';

const restored = vi.hoisted(() => ({ code: 'menu', revision: 2, expiresAt: null }));

// These modules need a page.
vi.mock('../jobs/run-steps.ts', () => ({ runSteps: vi.fn<typeof runSteps>(), undoAction: undefined }));
vi.mock('../jobs/later-changes.ts', () => ({ ifUnchanged: undefined }));
vi.mock('../state/api.ts', () => ({
  api: {
    restoreLink: async () => restored,
    linkHistory: async () => ({ versions: [{ revision: 2, action: 'restored', link: restored }] }),
  },
  hasStatus: undefined,
  warningApi: undefined,
}));
vi.mock('../state/node-settings.ts', () => ({ nodeSettings: { historyDays: 30 } }));
vi.mock('../text/link-name.ts', () => ({ linkName: String }));
vi.mock('../ui/toasts.ts', () => ({ showToast: () => {} }));
vi.mock('./link-state.ts', () => ({ lastRemoval: undefined }));

async function restoreStep(expiresAt: string | null): Promise<Step> {
  await undeleteLinks([{ code: 'menu', url: 'https://example.com/', revision: 1, expiresAt } as Api.Link], null);
  return defined(vi.mocked(runSteps).mock.lastCall?.[1][0], 'step');
}

test('the restore of a deleted link can be undone', async () => {
  const { run, findRevert } = await restoreStep(null);
  expect([await run(), await findRevert?.()]).toMatchObject([{ code: 'menu' }, { code: 'menu' }]);
});

test('Undo does not delete a restored link that had only expired', async () => {
  const { run, findRevert } = await restoreStep('2020-01-01T00:00:00Z');
  expect(await run()).toMatchObject({ isImpossible: true });
  await expect(findRevert?.()).rejects.toThrow('without an expiry');
});
