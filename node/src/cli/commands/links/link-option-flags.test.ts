// SPDX-License-Identifier: Apache-2.0
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCli } from '../../testing/fake-io.ts';
import { apiWithBodies } from '../../testing/test-api.ts';

const url = 'https://example.com/?a=b,c';
const rules = [{ devices: ['ios'], countries: ['AT', 'CH'], url }];

async function update(...flags: readonly string[]) {
  const api = await apiWithBodies({ code: 'a', url, rules });
  return { ...(await runCli(['link', 'update', 'a', ...flags, '--api', api.url])), body: api.seen[0]?.body };
}

test('parses --rule with irregular case and spacing, and prints rules in the same syntax', async () => {
  const { body, out } = await update('--rule', ` Device = ios  country=AT, CH ${url}`, '--max-visits', '3');
  expect(body).toEqual({ rules, maxVisits: 3 });
  expect(out).toContain(`device=ios country=AT,CH ${url}`);
});

test.each(['percent=50', 'Percent = 50%', 'percent=50 %'])('parses and prints the rule %s URL', async (text) => {
  const split = [{ percent: 50, url }];
  const api = await apiWithBodies({ code: 'a', url, rules: split });
  const { out } = await runCli(['link', 'update', 'a', '--rule', `${text} ${url}`, '--api', api.url]);
  expect(api.seen[0]?.body).toEqual({ rules: split });
  expect(out).toContain(`percent=50 ${url}`);
});

test('an empty flag value or a --no-* flag removes the corresponding link option', async () => {
  const empty = ['--valid-from', '--expired-url', '--max-visits', '--rule'].flatMap((flag) => [flag, '']);
  const { body } = await update(...empty, '--no-password', '--no-forward-query');
  const nulls = { validFrom: null, expiredUrl: null, maxVisits: null, password: null };
  expect(body).toEqual({ ...nulls, rules: [], forwardQuery: false });
});

test('reads a password from a UTF-16 file', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'shortlink-password-'));
  writeFileSync(join(directory.path, 'p'), '\uFEFFé', 'utf16le');
  expect((await update('--password-file', join(directory.path, 'p'))).body).toEqual({ password: 'é' });
});

test.each([
  [['--rule', url], 'conditions and then a URL'],
  [['--rule', 'device=ios'], 'conditions and then a URL'],
  [['--rule', `os=ios ${url}`], 'unknown condition "os"'],
  [['--rule', `percent=33.3 ${url}`], 'a whole number from 1 to 100'],
  [['--rule', `percent=1 percent=2 ${url}`], 'one percent'],
  [['--max-visits', 'one'], 'whole number'],
  [['--password', 'p', '--no-password'], 'only one of'],
])('rejects %j', async (flags, message) => {
  expect(await update(...flags)).toMatchObject({ exitCode: 2, err: expect.stringContaining(message), body: undefined });
});
