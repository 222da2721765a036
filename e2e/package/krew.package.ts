// SPDX-License-Identifier: Apache-2.0
import { execFile, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { json, startServer } from '../../operator/src/adapters/kube/testing/scripted-server.ts';
import { programs } from '../harness/conda-package.ts';
import { runDownload } from '../harness/download.ts';
import { root } from '../harness/program.ts';

const run = promisify(execFile);
const krewVersion = 'v0.4.3';
const hasGo = spawnSync('go', ['version'], { stdio: 'ignore' }).status === 0;

let directory: string;
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), 'shortlink-krew-test-'));
});
afterAll(() => rmSync(directory, { recursive: true }));

/** Returns the path of krew, building it on first use. */
async function findKrew(): Promise<string> {
  const bin = join(programs, 'bin');
  const krew = join(bin, 'krew');
  mkdirSync(bin, { recursive: true });
  const env = { ...process.env, GOBIN: bin, GOFLAGS: '' };
  if (!existsSync(krew)) await runDownload('go', ['install', `sigs.k8s.io/krew/cmd/krew@${krewVersion}`], { env });
  return krew;
}

test.skipIf(!hasGo)(
  'the kubectl plugin installs with krew and runs without Node.js on the PATH (skipped without Go)',
  async () => {
    const [krew] = await Promise.all([findKrew(), run(process.execPath, ['tools/krew.ts'], { cwd: root })]);
    const dist = join(root, 'dist');
    const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly version: string };
    const archive = join(dist, `kubectl-shortlink-${version}-${process.platform}-${process.arch}.tar.gz`);
    const install = ['install', `--manifest=${join(dist, 'shortlink.yaml')}`, `--archive=${archive}`];
    await run(krew, install, {
      env: { ...process.env, KREW_ROOT: join(directory, 'krew'), KREW_NO_UPGRADE_CHECK: '1' },
    });

    // These two programs are the only ones on the plugin's PATH.
    const path = join(directory, 'path');
    mkdirSync(path);
    for (const name of ['dirname', 'readlink']) symlinkSync(join('/usr/bin', name), join(path, name));
    const server = await startServer((_request, response) =>
      json(response, 200, { metadata: { resourceVersion: '1' }, items: [] }),
    );
    const kubeconfig = join(directory, 'config');
    const config = {
      clusters: [{ name: 'c', cluster: { server: server.url } }],
      contexts: [{ name: 'x', context: { cluster: 'c' } }],
      'current-context': 'x',
    };
    writeFileSync(kubeconfig, JSON.stringify(config));
    const plugin = join(directory, 'krew', 'bin', 'kubectl-shortlink');
    const { stdout, stderr } = await run(plugin, ['status', '-A'], { env: { PATH: path, KUBECONFIG: kubeconfig } });
    await server.close();
    expect(`${stdout}${stderr}`).toContain('no ShortLinkCluster');
  },
);
