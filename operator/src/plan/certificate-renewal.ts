// SPDX-License-Identifier: Apache-2.0
// Plans the creation and renewal of a cluster's CA and node certificate (`spec.tls`).
//
// A CA is rotated in three phases, so that nodes trust each other throughout (K-I11): the new CA is added to the trust
// bundle, then it signs a new node certificate, and finally the old CA is removed. Each phase waits `propagationMs` for
// the previous one to reach all nodes.
import { minuteMs } from '@shortlink/common/durations.ts';
import type { Intent, TlsIntent } from './intent.ts';
import type { AuthorityState, CertificateState, Observed, SecretState } from './observed.ts';
import type { PlanPart, Step } from './step.ts';

/**
 * The time allowed for a Secret update to reach every node. A kubelet takes up to two minutes to update the mounted
 * files, and a node takes another second to reload them. A new CA is trusted for `propagationMs` before it signs
 * anything, and the old CA stays trusted for `propagationMs` after its last certificate was replaced (K-I11).
 */
export const propagationMs: number = 10 * minuteMs;
/** If a certificate expires within this time, it is renewed without waiting for propagation. */
const lastMinuteMs = 60_000;

/**
 * Plans any due renewals of operator-managed certificates. They precede all other steps, because pods mount the
 * certificate.
 */
export function planCertificates(
  { certificates, nowMs }: Pick<Observed, 'certificates' | 'nowMs'>,
  { tls }: Pick<Intent, 'tls'>,
): PlanPart {
  if (certificates === undefined || tls === undefined) return { steps: [] };
  const { authority, nodes, isRequested, hasOwnerReference, certManagerProblem, previous = [] } = certificates;
  if (tls.mode === 'CertManager' && certManagerProblem !== undefined)
    return { steps: [], waitingFor: certManagerProblem };
  if (!hasOwnerReference && (tls.mode === 'CertManager' || (tls.mode === 'Managed' && isRequested))) {
    const action = { kind: 'tieCertificate', secret: tls.nodesSecret } as const;
    return only({ action, reason: 'the Secret would otherwise be deleted together with the cert-manager Certificate' });
  }
  // Do not modify the Secret while cert-manager still writes it. Otherwise the operator and cert-manager would
  // overwrite each other's changes indefinitely.
  if (tls.mode !== 'Managed' || isRequested) return { steps: [] };
  const foreign = foreignProblem(authority, tls.authoritySecret) ?? foreignProblem(nodes, tls.nodesSecret);
  if (foreign !== undefined) return { steps: [], waitingFor: foreign };
  const reason = authorityReason(authority, tls, nowMs);
  const renewal: Step[] =
    reason === undefined ? [] : [{ action: { kind: 'renewAuthority', secret: tls.authoritySecret }, reason }];
  if (nodes.kind !== 'whole') return { steps: [...renewal, renewCertificate(tls, incomplete(nodes), { issue: true })] };
  if (renewal.length > 0 || authority.kind !== 'whole') return { steps: renewal };
  // Pods that mount another Secret may still depend on any of the trusted CAs.
  const inUse = previous.length > 0 ? nodes.content.trusted : [];
  return certificatePart(authority.content, { ...nodes.content, inUse }, tls, nowMs);
}

/** Returns the certificate problem that prevents pods from starting, or undefined if there is none. */
export function certificatesProblem({ certificates }: Observed, { tls }: Intent): string | undefined {
  if (certificates === undefined || tls === undefined) return undefined;
  const { authority, nodes, certManagerProblem } = certificates;
  const { mode, nodesSecret } = tls;
  if (mode === 'CertManager' && certManagerProblem !== undefined) return certManagerProblem;
  // In `Managed` mode, only a Secret that does not belong to the cluster (`foreign`) blocks pods, because the operator
  // recreates missing and damaged Secrets before any other step.
  if (mode === 'Managed') return foreignProblem(authority, tls.authoritySecret) ?? foreignProblem(nodes, nodesSecret);
  const source = mode === 'CertManager' ? 'cert-manager creates' : 'spec.tls.secretRef refers to';
  if (nodes.kind === 'missing') return `Secret ${nodesSecret}, which ${source}`;
  return nodes.kind === 'damaged'
    ? `Secret ${nodesSecret}, which ${source}, to be repaired: ${nodes.problem}`
    : undefined;
}

/**
 * Holds back a change of the certificate Secret until the nodes of both Secrets trust each other. A replaced pod could
 * otherwise not connect to its peers.
 */
export function planMutualTrust({ certificates, pods }: Observed, { tls }: Intent): PlanPart | undefined {
  if (tls === undefined || certificates?.nodes.kind !== 'whole' || pods.length < 2) return undefined;
  const untrusted = certificates.previous?.find(
    ({ secret, isTrusted }) => !isTrusted && pods.some(({ tlsSecret, isReady }) => isReady && tlsSecret === secret),
  );
  if (untrusted === undefined) return undefined;
  const both = `Secrets ${untrusted.secret} and ${tls.nodesSecret}`;
  return {
    steps: [],
    waitingFor: `${both} to trust each other's CA`,
    rejections: [`no pod is replaced until ${both} trust each other: put both CAs in the ca.crt of both Secrets`],
  };
}

