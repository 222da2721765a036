// SPDX-License-Identifier: Apache-2.0
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { shortlink } from './commands.ts';
import { runCli } from './testing/fake-io.ts';

describe('usage errors', () => {
  test.each([
    [[], 'usage: shortlink COMMAND'],
    [['lnk'], 'unknown command "lnk"; did you mean link?'],
    [['link'], 'link requires a subcommand: link create, link get'],
    [['link', 'history'], 'missing argument CODE: the code of the link'],
    [['link', 'get', 'a', 'b'], 'unexpected argument "b"'],
    [['link', 'get', 'a', '--outptu', 'json'], '--outptu: unknown option; did you mean output?'],
    [['api-key', 'limit', 'a'], '--requests-per-minute: is required'],
    [['link', 'delete', 'a', '--idempotency-key', '€'], '"€" is not a valid HTTP header value'],
    [['link', 'update', 'a'], 'nothing to change'],
    [['link', 'create', 'u', '--expires-in', '1d', '--expires-at', 'x'], 'cannot be combined'],
    [['info', '--api', 'localhost:1'], '"localhost:1" is not http://host:port'],
    [
      ['info', '--api', 'http://me:geheim@localhost:1'],
      '"http://…@localhost:1" is not http://host:port; pass the token',
    ],
    [['scan', 'a', '--prefix', 'b'], 'cannot be combined'],
    [['add-node'], 'specify either --data, or both --name and --peer-address'],
    [['add-node', '--data', '.', '--set', 'log.levle=info'], 'must be option=value with a known option'],
    [['node', 'x'], '"x" is not a flag'],
    [['node', '--config', 'does-not-exist.yaml'], 'cannot read the configuration'],
    [['node', '--log.level', 'loud'], 'log.level (from --log.level): "loud" must be one of'],
    [['--json'], '--json must follow a command'],
  ])('the arguments %j cause exit code 2 and a message that explains the problem', async (argv, message) => {
    const result = await runCli(argv);
    expect(result.err).toContain(message);
    expect(result).toMatchObject({ exitCode: 2, out: '' });
  });

  test("the error for a misspelt flag does not reveal the flag's secret value", async () => {
    const dev = ['dev', '--set', 'auth.token=geheim'];
    expect((await runCli(dev)).err).toBe('shortlink: --set auth.token: must be option=value with a known option');
    for (const argv of [['-token', 'geheim'], ['-token=geheim'], ['--tokne', 'geheim'], ['--tokne=geheim']]) {
      const result = await runCli(['info', ...argv]);
      expect(result).toMatchObject({ exitCode: 2, out: '' });
      expect(result.err).not.toContain('geheim');
    }
  });

  test('all problems are reported at once', async () => {
    const result = await runCli(['link', 'list', 'a', '--limit', '0', '--output', 'xml']);
    expect(result.err.split('\n')).toHaveLength(3);
  });
});

describe('help', () => {
  test.each(shortlink.commands.map((command) => [command.path.join(' '), command] as const))(
    'for %s, lists all flags of the command',
    async (_, command) => {
      const result = await runCli([...command.path, '--help']);
      expect(result).toMatchObject({ exitCode: 0, err: '' });
      for (const flag of Object.keys(command.flags)) expect(result.out).toContain(`--${flag}`);
      expect((await runCli(['help', ...command.path])).out).toBe(result.out);
    },
  );

  test('lists the common commands and node options before the others', async () => {
    expect((await runCli(['--help'])).out).toMatch(
      /common commands\n {2}login .*\n {2}dev .*other commands.*ring hold/s,
    );
    expect((await runCli(['node', '--help'])).out).toMatch(
      /common flags.*--links\.publicUrl .*other flags.*--node\.zone /s,
    );
  });

  test.each(['key set', 'key get', 'key delete', 'key scan', 'shard transfer'])(
    '%s also runs without its first word',
    async (name) => {
      const path = name.split(' ');
      expect((await runCli([...path.slice(1), '--help'])).out).toContain(`usage: shortlink ${name} `);
      for (const words of [path, path.slice(1)])
        expect((await runCli([...words, 'a', 'b', 'c'])).err).toMatch(/unexpected argument "c"$/);
    },
  );

  test('lists every command and every exit code', async () => {
    const result = await runCli(['--help']);
    for (const command of shortlink.commands) expect(result.out).toContain(`  ${command.path.join(' ')} `);
    expect(result.out).toMatch(/^ {2}5 {2}/m);
  });
});

test('a configuration file may be in UTF-16, and a file that cannot be fully decoded causes a warning', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'config-'));
  const file = join(directory, 'config.yaml');
  const text = '\uFEFFnode: { name: a }\r\ndata: { dir: d } # für a\r\ncluster: { initialNodes: a=127.0.0.1:1 }\r\n';
  writeFileSync(file, text, 'utf16le');
  expect(await runCli(['node', '--check', '--config', file])).toMatchObject({ exitCode: 0, err: '' });
  writeFileSync(file, text.slice(1), 'latin1');
  const result = await runCli(['node', '--check', '--config', file]);
  expect(result).toMatchObject({ exitCode: 0, err: expect.stringContaining('save the file as UTF-8') });
  rmSync(directory, { recursive: true });
});

test('a valid configuration can be checked without starting a node', async () => {
  const flags = ['--node.name=a', '--data.dir=d', '--cluster.initialNodes=a=127.0.0.1:1'];
  expect(await runCli(['node', '--check', ...flags])).toMatchObject({ exitCode: 0, out: 'the configuration is valid' });
  expect((await runCli(['node', '--check'])).err).toContain('node.name: is required');
});
