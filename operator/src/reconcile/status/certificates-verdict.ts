// SPDX-License-Identifier: Apache-2.0
import { foreignProblem } from '../../plan/certificate-renewal.ts';
import type { TlsIntent } from '../../plan/intent.ts';
import type { CertificateState, Observed } from '../../plan/observed.ts';
import { timeText } from '../kube/time-text.ts';
import { verdict } from './verdict.ts';
import type { Verdict } from './verdict.ts';

const type = 'CertificatesValid';

/**
 * Computes the CertificatesValid condition: whether the node certificate is valid, when it expires, and who renews it.
 */
export function certificatesVerdict(
  observed: Pick<Observed, 'certificates' | 'nowMs'>,
  tls: TlsIntent | undefined,
): Verdict {
  const { certificates, nowMs } = observed;
  if (certificates === undefined || tls === undefined)
    return verdict(
      type,
      'Disabled',
      'spec.tls.mode is Disabled: traffic between nodes is neither encrypted nor authenticated.',
    );
  const { authority, nodes, certManagerProblem } = certificates;
  const { mode, authoritySecret, nodesSecret } = tls;
  const foreign = foreignProblem(authority, authoritySecret) ?? foreignProblem(nodes, nodesSecret);
  if (foreign !== undefined) return verdict(type, 'SecretNotOurs', `Waiting for ${foreign}.`);
  if (mode === 'CertManager' && certManagerProblem !== undefined)
    return verdict(type, 'CertManagerMissing', `Waiting for ${certManagerProblem}.`);
  if (mode === 'Managed' && authority.kind === 'damaged')
    return verdict(type, 'SecretDamaged', `Secret ${authoritySecret} cannot be used: ${authority.problem}.`);
  if (nodes.kind === 'damaged')
    return verdict(type, 'SecretDamaged', `Secret ${nodesSecret} cannot be used: ${nodes.problem}.`);
  if (nodes.kind !== 'whole') return verdict(type, 'SecretMissing', `Secret ${nodesSecret} does not exist yet.`);
  if (mode === 'Managed' && authority.kind === 'whole' && authority.content.notBeforeMs > nowMs) {
    const remedy = `delete Secret ${authoritySecret}`;
    return notYetValid(`The CA in Secret ${authoritySecret}`, authority.content.notBeforeMs, remedy);
  }
  return ofCertificate(nodes.content, tls, nowMs);
}

function ofCertificate(
  { notBeforeMs, notAfterMs, dnsNames, trusted }: CertificateState,
  { mode, dnsNames: wanted, peerName, apiName, nodesSecret, renewBeforeMs }: TlsIntent,
  nowMs: number,
): Verdict {
  const end = timeText(notAfterMs);
  if (notAfterMs <= nowMs)
    return verdict(type, 'Expired', `The certificate in Secret ${nodesSecret} expired on ${end}.`);
  if (notBeforeMs > nowMs) {
    const remedy = mode === 'Secret' ? `renew Secret ${nodesSecret}` : `delete Secret ${nodesSecret}`;
    return notYetValid(`The certificate in Secret ${nodesSecret}`, notBeforeMs, remedy);
  }
  const [pods = ''] = wanted;
  const absent = [pods, peerName ?? pods, apiName ?? pods].find((name) => !dnsNames.includes(name));
  if (absent !== undefined)
    return verdict(
      type,
      'NamesMissing',
      `The certificate in Secret ${nodesSecret} does not contain the name ${absent}.`,
    );
  // At least half of `spec.tls.renewBefore` has elapsed, so either the automatic renewal is overdue or the user has yet
  // to renew the certificate.
  if (notAfterMs - nowMs <= renewBeforeMs / 2)
    return verdict(
      type,
      'ExpiresSoon',
      `The certificate in Secret ${nodesSecret} expires on ${end}, and its renewal is overdue.`,
    );
  if (mode === 'Secret')
    return verdict(type, 'Given', `Valid until ${end}; Secret ${nodesSecret} must be renewed manually.`);
  if (trusted.length > 1)
    return verdict(type, 'RotatingAuthority', `Valid until ${end}; nodes trust the old CA and the new one.`);
  const renewal = timeText(notAfterMs - renewBeforeMs);
  const issuer = mode === 'Managed' ? 'the operator' : 'cert-manager';
  return verdict(type, 'Issued', `Valid until ${end}; ${issuer} will renew it after ${renewal}.`);
}

function notYetValid(what: string, notBeforeMs: number, remedy: string): Verdict {
  const cause = "the operator's clock is behind, or the clock of its issuer was ahead";
  return verdict(
    type,
    'NotYetValid',
    `${what} is not valid before ${timeText(notBeforeMs)}: ${cause}. Correct the clocks; if this message persists, ${remedy}.`,
  );
}
