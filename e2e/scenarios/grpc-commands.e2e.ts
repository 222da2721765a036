// SPDX-License-Identifier: Apache-2.0
import { execFile } from 'node:child_process';
import { createHash, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:http2';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasOpenssl, makePair } from '@shortlink/common/testing/certificates.ts';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../harness/ports.ts';
import { shortlink } from '../harness/program.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import { eventually } from '../harness/wait.ts';

const stack = new AsyncDisposableStack();
const [apiPort, grpcPort] = await freePorts(2);
const tls = `--grpc 127.0.0.1:${grpcPort} --grpc-ca-file api.pem`;
let directory: string;
let cluster: TestCluster;

/** Runs a shell script in which `$SL` is the CLI. Rejects if any command of a pipeline fails. */
async function shell(script: string): Promise<{ readonly stdout: string; readonly stderr: string }> {
  const env = { ...process.env, SL: shortlink, SHORTLINK_API: cluster.node(0).api, SHORTLINK_TOKEN: 'secret' };
  return promisify(execFile)('bash', ['-eo', 'pipefail', '-c', script], { cwd: directory, env });
}

describe.skipIf(!hasOpenssl())('gRPC commands', () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'shortlink-grpc-'));
    stack.defer(() => rmSync(directory, { recursive: true }));
    makePair(directory, 'api');
    writeFileSync(join(directory, 'tokens'), `admin ${createHash('sha256').update('secret').digest('hex')} test\n`);
    const set = [
      `api.tlsAddress=127.0.0.1:${apiPort}`,
      `grpc.tlsAddress=127.0.0.1:${grpcPort}`,
      `tls.api.certFile=${directory}/api.pem`,
      `tls.api.keyFile=${directory}/api.key`,
      `auth.tokensFile=${directory}/tokens`,
    ];
    cluster = stack.use(await TestCluster.start({ nodes: 1, shards: 1, set }));
    await eventually('the first stream to be created', async () =>
      shell('"$SL" stream append log first --create').then(
        () => true,
        () => false,
      ),
    );
  }, 120_000);
  afterAll(async () => stack.disposeAsync());

  it('a file can be uploaded and downloaded over TLS', async () => {
    const script = `echo hello | "$SL" stream append file --create --file - ${tls}; "$SL" stream get file 1 ${tls}`;
    expect(await shell(script)).toEqual({ stdout: 'appended 1\nhello\n', stderr: '' });
  });

  it('the commands explain a TLS mismatch, and use a discovered plaintext port only on request', async () => {
    const list = `"$SL" stream list --grpc 127.0.0.1:${grpcPort}`;
    await expect(shell(list)).rejects.toThrow('check that --grpc-tls');
    await expect(shell(`${list} --grpc-tls`)).rejects.toThrow('self-signed certificate');
    const discovering = `NODE_EXTRA_CA_CERTS=api.pem "$SL" stream list log --api https://127.0.0.1:${apiPort}`;
    await expect(shell(discovering)).rejects.toThrow('the port does not use TLS');
    for (const flag of ['--grpc-plaintext', `--grpc 127.0.0.1:${grpcPort}`])
      expect(await shell(`${discovering} ${flag}`)).toEqual({ stdout: 'log\n', stderr: '' });
  });

  it.runIf(process.platform === 'linux').each(['watch --stream log', 'stream follow log --from 1'])(
    '`%s` exits when its output is piped to `head -1`, even if no new messages arrive',
    async (command) => {
      expect((await shell(`timeout 60 "$SL" ${command} ${tls} | head -1`)).stdout).toMatch(/log|first/);
    },
  );

  it('`stream append` warns if it receives piped input without `--file -`', async () => {
    const { stdout, stderr } = await shell('echo hello | { "$SL" stream append piped --create; cat; }');
    expect(stderr).toContain('use --file -');
    expect(stdout).toContain('hello');
  });

  it('the node advertises a 4 MiB flow control window for large uploads', async () => {
    const session = connect(`https://127.0.0.1:${grpcPort}`, { ca: readFileSync(join(directory, 'api.pem')) });
    onTestFinished(() => session.destroy());
    const path = '/shortlink.streams.v1.StreamService/AppendLarge';
    await once(
      session.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc' }).end(),
      'response',
    );
    await expect.poll(() => session.remoteSettings.initialWindowSize).toBe(4 * 1024 * 1024);
  });

  it('the node exports the expiry time of its gRPC certificate as a metric', async () => {
    const seconds = new X509Certificate(readFileSync(join(directory, 'api.pem'))).validToDate.getTime() / 1000;
    const metrics = await (await fetch(`${cluster.node(0).ops}/metrics`)).text();
    expect(metrics).toMatch(new RegExp(`api_certificate_expiry_timestamp_seconds\\S* ${seconds}`));
  });
});
