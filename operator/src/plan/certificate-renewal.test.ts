// SPDX-License-Identifier: Apache-2.0
import { describe, expect, it } from 'vitest';
import { certificatesProblem, planCertificates, propagationMs } from './certificate-renewal.ts';
import type { Intent, TlsIntent } from './intent.ts';
import { makePlan } from './make-plan.ts';
import type { AuthorityState, CertificatesState, CertificateState, Observed } from './observed.ts';

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const nowMs = 1000 * dayMs;

const tls: TlsIntent = {
  mode: 'Managed',
  authoritySecret: 'links-ca',
  nodesSecret: 'links-nodes-tls',
  dnsNames: ['*.links-nodes.web.svc'],
  durationMs: 90 * dayMs,
  renewBeforeMs: 30 * dayMs,
};
const intent: Intent = {
  name: 'links',
  replicas: 3,
  templateHash: 'a',
  volumeBytes: 1000,
  isPaused: false,
  isSuspended: false,
  uploadReason: undefined,
  deletesVolumes: false,
  fencedPods: [],
  drainedPods: [],
  level: undefined,
  tls,
};
const authority: AuthorityState = { fingerprint: 'A', notBeforeMs: 0, notAfterMs: 3650 * dayMs };
const leaf: CertificateState = {
  trusted: ['A'],
  issuer: 'A',
  notBeforeMs: nowMs - 30 * dayMs,
  notAfterMs: nowMs + 60 * dayMs,
  dnsNames: tls.dnsNames,
  trustedSinceMs: 0,
  issuedAtMs: 0,
};

function seen(certificates: Partial<CertificatesState>): Observed {
  return {
    nowMs,
    outdatedObjects: [],
    strayObjects: [],
    statefulSet: undefined,
    pods: [],
    claims: [],
    kubeNodes: [],
    certificates: {
      authority: whole(authority),
      nodes: whole(leaf),
      isRequested: false,
      hasOwnerReference: true,
      certManagerProblem: undefined,
      ...certificates,
    },
    clusterState: undefined,
  };
}

function whole<T>(content: T) {
  return { kind: 'whole', content } as const;
}

/**
 * Summarizes each step as `issue`, `trust` or its action kind. The last item is the condition that the plan waits for,
 * if any.
 */
function plan(certificates: Partial<CertificatesState>, change: Partial<TlsIntent> = {}): readonly string[] {
  const { steps, waitingFor } = planCertificates(seen(certificates), { ...intent, tls: { ...tls, ...change } });
  const words = steps.map(({ action }) => {
    if (action.kind !== 'renewCertificate') return action.kind;
    return [action.issue ? 'issue' : 'trust', ...action.drop.map((one) => `-${one}`)].join(' ');
  });
  return waitingFor === undefined ? words : [...words, `wait: ${waitingFor}`];
}

const missing = { kind: 'missing' } as const;
const damaged = { kind: 'damaged', problem: 'tls.crt is not a certificate' } as const;

describe('the CA and the certificate of a cluster', () => {
  it('are created before the pods', () => {
    expect(plan({ authority: missing, nodes: missing })).toEqual(['renewAuthority', 'issue']);
    expect(plan({ nodes: missing })).toEqual(['issue']);
    const { steps } = makePlan(seen({ nodes: missing }), intent);
    expect(steps.map(({ action }) => action.kind)).toEqual(['renewCertificate', 'setReplicas']);
  });

  it('are not changed while they are valid', () => {
    expect(plan({})).toEqual([]);
    expect(plan({ nodes: whole({ ...leaf, notBeforeMs: nowMs }) })).toEqual([]);
    expect(plan({ nodes: whole({ ...leaf, notAfterMs: nowMs + 30 * dayMs + 1 }) })).toEqual([]);
  });

  it.each<readonly [string, Partial<CertificatesState>, Partial<TlsIntent>, readonly string[]]>([
    [
      'the certificate expires within renewBefore',
      { nodes: whole({ ...leaf, notAfterMs: nowMs + 30 * dayMs }) },
      {},
      ['issue'],
    ],
    ['the certificate has expired', { nodes: whole({ ...leaf, notAfterMs: nowMs - 1 }) }, {}, ['issue']],
    ['the certificate is not valid yet', { nodes: whole({ ...leaf, notBeforeMs: nowMs + 1 }) }, {}, ['issue']],
    ['the certificate lacks a DNS name', {}, { dnsNames: ['links-api.web.svc'] }, ['issue']],
    ['the certificate cannot be read', { nodes: damaged }, {}, ['issue']],
    [
      'only a third of the CA lifetime remains',
      { authority: whole({ ...authority, notAfterMs: 1499 * dayMs }) },
      {},
      ['renewAuthority'],
    ],
    [
      'a new certificate would outlive the CA',
      { authority: whole({ ...authority, notAfterMs: nowMs + 2000 * dayMs }) },
      { durationMs: 2001 * dayMs },
      ['renewAuthority'],
    ],
    ['the CA cannot be read', { authority: damaged }, {}, ['renewAuthority']],
  ])('are renewed when %s', (_when, certificates, change, expected) => {
    expect(plan(certificates, change)).toEqual(expected);
  });

  it.each([
    ['authority', 'links-ca'],
    ['nodes', 'links-nodes-tls'],
  ])('if the %s Secret has another owner, the Secret is not changed and no pod starts', (which, secret) => {
    const observed = seen({ [which]: { kind: 'foreign', owner: undefined } });
    const { steps, waitingFor } = makePlan(observed, intent);
    expect(steps).toEqual([]);
    expect(waitingFor).toContain(`Secret ${secret} to be deleted: it does not belong to this cluster`);
    const earlier = seen({ [which]: { kind: 'foreign', owner: 'ShortLinkCluster links (old)' } });
    expect(makePlan(earlier, intent).waitingFor).toBe(
      `Secret ${secret} to be deleted: it belongs to ShortLinkCluster links (old)`,
    );
  });
});

