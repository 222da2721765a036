// SPDX-License-Identifier: Apache-2.0
// Checks the certificates, tokens and other files that a configuration names, for `shortlink node --check`.
import { decodeText } from '@shortlink/common/text/decode-text.ts';
import { readTogether } from './adapters/system/file-snapshot.ts';
import { CountryDatabase } from './adapters/visitors/country-database.ts';
import { memorySizes } from './config/memory-budget.ts';
import type { Config } from './config/options.ts';
import { parseAdminToken, parseTokens } from './servers/auth/tokens-file.ts';
import { parseSignatures } from './servers/http/compatibility/yourls-signatures.ts';
import { BlocklistParser } from './services/links/blocklist/parse-blocklist.ts';
import { parseTls } from './threads/shared/tls-files.ts';
import type { TlsPart, TlsRules } from './threads/shared/tls-files.ts';

export interface FileFindings {
  readonly problems: readonly string[];
  /**
   * Missing or inaccessible files. These are only warnings, because the node may run on another machine or as another
   * user.
   */
  readonly warnings: readonly string[];
}

/** Reads the files as a node does at startup, without modifying anything. */
export function checkFiles(config: Config): FileFindings {
  const { auth, oidc, tls, redirect, links } = config;
  const problems: string[] = [];
  const warnings: string[] = [];
  const attempt = <T>(option: string, work: () => T): T | undefined => {
    try {
      return work();
    } catch (error) {
      const message = `${option}: ${error instanceof Error ? error.message : String(error)}`;
      (isForbidden(error) ? warnings : problems).push(message);
      return undefined;
    }
  };
  const read = (option: string, path: string): Buffer | undefined => {
    if (path === '') return undefined;
    return attempt(option, () => {
      const [bytes] = readTogether([path]).contents;
      if (bytes === undefined) warnings.push(`${option}: the file ${path} is missing, and was not checked`);
      return bytes;
    });
  };
  const checkText = (option: string, path: string, parse: (text: string) => unknown): void => {
    const bytes = read(option, path);
    if (bytes !== undefined) attempt(option, () => parse(decodeText(bytes)));
  };
  const checkTls = (option: string, paths: Readonly<Partial<Record<TlsPart, string>>>, rules: TlsRules = {}): void => {
    const present = (['ca', 'cert', 'key'] as const).flatMap((part) => {
      const path = paths[part] ?? '';
      const bytes = read(option, path);
      return bytes === undefined ? [] : [{ part, path, bytes }];
    });
    const problem = attempt(option, () => parseTls(present, rules))?.problem;
    if (problem !== undefined) problems.push(`${option}: ${problem.message}`);
  };

  checkText('auth.tokensFile', auth.tokensFile, parseTokens);
  checkText('auth.adminTokenFile', auth.adminTokenFile, parseAdminToken);
  checkText('auth.yourlsSignaturesFile', auth.yourlsSignaturesFile, parseSignatures);
  checkTls('auth.clientCaFile', { ca: auth.clientCaFile }, { allowEmptyCa: true });
  read('oidc.clientSecretFile', oidc.clientSecretFile);
  checkTls('oidc.caFile', { ca: oidc.caFile });
  checkTls('tls.peer', { ca: tls.peer.caFile, cert: tls.peer.certFile, key: tls.peer.keyFile });
  checkTls('tls.api', { cert: tls.api.certFile, key: tls.api.keyFile });
  const countries = read('redirect.countryFile', redirect.countryFile);
  if (countries !== undefined) attempt('redirect.countryFile', () => new CountryDatabase(countries));
  checkText('links.blocklistFile', links.blocklistFile, (text) => {
    const parser = new BlocklistParser(memorySizes(config).blocklistBytes);
    parser.push(text);
    const { warning } = parser.finish();
    if (warning !== undefined) warnings.push(`links.blocklistFile: ${warning}`);
  });
  return { problems, warnings };
}

function isForbidden(error: unknown): boolean {
  const cause = error instanceof Error ? error.cause : undefined;
  return cause instanceof Error && 'code' in cause && cause.code === 'EACCES';
}
