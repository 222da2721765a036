// SPDX-License-Identifier: Apache-2.0
// Replaces a host or URL prefix in the destinations of many links, or undoes that (`shortlink link replace`).
import { isDeepStrictEqual } from 'node:util';
import type { FoundLink, Methods } from '@shortlink/client/api.gen.ts';
import { examplesMax } from '@shortlink/client/link-examples.ts';
import { pagesOf } from '@shortlink/client/pages.ts';
import {
  applyEdit,
  changedUrls,
  destinationHosts,
  planReplacement,
  replacementOf,
  similarHosts,
  withoutWww,
} from '@shortlink/client/replace-destinations.ts';
import type { DestinationEdit, Replacement } from '@shortlink/client/replace-destinations.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { clearProgress } from '@shortlink/common/cli/io.ts';
import type { Io } from '@shortlink/common/cli/io.ts';
import { visibleText } from '@shortlink/common/cli/visible-text.ts';
import type { RawValues } from '@shortlink/common/config/options.ts';
import { limits } from '@shortlink/common/limits.ts';
import { counted } from '@shortlink/common/text/plural.ts';
import { shellWord } from '@shortlink/common/text/shell-word.ts';
import { isForbidden, queryClientOf } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { createUndoFile, readUndoFile, recordRejection } from '../../client/undo-file.ts';
import { requireWhole } from '../../client/whole-results.ts';
import { longProgress } from '../../output/long-progress.ts';
import { confirm } from '../../output/preview.ts';
import { printResult } from '../../output/print-result.ts';
import { filterFlags } from './link-search.ts';

const concurrency = 16;
const searchFlags = {
  search: { kind: 'string', unit: 'WORDS', default: '', help: 'Only links that link search finds for these words.' },
  ...filterFlags,
} as const;

/** Returns the links that match the filters and mention the host. */
type Find = (host: string) => Promise<readonly FoundLink[]>;

interface Plan {
  readonly edits: readonly DestinationEdit[];
  /** The codes of the links that an undo leaves alone. */
  readonly skipped: readonly string[];
}

interface Outcome {
  readonly changed: string[];
  readonly failures: { readonly code: string; readonly problem: string }[];
}

export const linkReplace = command({
  path: ['link', 'replace'],
  summary: 'Replace a host or URL prefix in the destinations of many links',
  details: [
    'Changes destinations, rules, templates, fallback URLs and card images, also of expired links. The host must match exactly, and a path in whole segments.',
    'In a terminal, the command shows a preview and asks for confirmation. It saves an undo file before it changes any link.',
    'Links that are blocked, are edited meanwhile, or that you may not change are listed, and the command then exits with 1. An interrupted run can be repeated or undone.',
  ],
  args: [
    { name: 'from', optional: true, help: 'the old host or URL prefix, such as example.com/docs' },
    { name: 'to', optional: true, help: 'the new host or URL prefix' },
  ],
  flags: {
    ...searchFlags,
    'dry-run': { kind: 'bool', default: false, help: 'Only show the preview. JSON output has every change.' },
    yes: { kind: 'bool', default: false, help: 'Do not ask for confirmation.' },
    'undo-file': { kind: 'string', unit: 'FILE', help: 'The undo file to create. Defaults to replace-TIME.undo.' },
    undo: { kind: 'string', unit: 'FILE', help: 'Undo the replacement that created this file.' },
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
  },
  run: async ({ flags, args, io }) => {
    const { undo, output } = flags;
    if (undo !== undefined && (args.from ?? flags['undo-file']) !== undefined)
      throw new CliError('usage', '--undo cannot be combined with FROM, TO or --undo-file');
    if (flags.status === 'deleted') throw new CliError('usage', 'deleted links cannot be changed; restore them first');
    const client = queryClientOf(apiOf(flags), io);
    const find: Find = async (host) => findAll(client, host, flags);
    const { edits, skipped } = await (undo === undefined
      ? plan(find, typedReplacement(args), io)
      : planUndo(find, undo, io));
    if (flags['dry-run'])
      return printResult(io, output, { dryRun: true, edits, skipped }, () => previewText(edits, 'would'));
    if (edits.length > 0 && io.ask !== undefined && !flags.yes) {
      io.err(previewText(edits, 'will'));
      await confirm(io);
    }
    const file = undo === undefined && edits.length > 0 ? (flags['undo-file'] ?? defaultUndoFile()) : undefined;
    if (file !== undefined) {
      createUndoFile(file, edits);
      io.err(`To undo this, run: shortlink link replace --undo ${shellWord(file)}`);
    }
    const { changed, failures } = await applyAll(client, edits, file, io);
    const verb = undo === undefined ? 'changed' : 'restored';
    printResult(
      io,
      output,
      { changed, failures, skipped, undoFile: file },
      () => `${verb} ${counted(changed.length, 'link')}`,
    );
    for (const { code, problem } of failures) io.err(visibleText(`${code}: ${problem}`));
    if (failures.length > 0) throw new CliError('failed', `could not change ${counted(failures.length, 'link')}`);
    if (skipped.length > 0) throw new CliError('failed', `could not restore ${counted(skipped.length, 'link')}`);
  },
});