/** Returns instructions for the user if the Secret does not belong to the cluster, or undefined otherwise. */
export function foreignProblem(state: SecretState<unknown>, secret: string): string | undefined {
  if (state.kind !== 'foreign') return undefined;
  const { owner } = state;
  return owner === undefined
    ? `Secret ${secret} to be deleted: it does not belong to this cluster, so the operator does not modify it; delete it, or set spec.tls.mode to Secret`
    : `Secret ${secret} to be deleted: it belongs to ${owner}`;
}

function authorityReason(state: SecretState<AuthorityState>, tls: TlsIntent, nowMs: number): string | undefined {
  if (state.kind !== 'whole') return incomplete(state);
  const { notBeforeMs, notAfterMs } = state.content;
  // Renew the CA early enough that its expiry never shortens a certificate's lifetime.
  const enoughMs = Math.max((notAfterMs - notBeforeMs) / 3, tls.durationMs);
  return notAfterMs - nowMs < enoughMs ? `the CA expires on ${dateText(notAfterMs)}` : undefined;
}

function certificatePart(
  authority: AuthorityState,
  now: CertificateState & { readonly inUse: readonly string[] },
  tls: TlsIntent,
  nowMs: number,
): PlanPart {
  const { trusted, inUse, issuer, notAfterMs, trustedSinceMs, issuedAtMs } = now;
  if (notAfterMs <= nowMs) return only(renewCertificate(tls, 'the certificate has expired', { issue: true }));
  const isTrusted = trusted.includes(authority.fingerprint);
  const areTimesKnown = trustedSinceMs !== undefined && issuedAtMs !== undefined;
  if (!isTrusted || (trusted.length > 1 && !areTimesKnown))
    return only(renewCertificate(tls, 'all nodes must trust the new CA before it signs anything', { issue: false }));
  if (issuer !== authority.fingerprint) {
    const hasPropagated = nowMs - (trustedSinceMs ?? nowMs) >= propagationMs;
    if (!hasPropagated && notAfterMs - nowMs > lastMinuteMs)
      return {
        steps: [],
        waitingFor: `all nodes to load the new CA, which may take ${propagationMs / minuteMs} minutes`,
      };
    return only(renewCertificate(tls, 'all nodes now trust the new CA', { issue: true }));
  }
  const reason = renewalReason(now, tls, nowMs) ?? notYetValidReason(authority, now, nowMs);
  if (reason !== undefined) return only(renewCertificate(tls, reason, { issue: true }));
  const drop = trusted.filter((fingerprint) => fingerprint !== authority.fingerprint && !inUse.includes(fingerprint));
  if (drop.length === 0) return { steps: [] };
  if (nowMs - (issuedAtMs ?? nowMs) < propagationMs)
    return {
      steps: [],
      waitingFor: `all nodes to use a certificate signed by the new CA, which may take ${propagationMs / minuteMs} minutes`,
    };
  return only(renewCertificate(tls, 'certificates signed by the old CA are no longer in use', { issue: false, drop }));
}

function renewalReason({ notAfterMs, dnsNames }: CertificateState, tls: TlsIntent, nowMs: number): string | undefined {
  const absent = tls.dnsNames.find((name) => !dnsNames.includes(name));
  if (absent !== undefined) return `the certificate does not cover ${absent}`;
  return notAfterMs - nowMs <= tls.renewBeforeMs ? `the certificate expires on ${dateText(notAfterMs)}` : undefined;
}

/**
 * Returns a reason to reissue a certificate whose validity period has not started. This happens if the issuer's clock
 * was ahead or the operator's clock is behind. The new certificate keeps the old expiry time, so it is valid whichever
 * clock is wrong.
 *
 * The certificate is not reissued in two cases. First, if the CA's validity period has not started either, the CA
 * cannot sign a valid certificate, so neither the CA nor the certificate is replaced. Second, during a CA rotation, an
 * operator whose clock is behind would record an issue time that is too early. Once the clock is corrected, that time
 * would shorten the wait for propagation (K-I11).
 */
function notYetValidReason(
  authority: AuthorityState,
  { notBeforeMs, trusted }: CertificateState,
  nowMs: number,
): string | undefined {
  if (notBeforeMs <= nowMs || authority.notBeforeMs > nowMs || trusted.length > 1) return undefined;
  return `the certificate is not valid before ${dateText(notBeforeMs)}`;
}

function renewCertificate(
  { nodesSecret }: TlsIntent,
  reason: string,
  { issue, drop = [] }: { readonly issue: boolean; readonly drop?: readonly string[] },
): Step {
  return { action: { kind: 'renewCertificate', secret: nodesSecret, issue, drop }, reason };
}

function incomplete(state: SecretState<unknown>): string {
  return state.kind === 'damaged' ? `it cannot be used: ${state.problem}` : 'it does not exist yet';
}

function only(step: Step): PlanPart {
  return { steps: [step] };
}

function dateText(ms: number): string {
  return new Date(ms).toISOString();
}
