// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { loadConfig } from '../../config/load.ts';
import { restoreChoice } from './restore-flags.ts';
import { parseRestoreTime } from './restore-time.ts';

type Flags = Parameters<typeof restoreChoice>[0];

function choose(flags: Partial<Flags>, from: string, ...options: readonly string[]) {
  const argv = [
    '--node.name=a',
    '--data.dir=/d',
    '--cluster.initialNodes=a=127.0.0.1:1',
    '--objectStore.url=s3://live/a',
  ];
  const loaded = loadConfig({ argv: [...argv, ...options], env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(loaded.problems.map(({ message }) => message).join());
  const none = { cluster: undefined, at: undefined, backup: undefined, copy: false, adopt: false, again: false };
  return restoreChoice(
    { ...none, 'dry-run': false, exact: false, 'skip-damaged': false, 'take-over': false, ...flags },
    from,
    loaded.config,
  );
}

it.each([
  '2030-01-31T14:05:00Z',
  '2030-01-31T14:05Z',
  ' 2030-01-31t14:05:00.000z ',
  '2030-01-31 14:05 UTC',
  '2030-01-31 15:05:00+01:00',
  '2030-01-31T08:35:00,000000000-0530',
  '2030-01-31 16:05:00 +02',
])('parses the restore time %j', (text) => {
  expect(parseRestoreTime(text)).toBe(Date.UTC(2030, 0, 31, 14, 5));
});

it.each([
  '2030-01-31T14:05:00',
  '2030-01-31',
  '2030-02-30T14:05Z',
  '2030-01-31T24:00Z',
  '2030-01-31T14:05+25',
  'yesterday',
  '',
])('rejects the restore time %j', (text) => {
  expect(parseRestoreTime(text)).toBeUndefined();
});

it.each<[Partial<Flags>, RegExp]>([
  [{ at: '2030-01-31T14:05Z', backup: 'b' }, /--at cannot be combined with --backup/],
  [{ adopt: true, at: '2030-01-31T14:05Z' }, /--adopt cannot be combined/],
  [{ adopt: true, backup: 'b' }, /--adopt cannot be combined/],
  [{ adopt: true, copy: true }, /--adopt cannot be combined/],
  [{ copy: true }, /--copy requires an objectStore.url/],
  [{ backup: 'b' }, /--backup requires an objectStore.url/],
])('rejects the flags %j if --from is the new cluster’s own object store', (flags, message) => {
  expect(() => choose(flags, 's3://live/a/')).toThrow(message);
});

it('connects to a backup store with the backup.* options, which default to the objectStore.* options', () => {
  const options = ['--objectStore.endpoint=http://live', '--objectStore.region=r', '--backup.endpoint=http://far'];
  expect(choose({ backup: 'b' }, 's3://live/a', ...options).from).toMatchObject({
    endpoint: 'http://far',
    region: 'r',
  });
  expect(() => choose({}, 's3://live/a', '--backup.url=s3://live/a/')).toThrow(/must differ from objectStore.url/);
});

it.each([{}, { backup: 'b' }])('with the flags %j, a source never gets the settings of another service', (flags) => {
  const live = ['--objectStore.endpoint=http://live', '--objectStore.credentialsFile=/live'];
  const source = (...options: string[]) => choose(flags, 'gs://old', ...live, ...options).from;
  expect(source()).toMatchObject({ url: 'gs://old', endpoint: '', credentialsFile: '' });
  expect(source('--backup.credentialsFile=/far')).toMatchObject({ endpoint: '', credentialsFile: '/far' });
  expect(source('--backup.credentialsFile=/far', '--backup.url=s3://far')).toMatchObject({ credentialsFile: '' });
});
