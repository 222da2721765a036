// SPDX-License-Identifier: Apache-2.0
// Creates and renews TLS certificates for nodes outside Kubernetes (`shortlink certificate issue` and `renew`).
import { isIPv4, isIPv6 } from 'node:net';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { renderTable } from '@shortlink/common/cli/table.ts';
import { dayMs } from '@shortlink/common/durations.ts';
import type { IssuedCertificate } from '../../../offline/certificate-directory.ts';

/** The last label is not a number, which excludes mistyped IPv4 addresses. */
const dnsName = /^(?=.{1,253}$)(?:[\w-]{1,63}\.)*(?!\d+$)[\w-]{1,63}$/;

const directoryFlags = {
  dir: { kind: 'string', path: true, required: true, help: 'Directory of the CA and the certificates.' },
  'valid-for': {
    kind: 'durationMs',
    default: 365 * dayMs,
    min: 1000,
    max: 1825 * dayMs,
    help: 'Lifetime of the new certificates.',
  },
} as const;

export const certificateIssue = command({
  path: ['certificate', 'issue'],
  summary: 'Create TLS certificates for nodes',
  details: [
    'Writes ca.pem, node.pem and node.key for each host to DIR/nodes/HOST, replacing any earlier files. Use them for ' +
      'tls.peer.* and tls.api.*. The first call also creates a CA in DIR/ca, which is valid for ten years. Keep its ' +
      'key private, because any certificate that it signs gives full access to the cluster’s data.',
  ],
  args: [{ name: 'host', help: 'DNS name or IP address at which the other nodes reach a node', repeated: true }],
  flags: {
    ...directoryFlags,
    'extra-hosts': {
      kind: 'list',
      unit: 'HOST',
      default: [],
      maxItems: 64,
      help: 'Additional names or addresses for each certificate, such as that of a load balancer.',
    },
  },
  run: async ({ args, flags, io }) => {
    if (args.host.length === 0) throw new CliError('usage', 'missing argument HOST: specify at least one node');
    const extraHosts = flags['extra-hosts'].map(parseHost);
    const nodes = args.host.map((name) => ({ name, hosts: [...new Set([parseHost(name), ...extraHosts])] }));
    const { ensureAuthority, issueCertificate } = await import('../../../offline/certificate-directory.ts');
    if (ensureAuthority(flags.dir)) io.err(`Created a new CA in ${flags.dir}. Back up this directory.`);
    const issued = nodes.map((node) => issueCertificate(flags.dir, node, flags['valid-for']));
    printCertificates(issued, io);
  },
});

export const certificateRenew = command({
  path: ['certificate', 'renew'],
  summary: 'Renew the TLS certificates of all nodes',
  details: [
    'Replaces every key and certificate in DIR/nodes, and keeps their host names and the CA. Copy the new files to ' +
      'the nodes, which load them without a restart.',
  ],
  args: [],
  flags: directoryFlags,
  run: async ({ flags, io }) => {
    const { issueCertificate, listNodes } = await import('../../../offline/certificate-directory.ts');
    const nodes = listNodes(flags.dir);
    if (nodes.length === 0)
      throw new CliError('notFound', `no certificates found in ${flags.dir}; use the --dir of certificate issue`);
    const issued = nodes.map((node) => issueCertificate(flags.dir, node, flags['valid-for']));
    printCertificates(issued, io);
  },
});

/** @throws CliError */
function parseHost(text: string): string {
  if (isIPv4(text) || dnsName.test(text)) return text.toLowerCase();
  const address = text.replace(/^\[(.*)\]$/, '$1');
  const url = `https://[${address}]`;
  if (isIPv6(address) && URL.canParse(url)) return new URL(url).hostname.slice(1, -1);
  throw new CliError('usage', `${JSON.stringify(text)} is not a DNS name or IP address; omit any scheme and port`);
}

function printCertificates(issued: readonly IssuedCertificate[], io: Io): void {
  const rows = issued.map(({ path, hosts, notAfterMs }) => [
    path,
    hosts.join(', '),
    new Date(notAfterMs).toISOString(),
  ]);
  io.out(renderTable(['directory', 'hosts', 'expires'], rows));
  if (issued.some(({ isShortened }) => isShortened))
    io.err('shortlink: warning: the certificates expire early, together with their CA; rotate the CA before then');
}
