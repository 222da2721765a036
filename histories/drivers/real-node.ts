// SPDX-License-Identifier: Apache-2.0
// One node process of a release, or of this checkout. The CLI of that release is loaded into the test's process.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { assert } from '@shortlink/common/assert.ts';
import { newestLevel } from '@shortlink/common/levels.ts';
import { freeBasePort } from '../../e2e/harness/ports.ts';
import { root, shortlink } from '../../e2e/harness/program.ts';
import { TestCluster } from '../../e2e/harness/test-cluster.ts';
import { TestNode } from '../../e2e/harness/test-node.ts';
import { eventually } from '../../e2e/harness/wait.ts';
import { firstSettings, nodeOptions, rootToken } from './driver.ts';
import type { Driver, Settings } from './driver.ts';
import type { IdentityProvider } from './identity-provider.ts';

export interface Build {
  readonly tree: string;
  readonly program: string;
  /** The feature level at which its node must run. */
  readonly level: number;
}

export const currentBuild: Build = { tree: root, program: shortlink, level: newestLevel };

/** Unlike `import`, this bypasses Vite, which would transform every file of the CLI. */
const load = createRequire(import.meta.url);

/** A node records its public host every two seconds, and no response shows when it has done so. */
export const recordingMs = 4000;

export class RealNode implements Driver {
  readonly provider: IdentityProvider;
  readonly apis: readonly string[];
  readonly redirects: string;
  readonly live: string;
  readonly #data = mkdtempSync(join(tmpdir(), 'shortlink-history-'));
  readonly #clockFile = join(this.#data, 'clock');
  readonly #backupUrl = pathToFileURL(join(this.#data, 'backups')).href;
  readonly #basePort: number;
  readonly #node: TestNode;
  #build: Build;
  /** The builds that replace the running one, in order. */
  readonly #upgrades: Build[];
  #cluster: TestCluster | undefined;
  #settings = firstSettings;
  #offsetMs = 0;
  #firstRecording: Promise<void> | undefined;
  #logPosition = 0;

