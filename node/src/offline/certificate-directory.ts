// SPDX-License-Identifier: Apache-2.0
// Keeps a cluster's CA and its nodes' certificates in a directory. `ca` holds the CA, and `nodes/HOST` holds the three
// files that one node needs. An existing CA is never replaced, because running nodes would reject its successor.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { nodePki } from '@shortlink/common/adapters/node-pki.ts';
import type { CertificateFacts, KeyedCertificate, Validity } from '@shortlink/common/admin/pki.ts';
import { utf8 } from '@shortlink/common/bytes.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { hourMs } from '@shortlink/common/durations.ts';
import { syncDirectory, writeFileAtomic } from '../adapters/system/atomic-file.ts';

const authorityLifetimeMs = 3650 * 24 * hourMs;
/** The upper bound of RFC 5280. */
const commonNameMaxLength = 64;

export interface NodeNames {
  /** The name of the node's directory. */
  readonly name: string;
  readonly hosts: readonly string[];
}

export interface IssuedCertificate extends NodeNames {
  readonly path: string;
  readonly notAfterMs: number;
  /** Whether the CA's expiry has shortened the lifetime. */
  readonly isShortened: boolean;
}

/** Creates a CA if the directory has neither a CA nor node certificates. Returns whether it did. */
export function ensureAuthority(directory: string): boolean {
  const path = join(directory, 'ca');
  if (existsSync(path) || existsSync(join(directory, 'nodes'))) return false;
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const { certificate, key } = nodePki.newAuthority('shortlink CA', validFor(authorityLifetimeMs));
  const temporary = mkdtempSync(join(directory, '.ca-'));
  try {
    writeFiles(temporary, { 'ca.pem': certificate, 'ca.key': key });
    renameSync(temporary, path);
  } catch (error) {
    rmSync(temporary, { recursive: true });
    // A concurrent command has created the CA first.
    if (existsSync(path)) return false;
    throw error;
  }
  syncDirectory(directory);
  return true;
}

/** @throws CliError if a certificate is missing or malformed */
export function listNodes(directory: string): NodeNames[] {
  const path = join(directory, 'nodes');
  const entries = existsSync(path) ? readdirSync(path, { withFileTypes: true }) : [];
  return entries
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => {
      const { dnsNames, ipAddresses } = readCertificate(join(path, name, 'node.pem'));
      return { name, hosts: [...dnsNames, ...ipAddresses] };
    });
}

/**
 * Writes a new key and certificate for a node.
 * @throws CliError if the CA is unusable. The node's files are then unchanged.
 */
export function issueCertificate(directory: string, node: NodeNames, lifetimeMs: number): IssuedCertificate {
  const authority = readAuthority(join(directory, 'ca'));
  const wanted = validFor(lifetimeMs);
  const notAfterMs = Math.min(wanted.notAfterMs, authority.notAfterMs);
  const subject = node.name.slice(0, commonNameMaxLength);
  const { certificate, key } = nodePki.issue(authority, subject, node.hosts, { ...wanted, notAfterMs });
  if (!nodePki.isSignedBy(certificate, authority.certificate))
    throw new CliError('failed', `the CA in ${directory} is not supported; use the tool that created it`);
  const path = join(directory, 'nodes', node.name);
  mkdirSync(path, { recursive: true, mode: 0o700 });
  writeFiles(path, { 'ca.pem': authority.certificate, 'node.key': key, 'node.pem': certificate });
  return { ...node, path, notAfterMs, isShortened: notAfterMs < wanted.notAfterMs };
}

function readAuthority(path: string): KeyedCertificate & Validity {
  const certificateFile = join(path, 'ca.pem');
  const keyFile = join(path, 'ca.key');
  const { notBeforeMs, notAfterMs } = readCertificate(certificateFile);
  // During a rotation, other trusted CAs follow the signing CA in its file.
  const pair = { certificate: readText(certificateFile), key: readText(keyFile) };
  if (!nodePki.keyMatches(pair))
    throw new CliError('failed', `${keyFile} is not the key of the first certificate in ${certificateFile}`);
  if (Date.now() < notBeforeMs || Date.now() >= notAfterMs) {
    const period = `from ${new Date(notBeforeMs).toISOString()} to ${new Date(notAfterMs).toISOString()}`;
    throw new CliError('failed', `the CA in ${path} is valid only ${period}; check the clock, or rotate the CA`);
  }
  return { ...pair, notBeforeMs, notAfterMs };
}

function readCertificate(file: string): CertificateFacts {
  const facts = nodePki.read(readText(file))?.[0];
  if (facts === undefined) throw new CliError('failed', `${file} is not a certificate in PEM format`);
  return facts;
}

function readText(file: string): string {
  if (!existsSync(file)) throw new CliError('notFound', `${file} is missing; restore it from your backup`);
  return readFileSync(file, 'utf8');
}

function writeFiles(directory: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) writeFileAtomic(join(directory, name), utf8(text));
}

/** The period starts in the past, so that a node whose clock is slightly behind accepts the certificate. */
function validFor(lifetimeMs: number): Validity {
  const nowMs = Date.now();
  return { notBeforeMs: nowMs - hourMs, notAfterMs: nowMs + lifetimeMs };
}
