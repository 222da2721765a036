// SPDX-License-Identifier: Apache-2.0
// `make up`: starts three nodes on the loopback interface, creates and follows a link, and prints what to try next.
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { defined } from '@shortlink/common/assert.ts';
import { ioOf } from '@shortlink/common/cli/io.ts';
import { findLogin } from '../node/src/cli/client/saved-login.ts';
import { devAddresses, devDefaultBasePort } from '../node/src/cli/dev/layout.ts';
import { firstTaken } from '../node/src/cli/dev/taken-address.ts';
import { reachLoopbackDirectly } from '../node/src/cli/loopback.ts';

const nodes = 3;
/** `make up BASE_PORT=8400` starts a separate cluster with its own data directory. */
const basePort = Number(process.argv[2] ?? devDefaultBasePort);
const data = basePort === devDefaultBasePort ? '.data/up' : `.data/up-${basePort}`;
const redirect = `http://127.0.0.1:${basePort}`;
const api = `http://127.0.0.1:${basePort + 100}`;
const destination = 'https://en.wikipedia.org/wiki/Raft_(algorithm)';

const io = ioOf(process);
reachLoopbackDirectly(process);
process.chdir(dirname(import.meta.dirname));
const problem = await checkPorts();
if (problem === undefined) await run();
else fail(problem);

async function checkPorts(): Promise<string | undefined> {
  if (!Number.isInteger(basePort) || basePort < 1024 || basePort > 65_035)
    return 'BASE_PORT must be a port from 1024 to 65035; unset it, or run make up BASE_PORT=8400';
  const addresses = Array.from({ length: nodes }, (_, index) => Object.values(devAddresses(basePort, index)));
  const taken = await firstTaken(addresses.flat());
  if (taken === undefined) return undefined;
  return `${taken.address} ${taken.problem}, or choose other ports: make up BASE_PORT=${basePort < 60_000 ? basePort + 1000 : 8400}`;
}

async function run(): Promise<void> {
  const dev = spawn(
    join('node', 'bin', 'shortlink'),
    ['dev', '--nodes', String(nodes), '--data', data, '--base-port', String(basePort)],
    // The IPC channel lets `dev` detect that this process has been killed.
    { stdio: ['ignore', 'pipe', 'inherit', 'ipc'] },
  );
  // Forward the signal to `dev`, so that the processes exit in order: the nodes, `dev`, and then this process. After
  // Ctrl-C in a terminal, `dev` has already received a signal, but a second one is harmless.
  for (const name of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(name, () => dev.kill('SIGTERM'));
  dev.once('error', (error) => fail(error.message));
  dev.once('exit', (code) => {
    process.exitCode ??= code ?? 1;
  });
  for await (const line of createInterface({ input: defined(dev.stdout, 'the stdout pipe of "shortlink dev"') })) {
    io.out(line);
    if (line !== 'ready') continue;
    await tour().catch((error: unknown) => {
      fail(`could not create and follow the example link: ${error instanceof Error ? error.message : String(error)}`);
      dev.kill('SIGTERM');
    });
  }
}

function fail(message: string): void {
  io.err(`make up: ${message}`);
  process.exitCode = 1;
}

async function tour(): Promise<void> {
  const code = await createLink();
  const visit = await fetch(`${redirect}/${code}`, { redirect: 'manual' });
  const location = visit.headers.get('location');
  io.out(`\ncreated   ${redirect}/${code}\nfollowed  ${visit.status} → ${location}\n\n${nextSteps(code)}`);
  if (location !== destination) throw new Error(`the link unexpectedly redirected to ${location}`);
}

async function createLink(): Promise<string> {
  const response = await fetch(`${api}/api/v1/links`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ url: destination }),
  });
  const body: unknown = await response.json();
  if (typeof body === 'object' && body !== null && 'code' in body) return String(body.code);
  throw new Error(`${response.status} ${JSON.stringify(body)}`);
}

function nextSteps(code: string): string {
  const usual = basePort === devDefaultBasePort && findLogin(process.env) === undefined;
  return `Open the web console: ${api}/console/

Try in another terminal:${usual ? '' : `\n  export SHORTLINK_API=${api}`}
  bin/shortlink link create https://example.com --code hello
  bin/shortlink link get ${code}
  bin/shortlink info
  curl -i http://127.0.0.1:${basePort + 1}/${code}
  kill -9 $(cat ${data}/node0/pid)      # the other two keep serving
  bin/shortlink node --config ${data}/node0/config.yaml
Ctrl-C stops the nodes; the links stay in ${data}.`;
}
