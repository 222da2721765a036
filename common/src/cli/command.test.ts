// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { command } from './command.ts';

it.each([
  ['', 'default'],
  ['given', 'given'],
])('with SHORTLINK_API="%s", the --api flag has the value "%s"', async (value, expected) => {
  const lines: string[] = [];
  const unused = { outBytes: () => {}, isOutputGone: () => false, err: () => {}, rewrite: undefined };
  const { invoke } = command({
    path: ['show'],
    summary: '',
    args: [],
    flags: { api: { kind: 'list', default: ['default'], maxItems: 1, help: '' } },
    run: async ({ flags, io }) => io.out(flags.api.join()),
  });
  await invoke([], { ...unused, out: (line) => lines.push(line), env: { SHORTLINK_API: value } });
  expect(lines).toEqual([expected]);
});
