// SPDX-License-Identifier: Apache-2.0
import { bucketOf } from '@shortlink/common/salvage/salvage-command.ts';
import { expect, it } from 'vitest';
import { loadConfig } from '../../config/load.ts';
import { destinationOf } from './run-salvage.ts';

const aws = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key' };

function destination(to: string, endpoint: string | undefined, variables: Readonly<Record<string, string>>) {
  const argv = ['--node.name=a', '--data.dir=/d', '--cluster.initialNodes=a=127.0.0.1:1'];
  const loaded = loadConfig({ argv, env: {}, file: undefined });
  if ('problems' in loaded) throw new Error(loaded.problems.map(({ message }) => message).join());
  const flags = { lost: [], 'dry-run': false, to, endpoint, region: undefined, 'path-style': 'auto' } as const;
  return destinationOf(loaded.config, bucketOf(flags, variables));
}

it.each([
  ['gs://chunks', 'GOOGLE_CREDENTIALS'],
  ['azure://account/chunks', 'AZURE_STORAGE_SAS_TOKEN'],
])('a salvage to %s uses %s, and never sends the node’s own token to a client’s endpoint', (url, variable) => {
  const endpoint = 'https://storage.example';
  expect(destination(url, endpoint, { ...aws, [variable]: 'own' })).toMatchObject({
    secret: 'own',
    credentials: undefined,
  });
  expect(destination(url, undefined, aws)).toMatchObject({ secret: '' });
  expect(() => destination(url, endpoint, aws)).toThrow(variable);
});
