// SPDX-License-Identifier: Apache-2.0
// One node in a memory cgroup, with authentication, SCIM, Redis, two links and two streams.
import { createHash } from 'node:crypto';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { assert } from '@shortlink/common/assert.ts';
import { freeBasePort } from '../harness/ports.ts';
import { TestCluster } from '../harness/test-cluster.ts';
import type { TestNode } from '../harness/test-node.ts';
import { Cgroup } from './cgroup.ts';

const mib = 2 ** 20;
export const token = 'admin-token';

interface Observation {
  readonly peakMib: number;
  /** The value of `activity` at the peak. */
  readonly peakActivity: string;
  readonly finalMib: number;
  readonly oomKills: number;
  /** The responses that the visitor received. */
  readonly statuses: readonly number[];
}

/** Returns 0 if the connection fails. */
async function statusOf(url: string, request: RequestInit = {}): Promise<number> {
  try {
    const response = await fetch(url, { ...request, redirect: 'manual' });
    await response.arrayBuffer();
    return response.status;
  } catch {
    return 0;
  }
}

export class ConfinedNode {
  readonly node: TestNode;
  /** Describes what the test is sending. */
  activity = '';
  readonly #cluster: TestCluster;
  readonly #group: Cgroup;

  private constructor(cluster: TestCluster, group: Cgroup) {
    this.node = cluster.node(0);
    this.#cluster = cluster;
    this.#group = group;
  }

  static async start(limitMib: number): Promise<ConfinedNode> {
    const data = mkdtempSync(join(tmpdir(), 'shortlink-e2e-'));
    const tokensFile = join(data, 'tokens');
    writeFileSync(tokensFile, `admin ${createHash('sha256').update(token).digest('hex')} root\n`);
    // SCIM requires single sign-on. The issuer is a missing path on the node itself, so no sign-in can succeed.
    const basePort = await freeBasePort(1);
    const publicUrl = `http://127.0.0.1:${basePort + 100}`;
    const oidc = [`api.publicUrl=${publicUrl}`, `oidc.issuer=${publicUrl}/issuer`, 'oidc.clientId=shortlink'];
    const set = [`auth.tokensFile=${tokensFile}`, 'api.compatibility=yourls,shlink', ...oidc];
    const cluster = await TestCluster.start({ nodes: 1, data, basePort, set, hasResp: true, isDetached: true });
    const confined = new ConfinedNode(cluster, new Cgroup('requests', limitMib * mib));
    const { node } = confined;
    await node.terminate();
    confined.#group.confine(node);
    node.start();
    await cluster.ready();
    assert(node.log.includes(`"node.memory":${limitMib}`), 'the node has detected its limit');
    await confined.#seed();
    return confined;
  }

  async #seed(): Promise<void> {
    const { api, live } = this.node;
    const url = 'https://example.org/';
    const requests = [
      { method: 'POST', url: `${api}/api/v1/links`, body: JSON.stringify({ url, code: 'open' }) },
      { method: 'POST', url: `${api}/api/v1/links`, body: JSON.stringify({ url, code: 'secret', password: 'secret' }) },
      { method: 'PUT', url: `${live}/streams/json`, body: '' },
      { method: 'PUT', url: `${live}/streams/text`, body: '', contentType: 'text/plain' },
    ];
    for (const { url: target, contentType = 'application/json', ...request } of requests) {
      const headers = { authorization: `Bearer ${token}`, 'content-type': contentType };
      assert((await statusOf(target, { ...request, headers })) === 201, `created ${target}`);
    }
  }

  /** Follows a link and samples the memory, until the returned function is called. */
  observe(): () => Promise<Observation> {
    let peakBytes = 0;
    let peakActivity = '';
    const statuses: number[] = [];
    const done = new AbortController();
    const visit = async (): Promise<void> => {
      for (; !done.signal.aborted; await sleep(100)) statuses.push(await statusOf(`${this.node.redirect}/open`));
    };
    const visits = visit();
    const sampler = setInterval(() => {
      const bytes = this.#group.anonymousBytes;
      if (bytes <= peakBytes) return;
      peakBytes = bytes;
      peakActivity = this.activity;
    }, 10);
    return async () => {
      done.abort();
      clearInterval(sampler);
      await visits;
      const finalMib = Math.round(this.#group.anonymousBytes / mib);
      return { peakMib: Math.round(peakBytes / mib), peakActivity, finalMib, oomKills: this.#group.oomKills, statuses };
    };
  }

  async stop(): Promise<void> {
    await this.#cluster[Symbol.asyncDispose]();
    await this.#group[Symbol.asyncDispose]();
  }
}
