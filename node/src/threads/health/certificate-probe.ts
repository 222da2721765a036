// SPDX-License-Identifier: Apache-2.0
import { problemIf } from '@shortlink/common/admin/health-states.ts';
import type { Validity } from '@shortlink/common/admin/pki.ts';
import type { Clock } from '../../ports/clock.ts';
import { certificatesIn } from '../shared/tls-files.ts';
import type { Probe } from './problem-reporter.ts';

/**
 * Reports a certificate that is outside its validity period. The failed handshakes do not reveal this, because the other
 * side only closes the connection.
 * @param inUse returns the PEM data that the node has loaded, which can be older than the file.
 */
export function certificateProbe(
  option: 'tls.peer.certFile' | 'tls.peer.caFile' | 'tls.api.certFile',
  inUse: () => unknown,
  clock: Pick<Clock, 'nowMs'>,
): Probe {
  let parsed: { readonly pem: Buffer; readonly periods: readonly Validity[] } | undefined;
  return () => {
    const pem = inUse();
    if (!Buffer.isBuffer(pem)) return [];
    if (parsed?.pem !== pem) parsed = { pem, periods: periodsIn(pem) };
    // A CA file lists alternatives, whereas a certificate file starts with the node's own certificate.
    const candidates = option === 'tls.peer.caFile' ? parsed.periods : parsed.periods.slice(0, 1);
    const faults = candidates.map((period) => faultOf(period, clock.nowMs()));
    const fault = faults.includes(undefined) ? undefined : faults[0];
    return problemIf('CertificateInvalid', fault && `the certificate in ${option} ${fault}`);
  };
}

function periodsIn(pem: Buffer): readonly Validity[] {
  try {
    return certificatesIn(pem).map(({ validFromDate, validToDate }) => ({
      notBeforeMs: validFromDate.getTime(),
      notAfterMs: validToDate.getTime(),
    }));
  } catch {
    // A node can start with a malformed CA file, which it logs when it loads the file.
    return [];
  }
}

function faultOf({ notBeforeMs, notAfterMs }: Validity, nowMs: number): string | undefined {
  if (nowMs < notBeforeMs) return `is not valid before ${new Date(notBeforeMs).toISOString()}`;
  return nowMs > notAfterMs ? `expired at ${new Date(notAfterMs).toISOString()}` : undefined;
}
