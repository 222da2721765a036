// SPDX-License-Identifier: Apache-2.0
// Runs `shortlink import --into`, which sends the import's requests to a bulk load in this process instead of a cluster.
import { stat } from 'node:fs/promises';
import type { DomainList, ImportResults, Link } from '@shortlink/client/api.gen.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import type { ExitName } from '@shortlink/common/cli/exit-codes.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { formatProblem } from '@shortlink/common/config/options.ts';
import type { ErrorKind } from '@shortlink/common/errors.ts';
import { defaultDomain, domainLimits } from '@shortlink/common/links/domains.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { sizeText } from '@shortlink/common/text/size-text.ts';
import { loadConfig } from '../../config/load.ts';
import type { Config } from '../../config/options.ts';
import { withBulkLoad } from '../../offline/bulk-load.ts';
import type { BulkLoad } from '../../offline/bulk-load.ts';
import { loadFailure } from '../../offline/staging.ts';
import { newImportParser } from '../../servers/http/links/import-export-handlers.ts';
import { linkJson } from '../../servers/http/links/link-json.ts';
import { defaultAddressOf } from '../../services/links/domains/short-urls.ts';
import { checkHost } from '../../services/links/fields/link-domains.ts';
import { importFile } from '../client/import-client.ts';
import type { Destination, ImportRequest } from '../client/import-client.ts';
import { parseSettings } from '../dev/layout.ts';
import { longProgress } from '../output/long-progress.ts';

interface LoadFlags {
  readonly into: string;
  readonly domains: readonly string[];
  /** `OPTION=VALUE` */
  readonly settings: readonly string[];
}

/** Every node needs these options, but a load does not use them. */
const placeholders = {
  name: 'defaults',
  directory: '.',
  text: '{ node: { name: unused }, data: { dir: unused }, cluster: { initialNodes: ["unused=127.0.0.1:1"] } }',
};
const largeBytes = 512 * 1024;
const signals = ['SIGINT', 'SIGTERM'] as const;

/** @throws CliError */
export async function loadFile(io: Io, flags: LoadFlags, importing: ImportRequest): Promise<void> {
  const { into } = flags;
  const stopped = new AbortController();
  const { signal } = stopped;
  const stop = (): void => stopped.abort();
  const onLeftover = (error: unknown): void =>
    io.err(`shortlink: warning: cannot clean up ${into}: ${error instanceof Error ? error.message : String(error)}`);
  const onProgress = longProgress(io);
  for (const name of signals) process.once(name, stop);
  try {
    const domains = domainsOf([...flags.domains, importing.domain ?? defaultDomain]);
    const request = {
      config: configOf(io, flags),
      domains,
      isDryRun: importing.dryRun,
      isLarge: await isLargeInput(importing.path),
      signal,
      onProgress,
      onLeftover,
    };
    const list = {
      domains: [defaultDomain, ...domains].map((name) => ({ name, aliases: [] })),
      ...defaultAddressOf(request.config.links.publicUrl),
    };
    await withBulkLoad(request, async (load) =>
      importFile(io, { ...destinationOf(load, list, flags), signal, onProgress }, importing),
    );
  } catch (error) {
    if (signal.aborted) throw new CliError('failed', 'the import was interrupted', { cause: error });
    throw failureOf(error);
  } finally {
    for (const name of signals) process.removeListener(name, stop);
  }
}

function destinationOf(load: BulkLoad, domains: DomainList, { into, settings }: LoadFlags): Destination {
  const parse = newImportParser();
  return {
    api: {
      listDomains: async () => domains,
      // A dry run stages its links too, and therefore finds every duplicate.
      importLinks: async ({ body: { links, onConflict, strict, defaultCreatorId } }) =>
        ({
          results: await load.importLinks(parse(links), { onConflict, strict, defaultCreatorId }).catch(rethrow),
        }) as ImportResults,
      getLink: async ({ code }) => linkJson(await load.getLink(code)) as Link,
    },
    commit: async () => {
      const { histories } = await load.totals();
      const report = await load.commit().catch(rethrow);
      const notices = histories === 0 ? [] : [`the history of links (${histories}) is not imported with --into`];
      if (report === undefined) return { notices };
      const shards = report.shards === 1 ? '1 shard' : `${report.shards} shards`;
      const how = settings.length === 0 ? '' : ', with the same --set flags';
      const text = `wrote ${shards} (${sizeText(report.chunkBytes)}); create the cluster${how}: shortlink cluster rebuild --from ${shellWord(into)} --data DIR --adopt`;
      return { notices, written: { text, fields: report } };
    },
  };
}

/** Like a node, the load also reads options from the environment. @throws CliError */
function configOf(io: Io, { into, settings }: LoadFlags): Config {
  const { given, problems } = parseSettings(settings);
  if (problems.length > 0) throw new CliError('usage', problems.map(formatProblem).join('\n'));
  if (given.has('objectStore.url')) throw new CliError('usage', '--into replaces --set objectStore.url');
  const argv = [...settings, `objectStore.url=${into}`].map((pair) => `--${pair.replace(/^\s*(.*?)\s*=/, '$1=')}`);
  const loaded = loadConfig({ argv, env: io.env, file: placeholders });
  if ('problems' in loaded) throw new CliError('usage', loaded.problems.map(formatProblem).join('\n'));
  return loaded.config;
}

/** @throws CliError, ServiceError */
function domainsOf(hosts: readonly string[]): readonly string[] {
  const names = [...new Set(hosts.map((host) => checkHost(host, 'domain')))].filter((name) => name !== defaultDomain);
  if (names.length > domainLimits.count)
    throw new CliError('usage', `a cluster can have at most ${domainLimits.count} domains`);
  return names;
}

const exits: Readonly<Partial<Record<ErrorKind, ExitName>>> = {
  invalid: 'usage',
  conflict: 'conflict',
  unavailable: 'unavailable',
};

function failureOf(error: unknown): CliError {
  if (error instanceof CliError) return error;
  const { kind, message } = loadFailure(error);
  return new CliError(exits[kind] ?? 'failed', message, { cause: error });
}

function rethrow(error: unknown): never {
  throw failureOf(error);
}

/** The size of a pipe is unknown. `importFile` reports a file that cannot be read. */
async function isLargeInput(path: string): Promise<boolean> {
  const stats = await stat(path).catch(() => undefined);
  return path === '-' || (stats !== undefined && (!stats.isFile() || stats.size >= largeBytes));
}
