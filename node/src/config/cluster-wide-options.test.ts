// SPDX-License-Identifier: Apache-2.0
import { expect, it } from 'vitest';
import { clusterWideOptions } from './cluster-wide-options.ts';
import { loadConfig } from './load.ts';

function optionsOf(settings: readonly string[]): string[] {
  const own = ['node.name=n0', 'data.dir=/data', 'cluster.initialNodes=n0=a:1', 'api.address=127.0.0.1:1'];
  const loaded = loadConfig({ argv: [...own, ...settings].map((one) => `--${one}`), env: {}, file: undefined });
  return 'config' in loaded ? clusterWideOptions(loaded.config) : expect.fail(JSON.stringify(loaded.problems));
}

it('lists no options for a node that sets only its identity, listeners and object store', () => {
  const tls = ['api.tlsAddress=127.0.0.1:2', 'tls.api.certFile=/c', 'tls.api.keyFile=/k'];
  expect(optionsOf([...tls, 'node.zone=a', 'objectStore.url=s3://bucket/links'])).toEqual([]);
});

it('lists each non-default cluster-wide option in a form that can be loaded again', () => {
  const settings = [
    'tls.peer.caFile=/ca',
    'tls.peer.certFile=/cert',
    'tls.peer.keyFile=/key',
    'auth.adminTokenFile=/etc/short link/token',
    'auth.clientCaFile=/ca',
    'auth.allowedHosts=a.example,b.example',
    'auth.strictHostCheck=false',
    'objectStore.pathStyle=false',
    'backup.windowMs=1d',
    'backup.url=s3://backups/links',
    'backup.intervalMs=0',
    'streams.eraseWithinMs=10d',
  ];
  expect(optionsOf([...settings, 'objectStore.url=s3://bucket/links']).toSorted()).toEqual(settings.toSorted());
});