function defaultUndoFile(): string {
  return `replace-${new Date().toISOString().replaceAll(/[-:.]/g, '')}.undo`;
}

function typedReplacement({ from, to }: Record<'from' | 'to', string | undefined>): Replacement {
  if (from === undefined || to === undefined) throw new CliError('usage', 'specify FROM and TO, or --undo');
  try {
    return replacementOf(from, to);
  } catch (cause) {
    throw cause instanceof RangeError ? new CliError('usage', cause.message, { cause }) : cause;
  }
}

/** A replacement must not silently miss links, so an incomplete result is an error. */
async function findAll(
  client: Methods,
  host: string,
  flags: RawValues<typeof searchFlags>,
): Promise<readonly FoundLink[]> {
  const { search, tag, domain, 'creator-id': creatorId } = flags;
  const status = flags.status === 'any' ? [] : [flags.status];
  const query = { q: `${host} ${search}`, tag, domain, creatorId, status, limit: limits.listMaxLinks };
  const links: FoundLink[] = [];
  for await (const page of pagesOf(async (cursor) => client.searchLinks({ ...query, cursor }))) {
    requireWhole(page);
    if (links.push(...page.links) > limits.searchMaxTotal)
      throw new CliError('usage', `more than ${limits.searchMaxTotal} links mention ${host}; add a filter`);
  }
  return links;
}

async function plan(find: Find, replacement: Replacement, io: Io): Promise<Plan> {
  const { host } = replacement.from;
  const links = await find(host);
  // The wider search only serves the warning, so its limits must not stop the replacement.
  const wider = withoutWww(host) === host ? links : await find(withoutWww(host)).catch(() => links);
  const similar = similarHosts(wider, replacement);
  if (similar.length > 0)
    io.err(`shortlink: warning: similar hosts and subdomains are not replaced: ${examples(similar)}`);
  return { edits: planReplacement(links, replacement), skipped: [] };
}

/** Compares destinations instead of revisions, because an interrupted run does not know which edits were applied. */
async function planUndo(find: Find, file: string, io: Io): Promise<Plan> {
  const saved = readUndoFile(file);
  const links = new Map<string, FoundLink>();
  for (const host of destinationHosts(saved.flatMap(changedUrls).map(({ after }) => ({ url: after }))))
    for (const link of await find(host)) links.set(link.code, link);
  const edits: DestinationEdit[] = [];
  const skipped: string[] = [];
  for (const { code, before, after } of saved) {
    const link = links.get(code);
    if (link === undefined || !isDeepStrictEqual(link, { ...link, ...after })) skipped.push(code);
    else edits.push({ code, revision: link.revision, before: after, after: before });
  }
  if (skipped.length > 0)
    io.err(
      `shortlink: warning: skipping ${counted(skipped.length, 'link')} not found with the new destinations: ${examples(skipped)}`,
    );
  return { edits, skipped };
}

function examples(names: readonly string[]): string {
  return visibleText(names.slice(0, examplesMax).join(', ')) + (names.length > examplesMax ? ', …' : '');
}

function previewText(edits: readonly DestinationEdit[], verb: 'will' | 'would'): string {
  const lines = edits
    .slice(0, examplesMax)
    .flatMap((edit) =>
      changedUrls(edit).map(({ before, after }) => visibleText(`  ${edit.code}  ${before} -> ${after}`)),
    );
  if (edits.length > examplesMax) lines.push(`  and ${edits.length - examplesMax} more`);
  return [`This ${verb} change ${counted(edits.length, 'link')}.`, ...lines].join('\n');
}

/** Continues after the rejection of a link, but stops at any other error, whose outcome may be unknown. */
async function applyAll(
  client: Methods,
  edits: readonly DestinationEdit[],
  undoFile: string | undefined,
  io: Io,
): Promise<Outcome> {
  const outcome: Outcome = { changed: [], failures: [] };
  const apply = async (edit: DestinationEdit): Promise<void> => {
    try {
      await applyEdit(client, edit);
      outcome.changed.push(edit.code);
    } catch (error) {
      if (!isRejection(error)) throw error;
      outcome.failures.push({ code: edit.code, problem: error.message });
      if (undoFile !== undefined) recordRejection(undoFile, edit.code);
    }
  };
  const progress = longProgress(io);
  try {
    for (let i = 0; i < edits.length; i += concurrency) {
      progress('links', i, edits.length);
      const results = await Promise.allSettled(edits.slice(i, i + concurrency).map(apply));
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    }
  } catch (cause) {
    if (!(cause instanceof CliError)) throw cause;
    const done = `${outcome.changed.length} of ${counted(edits.length, 'link')}`;
    throw new CliError(cause.exit, `${cause.message}; stopped after ${done}: repeat the command to continue`, {
      cause,
    });
  } finally {
    clearProgress(io);
  }
  return outcome;
}

function isRejection(error: unknown): error is CliError {
  return (error instanceof CliError && ['usage', 'notFound', 'conflict'].includes(error.exit)) || isForbidden(error);
}