  private constructor(provider: IdentityProvider, build: Build, upgrades: readonly Build[], basePort: number) {
    this.#build = build;
    this.#upgrades = [...upgrades];
    this.provider = provider;
    this.#basePort = basePort;
    this.#node = new TestNode(this.#data, 0, basePort);
    this.apis = [this.#node.api];
    this.redirects = this.#node.redirect;
    this.live = this.#node.live;
    mkdirSync(this.#node.folder);
    mkdirSync(join(this.#data, 'backups'));
    writeFileSync(this.#node.configFile, JSON.stringify(configOf(this.#node)));
    writeFileSync(this.#clockFile, Buffer.alloc(4));
    writeFileSync(join(this.#data, 'token'), rootToken);
  }

  static async start(provider: IdentityProvider, build: Build, ...upgrades: readonly Build[]): Promise<RealNode> {
    const driver = new RealNode(provider, build, upgrades, await freeBasePort(1));
    try {
      await driver.restart(firstSettings);
      return driver;
    } catch (error) {
      await driver[Symbol.asyncDispose]();
      throw error;
    }
  }

  get level(): number {
    return this.#build.level;
  }

  get runCli(): Driver['runCli'] {
    return (load(join(this.#build.tree, 'node/src/cli/testing/fake-io.ts')) as Pick<Driver, 'runCli'>).runCli;
  }

  get upgrade(): Driver['upgrade'] {
    const [next] = this.#upgrades;
    if (next === undefined) return undefined;
    return async () => {
      this.#upgrades.shift();
      this.#build = next;
      await this.restart(this.#settings);
    };
  }

  nowMs(): number {
    return Date.now() + this.#offsetMs;
  }

  async advance(durationMs: number): Promise<void> {
    this.#offsetMs += durationMs;
    const bytes = Buffer.alloc(4);
    bytes.writeUInt32LE(this.#offsetMs);
    writeFileSync(this.#clockFile, bytes, { flag: 'r+' });
  }

  async recordPublicHost(): Promise<string> {
    await (this.#firstRecording ?? setTimeout(recordingMs));
    this.#firstRecording = undefined;
    const lines = this.#node.log.slice(this.#logPosition);
    this.#logPosition += lines.length;
    return lines;
  }

  async hasCertificate(host: string): Promise<boolean> {
    return (await fetch(`${this.#node.ops}/domainz?domain=${host}`, { method: 'HEAD' })).ok;
  }

  async restart(settings: Settings): Promise<void> {
    await this.#cluster?.kill();
    this.#settings = settings;
    const options = Object.entries({
      ...nodeOptions(settings, this.provider),
      'auth.adminTokenFile': join(this.#data, 'token'),
      'backup.url': this.#backupUrl,
      'backup.intervalMs': '0',
      'live.address': new URL(this.live).host,
      'raft.tickMs': '20',
    });
    const variables = Object.fromEntries(options.map(([name, value]) => [variableOf(name), value]));
    const launch = { program: this.#build.program, env: { ...this.#runtimeEnv(), ...variables } };
    this.#cluster = await TestCluster.open({ ...launch, data: this.#data, basePort: this.#basePort, nodes: 1 });
    const get = async (path: string): Promise<unknown> =>
      (await fetch(`${this.#node.api}/api/v1/${path}`, { headers: { authorization: `Bearer ${rootToken}` } })).json();
    await eventually('the feature level of the release', async () => {
      const { ring } = (await get('cluster')) as { ring?: { level?: { current: number } } };
      return ring?.level?.current === this.level;
    });
    await eventually(
      'a complete search index',
      async () => ((await get('links:search')) as { complete?: boolean }).complete === true,
    );
    // The first query starts a thread, which can take longer than a request may.
    await eventually('click statistics', async () => 'total' in ((await get('clicks')) as object));
    this.#firstRecording = setTimeout(recordingMs);
  }

  /** Makes a backup, loses the volume and the object store, and restores the backup on the same ports. */
  async restoreFromBackup(): Promise<void> {
    const env = { SHORTLINK_API: this.#node.api, SHORTLINK_TOKEN: rootToken };
    const backup = await this.runCli(['backup', 'create', 'history', '--wait'], env);
    assert(backup.exitCode === 0, backup.err);
    await this.#cluster?.kill();
    const objects = join(this.#data, 'objects');
    for (const path of [this.#node.folder, objects]) rmSync(path, { recursive: true });
    const restored = join(this.#data, 'restored');
    // Any other restore ends all sessions, because no newer state remains.
    const source = ['--from', this.#backupUrl, '--backup', 'latest', '--exact'];
    const target = ['--data', restored, '--nodes', '1', '--base-port', String(this.#basePort)];
    const store = ['--set', `objectStore.url=${pathToFileURL(objects).href}`];
    await promisify(execFile)(this.#build.program, ['cluster', 'rebuild', ...source, ...target, ...store], {
      env: { ...process.env, ...this.#runtimeEnv() },
    });
    renameSync(join(restored, this.#node.name), this.#node.folder);
    await this.restart(this.#settings);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster?.[Symbol.asyncDispose]();
  }

  #runtimeEnv(): Readonly<Record<string, string>> {
    return {
      NODE_OPTIONS: `--import=${new URL('movable-clock.ts', import.meta.url).href}`,
      CLOCK_OFFSET_FILE: this.#clockFile,
      // Releases run from their sources, and compiling them takes most of a start.
      NODE_COMPILE_CACHE: join(root, 'node_modules/.cache/node-compile'),
    };
  }
}

function variableOf(option: string): string {
  return `SHORTLINK_${option.replaceAll(/\.|(?=[A-Z])/g, '_').toUpperCase()}`;
}

function configOf(node: TestNode): object {
  const peer = `127.0.0.1:${node.peerPort}`;
  return {
    node: { name: node.name },
    data: { dir: '.' },
    redirect: { address: new URL(node.redirect).host, threads: 1 },
    api: { address: new URL(node.api).host },
    ops: { address: new URL(node.ops).host },
    grpc: { address: node.grpc },
    peer: { address: peer },
    objectStore: { url: 'file:../objects' },
    cluster: { initialNodes: [`${node.name}=${peer}`] },
    shards: { initial: 2 },
  };
}
