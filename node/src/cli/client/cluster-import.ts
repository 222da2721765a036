// SPDX-License-Identifier: Apache-2.0
// The steps around an import into a running cluster: it resolves the owner, previews an update, and adds domains.
import type { Methods } from '@shortlink/client/api.gen.ts';
import { hostsOf } from '@shortlink/client/codes.ts';
import { OwnerResolver } from '@shortlink/client/owners.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import type { ImportSummary } from '@shortlink/importer/run-import.ts';
import { confirm } from '../output/preview.ts';
import { printWarnings } from '../output/print-warnings.ts';
import { importOnce, withImportFile } from './import-client.ts';
import type { Destination, ImportOutcome, ImportRequest } from './import-client.ts';

interface Cluster extends Pick<Destination, 'owners'> {
  readonly api: Methods;
  /** The hosts to add as domains. */
  readonly hosts: readonly string[];
  readonly isConfirmed: boolean;
}

/** @throws CliError */
export async function importIntoCluster(io: Io, cluster: Cluster, given: ImportRequest): Promise<void> {
  const { api } = cluster;
  const importing = { ...given, owner: await ownerOf(cluster, given.owner) };
  const plannedDomains = await missingDomains(cluster);
  const asks = given.onConflict === 'update' && io.ask !== undefined && !cluster.isConfirmed;
  // A domain is not added for a file that cannot be read, because it takes its host from the default domain.
  const isReadTwice = !given.dryRun && (asks || plannedDomains.length > 0);
  await withImportFile(io, cluster, { ...importing, isReadTwice }, async (file) => {
    const preview = async (to: Io, isJson: boolean): Promise<ImportOutcome> => {
      const summary = await importOnce(to, cluster, file, { ...importing, dryRun: true, isJson, plannedDomains });
      if (!isJson) for (const line of await adviceOf(api, summary, importing)) to.err(visibleText(line));
      return summary;
    };
    if (given.dryRun) return preview(io, given.isJson);
    if (isReadTwice) {
      const print = asks ? io.err : (): void => {};
      await preview({ ...io, out: print, err: print }, false);
      if (asks) await confirm(io);
    }
    for (const domain of plannedDomains) {
      printWarnings(io, await api.putDomain({ domain, body: {} }));
      io.err(`added the domain ${domain}; links of the default domain no longer resolve on this host`);
    }
    return importOnce(io, cluster, file, importing);
  });
}

/** A mistyped owner would hide all links from their team. @throws CliError */
async function ownerOf({ api, owners }: Cluster, text: string | undefined): Promise<string | undefined> {
  if (text === undefined || owners === undefined) return text;
  const [owner] = await new OwnerResolver(api).resolve([text.trim()], 'verified');
  if (owner?.problem === undefined) return owner?.creatorId;
  const advice = owner.name.startsWith('team:')
    ? 'check its name with shortlink team list, or create it with shortlink team set'
    : 'pass --exact-owners to use it as a creator ID';
  throw new CliError('usage', `the owner ${owner.problem}; ${advice}`);
}

/** Adding a domain again would reset its settings. @throws CliError */
async function missingDomains({ api, hosts }: Cluster): Promise<readonly string[]> {
  if (hosts.length === 0) return [];
  // These modules load much of a node's code.
  const { checkHost } = await import('../../services/links/fields/link-domains.ts');
  const { asServiceError } = await import('../../services/shared/result-errors.ts');
  const known = (await api.listDomains()).domains.flatMap((domain) => [domain.name, ...hostsOf(domain)]);
  try {
    return [...new Set(hosts.map((host) => checkHost(host, 'domain')))].filter((name) => !known.includes(name));
  } catch (error) {
    throw new CliError('usage', `--add-domain: ${asServiceError(error).message}`, { cause: error });
  }
}

async function adviceOf(
  api: Methods,
  { unowned, hosts, rejectedHosts }: ImportSummary,
  { owner }: ImportRequest,
): Promise<readonly string[]> {
  const lines = [...hosts.keys(), ...rejectedHosts].map(
    (host) => `pass --add-domain ${host} to keep the links of that host on it`,
  );
  if (unowned === 0) return lines;
  const id = owner ?? (await api.getSession()).creatorId ?? 'anonymous';
  const advice = owner === undefined ? '; pass --owner team:NAME so that the members of a team can see them' : '';
  return [`new links without an owner in the file (${unowned}) will belong to ${id}${advice}`, ...lines];
}
