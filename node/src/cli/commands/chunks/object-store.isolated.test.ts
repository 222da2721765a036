// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { expect, it, vi } from 'vitest';
import { checkObjectStoreAt } from '../../../offline/object-store-check.ts';
import { largeUploadsId } from '../../../services/admin/object-store-check/check-object-store.ts';
import { runCli } from '../../testing/fake-io.ts';

vi.mock('../../../offline/object-store-check.ts');

it.each([
  ['broken', 1, 'unusable: large uploads fail: the cause'],
  ['unknown', 5, 'unknown: the check of large uploads could not finish: the cause'],
] as const)('if only large uploads are %s, the output explains exit code %i', async (verdict, exitCode, problem) => {
  const large = { id: largeUploadsId, title: 'large uploads succeed', isNeeded: false, verdict, detail: 'the cause' };
  vi.mocked(checkObjectStoreAt).mockResolvedValue({ verdict: 'safe', promises: [large], leftBehind: undefined });
  const args = ['object-store', 'check', 'file:///unused'];
  expect(await runCli(args)).toMatchObject({ exitCode, out: `\n${problem}` });
  expect(JSON.parse((await runCli([...args, '--output', 'json'])).out)).toMatchObject({ problem });
});