describe('CA rotation (K-I11)', () => {
  const next = whole({ ...authority, fingerprint: 'B', notBeforeMs: nowMs });
  const trusting = { ...leaf, trusted: ['B', 'A'], trustedSinceMs: nowMs };
  const shown = { ...trusting, issuer: 'B', issuedAtMs: nowMs };

  it('the new CA is added to the trusted CAs before it signs a certificate', () => {
    expect(plan({ authority: next })).toEqual(['trust']);
    // The new CA is added first even if the certificate is due for renewal. The old CA cannot sign a new certificate,
    // because its key no longer exists.
    expect(plan({ authority: next, nodes: whole({ ...leaf, notAfterMs: nowMs + dayMs }) })).toEqual(['trust']);
  });

  it('the new CA signs a certificate only after all nodes have had time to load that CA', () => {
    const early = { ...trusting, trustedSinceMs: nowMs - propagationMs + 1 };
    expect(plan({ authority: next, nodes: whole(early) })).toEqual([
      'wait: all nodes to load the new CA, which may take 10 minutes',
    ]);
    expect(plan({ authority: next, nodes: whole({ ...trusting, trustedSinceMs: nowMs - propagationMs }) })).toEqual([
      'issue',
    ]);
  });

  it('if the current certificate is missing or about to expire, the new CA signs one immediately', () => {
    expect(plan({ authority: next, nodes: whole({ ...trusting, notAfterMs: nowMs + 1000 }) })).toEqual(['issue']);
    expect(plan({ authority: next, nodes: missing })).toEqual(['issue']);
  });

  it('the old CA is removed only after all nodes have had time to load the new certificate', () => {
    expect(plan({ authority: next, nodes: whole({ ...shown, issuedAtMs: nowMs - propagationMs + 1 }) })).toEqual([
      'wait: all nodes to use a certificate signed by the new CA, which may take 10 minutes',
    ]);
    expect(plan({ authority: next, nodes: whole({ ...shown, issuedAtMs: nowMs - propagationMs }) })).toEqual([
      'trust -A',
    ]);
    expect(plan({ authority: next, nodes: whole({ ...shown, trusted: ['B'] }) })).toEqual([]);
  });

  it('the steps are the same if the node certificate is not yet valid', () => {
    const early = { notBeforeMs: nowMs + hourMs };
    expect(plan({ authority: next, nodes: whole({ ...leaf, ...early }) })).toEqual(['trust']);
    expect(plan({ authority: next, nodes: whole({ ...trusting, ...early }) })).toEqual([
      'wait: all nodes to load the new CA, which may take 10 minutes',
    ]);
    expect(plan({ authority: next, nodes: whole({ ...shown, ...early, issuedAtMs: nowMs + hourMs }) })).toEqual([
      'wait: all nodes to use a certificate signed by the new CA, which may take 10 minutes',
    ]);
  });

  it('if the time of the previous step is unknown, the propagation delay restarts', () => {
    expect(plan({ authority: next, nodes: whole({ ...trusting, trustedSinceMs: undefined }) })).toEqual(['trust']);
    expect(plan({ authority: next, nodes: whole({ ...shown, issuedAtMs: undefined }) })).toEqual(['trust']);
  });
});

describe('externally managed certificates', () => {
  it.each([
    ['CertManager', 'Secret links-nodes-tls, which cert-manager creates'],
    ['Secret', 'Secret links-nodes-tls, which spec.tls.secretRef refers to'],
  ] as const)('in mode %s, pods are not created until a valid certificate has been provided', (mode, what) => {
    const wanted = { ...intent, tls: { ...tls, mode } };
    expect(certificatesProblem(seen({ nodes: whole(leaf) }), wanted)).toBeUndefined();
    expect(certificatesProblem(seen({ nodes: damaged }), wanted)).toContain(
      'to be repaired: tls.crt is not a certificate',
    );
    const { steps, waitingFor } = makePlan(seen({ authority: missing, nodes: missing }), wanted);
    expect([steps, waitingFor]).toEqual([[], what]);
  });

  it('if cert-manager is not installed, pods are not created', () => {
    const certManagerProblem = 'cert-manager, which is not installed';
    const wanted = { ...intent, tls: { ...tls, mode: 'CertManager' } } as const;
    const observed = seen({ authority: missing, nodes: missing, certManagerProblem });
    expect(makePlan(observed, wanted)).toMatchObject({ steps: [], waitingFor: certManagerProblem });
  });

  it('while a cert-manager Certificate exists, the operator does not overwrite its Secret', () => {
    expect(plan({ authority: missing, isRequested: true })).toEqual([]);
  });

  it('if TLS is disabled, no certificate is needed', () => {
    const { steps } = makePlan({ ...seen({}), certificates: undefined }, { ...intent, tls: undefined });
    expect(steps.map(({ action }) => action.kind)).toEqual(['setReplicas']);
  });
});

it('waits while cert-manager is unusable', () => {
  expect(plan({ certManagerProblem: 'cert-manager' }, { mode: 'CertManager' }).join()).toContain('cert-manager');
});

it('replaces an expired certificate without waiting for trust in a new CA', () => {
  expect(plan({ nodes: whole({ ...leaf, trusted: ['old'], issuer: 'old', notAfterMs: nowMs }) })).toEqual(['issue']);
});
