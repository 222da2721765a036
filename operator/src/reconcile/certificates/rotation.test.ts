// SPDX-License-Identifier: Apache-2.0
// @module-tag integration
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import { assert } from '@shortlink/common/assert.ts';
import { describe, expect, it } from 'vitest';
import { allCrashPoints, CrashedError, CrashPoints } from '../../../testing/gateway/crash-points.ts';
import type { CrashPoint } from '../../../testing/gateway/crash-points.ts';
import { Gateway } from '../../../testing/gateway/gateway.ts';
import { KubeDouble } from '../../../testing/kube-double.ts';
import { resources } from '../../desired/resources.ts';
import { minimalCluster } from '../../desired/testing/inputs.ts';
import { planCertificates } from '../../plan/certificate-renewal.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import type { CertificateState } from '../../plan/observed.ts';
import { CachedReads } from '../kube/cached-reads.ts';
import type { SecretObject } from '../kube/kube-views.ts';
import { certificatesVerdict } from '../status/certificates-verdict.ts';
import type { Verdict } from '../status/verdict.ts';
import { CertificateWriter } from './certificate-writer.ts';
import { SecretStates } from './secret-states.ts';

const never = new AbortController().signal;
const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const namespace = 'default';
const cluster = { ...minimalCluster, namespace };
/**
 * The longest delay until a node sees a changed Secret. Kubelets usually take up to two minutes, but some are slower.
 */
const maxLagMs = 5 * minuteMs;
const tls: TlsIntent = {
  mode: 'Managed',
  authoritySecret: 'links-ca',
  nodesSecret: 'links-nodes-tls',
  dnsNames: ['*.links-nodes.default.svc'],
  durationMs: 3 * hourMs,
  renewBeforeMs: hourMs,
};

/**
 * Simulates the renewal of one cluster's certificates. The operator may crash at any time, and nodes see Secret changes
 * only after a delay.
 */
class Rotation {
  readonly #double = new KubeDouble({ seed: 1 });
  readonly #history: { readonly atMs: number; readonly state: CertificateState }[] = [];
  readonly #states = new SecretStates(nodePki);
  points: CrashPoints;
  /** How far the operator's clock is ahead of the nodes' clocks. */
  aheadMs = 0;
  /** The CertificatesValid condition from the last round. */
  verdict: Verdict | undefined;
  #api: Gateway;
  #cachedReads: CachedReads;

  constructor() {
    this.points = new CrashPoints();
    this.#api = new Gateway(this.#double.connect(), this.points);
    this.#cachedReads = new CachedReads(this.#api, this.#double.clock);
  }

  replaceOperator(crash?: CrashPoint): void {
    this.points = new CrashPoints(crash);
    this.#api = new Gateway(this.#double.connect(), this.points);
    this.#cachedReads = new CachedReads(this.#api, this.#double.clock);
  }

  /** The time on the nodes' clocks. */
  get nowMs(): number {
    return this.#double.clock.nowMs();
  }

  async loseAuthority(): Promise<void> {
    await this.#double.connect().delete(resources.secret, { namespace, name: tls.authoritySecret }, {}, never);
  }

  /** Reconciles once and advances time by a minute. Returns true if there is nothing left to do or to wait for. */
  async round(): Promise<boolean> {
    if (this.points.isCrashed) this.replaceOperator();
    let isQuiet = false;
    try {
      isQuiet = await this.#reconcile();
    } catch (error) {
      if (!(error instanceof CrashedError)) throw error;
    }
    await this.#checkTrust();
    await this.#double.run(minuteMs, minuteMs);
    return isQuiet;
  }

  async settle(): Promise<CertificateState> {
    for (let i = 0, quiet = 0; i < 200; i++) {
      quiet = (await this.round()) ? quiet + 1 : 0;
      const last = this.#history.at(-1);
      if (quiet > 6 && last !== undefined) return last.state;
    }
    throw new Error('the certificates did not settle within 200 rounds');
  }

  async #reconcile(): Promise<boolean> {
    const secret = async (name: string): Promise<SecretObject | undefined> =>
      this.#cachedReads.get(resources.secret, { namespace, name }, never);
    const authority = await secret(tls.authoritySecret);
    const nodes = await secret(tls.nodesSecret);
    const nowMs = this.nowMs + this.aheadMs;
    const seen = {
      isRequested: false,
      hasOwnerReference: true,
      certManagerProblem: undefined,
      authority: this.#states.authority(authority, cluster),
      nodes: this.#states.certificate(nodes, cluster),
    };
    this.verdict = certificatesVerdict({ certificates: seen, nowMs }, tls);
    const { steps, waitingFor } = planCertificates({ certificates: seen, nowMs }, { tls });
    const action = steps[0]?.action;
    if (action === undefined) return waitingFor === undefined;
    const writer = new CertificateWriter({
      api: this.#api,
      fieldManager: 'operator',
      cachedReads: this.#cachedReads,
      pki: nodePki,
    });
    const context = { cluster, tls, authority, nodes, nowMs };
    if (action.kind === 'renewAuthority') await writer.renewAuthority(context, never);
    else if (action.kind === 'renewCertificate') await writer.renewCertificate(context, action, never);
    return false;
  }

  /** Asserts that the nodes trust each other, even if they have loaded different recent versions of the Secret. */
  async #checkTrust(): Promise<void> {
    const secret = await this.#double.connect().get(resources.secret, { namespace, name: tls.nodesSecret }, never);
    const state = this.#states.certificate(secret, undefined);
    if (state.kind !== 'whole') return;
    const atMs = this.#double.clock.nowMs();
    if (state.content.notAfterMs <= atMs) throw new Error('the node certificate has expired');
    this.#history.push({ atMs, state: state.content });
    const held = this.#history.filter((one) => atMs - one.atMs <= maxLagMs).map((one) => one.state);
    for (const a of held)
      for (const b of held)
        assert(
          a.trusted.includes(b.issuer),
          `K-I11: a node that trusts only ${a.trusted.join()} may get a certificate issued by ${b.issuer}`,
        );
  }
}

