// SPDX-License-Identifier: Apache-2.0
import { ShortlinkError } from '@shortlink/client/errors.ts';
import { expect, test, vi } from 'vitest';
import { showToast } from '../ui/toasts.ts';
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
vi.mock('../ui/toasts.ts', () => ({ showToast: vi.fn<typeof showToast>() }));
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

test('any number of conflicts in a row does not stop the remaining steps', async () => {
  const details = { status: 409, kind: 'conflict', field: 'externalId', isRetryable: false };
  const conflict = async (): Promise<never> => Promise.reject(new ShortlinkError('the ID is taken', details));
  const last = vi.fn<Step['run']>();
  const steps = Array.from({ length: 100 }, (_, i) => ({ code: `c${i}`, run: conflict }));
  await runSteps('Transferred', [...steps, { code: 'last', run: last }]);
  expect(last).toHaveBeenCalledTimes(1);
});

test('phases run in order and are undone in reverse, and Undo names every link that it could not revert', async () => {
  const log: string[] = [];
  const logged = (code: string, text: string, revert?: Step): Step => ({
    code,
    run: async () => {
      log.push(`${text} ${code}`);
      return revert;
    },
  });
  const reversible = (code: string): Step => logged(code, 'do', logged(code, 'undo'));
  const impossible = (code: string): Step => ({
    code,
    run: async () => ({ code, isImpossible: true, run: async () => Promise.reject(new Error('it had expired')) }),
  });
  await runSteps('Deleted', [
    reversible('target'),
    { ...reversible('alias'), phase: -1 },
    ...['a', 'b'].map(impossible),
  ]);
  await vi.mocked(showToast).mock.lastCall?.[0].undo?.();
  expect(log).toEqual(['do alias', 'do target', 'undo target', 'undo alias']);
  expect(vi.mocked(setJob).mock.lastCall?.[1]?.details).toEqual(['a: It had expired.', 'b: It had expired.']);
  await runSteps('Deleted', [impossible('a')]);
  expect(vi.mocked(showToast).mock.lastCall?.[0]).toMatchObject({ text: 'Deleted a', undo: undefined });
});

test('the outcome names the action that failed, and has one full stop after each sentence', async () => {
  await runSteps('Deleted', [
    {
      code: 'a',
      run: async (warn) => {
        warn?.('an alias remains');
        return undefined;
      },
    },
    { code: 'b', run: async () => Promise.reject(new Error('it is blocked')) },
  ]);
  expect(vi.mocked(setJob).mock.lastCall?.[1]?.text).toBe(
    'Deleted a. Could not delete b: It is blocked. Warning: an alias remains',
  );
});