async function play(crash?: CrashPoint): Promise<Rotation> {
  const rotation = new Rotation();
  const before = await rotation.settle();
  await rotation.loseAuthority();
  rotation.replaceOperator(crash);
  const after = await rotation.settle();
  expect(after.issuer).not.toBe(before.issuer);
  expect(after.trusted).toEqual([after.issuer]);
  return rotation;
}

describe('CA rotation (K-I11)', () => {
  it('completes even if the operator crashes at any write, and the nodes keep trusting each other', async () => {
    const { points } = await play();
    expect(points.passed).toEqual([
      'create secrets links-ca',
      'apply secrets links-nodes-tls',
      'apply secrets links-nodes-tls',
      'apply secrets links-nodes-tls',
    ]);
    for (const crash of allCrashPoints(points.passed.length)) await expect(play(crash)).resolves.toBeDefined();
  });

  it.each([1, 2, 3])(
    'completes even if the CA is deleted again and the operator crashes at random times: seed %i',
    async (seed) => {
      let state = seed;
      const chance = (): number => {
        state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
        return state / 2 ** 32;
      };
      const rotation = new Rotation();
      await rotation.settle();
      for (let i = 0; i < 240; i++) {
        if (chance() < 0.05) await rotation.loseAuthority();
        if (chance() < 0.1)
          rotation.replaceOperator({ index: Math.floor(chance() * 3), when: chance() < 0.5 ? 'before' : 'after' });
        await rotation.round();
      }
      const { trusted, issuer } = await rotation.settle();
      expect(trusted).toEqual([issuer]);
    },
  );
});

describe('an operator whose clock is wrong', () => {
  it('replaces a future-dated certificate once the clock is corrected', async () => {
    const rotation = new Rotation();
    const before = await rotation.settle();
    rotation.aheadMs = 24 * hourMs;
    await rotation.settle();
    rotation.aheadMs = 0;
    await rotation.round();
    expect(rotation.verdict).toMatchObject({ reason: 'NotYetValid' });
    const after = await rotation.settle();
    expect(after.notBeforeMs).toBeLessThan(rotation.nowMs);
    expect(after.trusted).toEqual(before.trusted);
    expect(rotation.verdict).toMatchObject({ reason: 'Issued' });
  });

  it('while the clock is behind, issues only one certificate and does not move the expiry time earlier', async () => {
    const rotation = new Rotation();
    await rotation.settle();
    for (let i = 0; i < 5 * 60; i++) await rotation.round();
    const before = await rotation.settle();
    rotation.replaceOperator();
    rotation.aheadMs = -4 * hourMs;
    const after = await rotation.settle();
    expect(after.notAfterMs).toBe(before.notAfterMs);
    rotation.aheadMs = 0;
    expect(await rotation.settle()).toEqual(after);
    expect(rotation.points.passed).toEqual(['apply secrets links-nodes-tls']);
  });

  it("while the clock is earlier than the CA's notBefore time, writes nothing and reports the wrong clock", async () => {
    const rotation = new Rotation();
    await rotation.settle();
    rotation.replaceOperator();
    rotation.aheadMs = -24 * hourMs;
    await rotation.settle();
    expect(rotation.points.passed).toEqual([]);
    expect(rotation.verdict).toMatchObject({ reason: 'NotYetValid' });
    expect(rotation.verdict?.message).toContain("the operator's clock");
  });

  it('asks the user to delete a future-dated CA, and rotates the CA normally after the deletion', async () => {
    const rotation = new Rotation();
    rotation.aheadMs = 24 * hourMs;
    const before = await rotation.settle();
    rotation.aheadMs = 0;
    expect(await rotation.settle()).toEqual(before);
    expect(rotation.verdict).toMatchObject({ reason: 'NotYetValid' });
    expect(rotation.verdict?.message).toContain('delete Secret links-ca');
    await rotation.loseAuthority();
    rotation.replaceOperator();
    const after = await rotation.settle();
    expect(after.notBeforeMs).toBeLessThan(rotation.nowMs);
    expect(after.notAfterMs).toBeLessThan(rotation.nowMs + tls.durationMs);
    expect(after.trusted).toEqual([after.issuer]);
    expect(rotation.verdict).toMatchObject({ reason: 'Issued' });
  });
});
