// SPDX-License-Identifier: Apache-2.0
// `shortlink import`: imports links from the files of other shorteners, spreadsheets and web servers.
import { checkObjectStoreUrl, objectStoreUrlForms } from '@shortlink/common/admin/object-store-url.ts';
import { command } from '@shortlink/common/cli/command.ts';
import { CliError } from '@shortlink/common/cli/exit-codes.ts';
import { domainLimits } from '@shortlink/common/links/domains.ts';
import { ImportOwners } from '@shortlink/importer/import-owners.ts';
import { fields } from '@shortlink/importer/model/headings.ts';
import { importFormats, separators } from '@shortlink/importer/model/source.ts';
import type { Separator } from '@shortlink/importer/model/source.ts';
import { clientOf } from '../../client/api-client.ts';
import { ackFlags, apiOf, clientFlags, teamFlags } from '../../client/client-flags.ts';
import { settingsFlag } from '../../dev/settings-flag.ts';

const clusterOnlyFlags = ['api', 'token', 'team', 'ack', 'timeout', 'reuse', 'match-owners', 'yes'];
const intoOnlyFlags = ['set'];

export const importCommand = command({
  path: ['import'],
  summary: 'Import links from another shortener, a spreadsheet or the redirects of a web server',
  details: [
    'Keeps codes, titles, tags, creation dates and click totals. The command is safe to run again, and changes or deletes existing links only with --on-conflict update.',
    'Rows that need attention are reported with their line numbers. The exit code is 2 if a row was invalid or the file is incomplete. It is 4 after a conflict, unless you accept conflicts by passing --on-conflict skip or --keep-edits.',
    'With --into, no cluster is needed: the links are written to an empty object store, from which shortlink cluster rebuild creates one. They are sorted in TMPDIR, and get no history or events.',
  ],
  args: [{ name: 'file', verbatim: true, help: 'the file, or - for standard input' }],
  flags: {
    format: {
      kind: 'enum',
      values: ['auto', ...importFormats],
      default: 'auto',
      help: 'File format or source product.',
    },
    'dry-run': { kind: 'bool', default: false, help: 'Report what would happen without changing anything.' },
    'on-conflict': {
      kind: 'enum',
      values: ['skip', 'fail', 'rename', 'update'],
      default: 'skip',
      help: 'What to do if a code is in use. With update, its link is changed, or moved to the trash if the row is deleted.',
    },
    'keep-edits': {
      kind: 'bool',
      default: true,
      help: 'With --on-conflict update, leave alone the links that were created, changed or deleted here since the export or their last import. Imported click totals are still updated. This is the default.',
    },
    'overwrite-edits': {
      kind: 'bool',
      default: false,
      help: 'With --on-conflict update, also change, delete or restore the links that were created, changed or deleted here.',
    },
    'keep-aliases': {
      kind: 'bool',
      default: true,
      help: 'Import a row that leads to another link of the file as an alias, which follows changes to that link. --keep-aliases=false imports a copy instead.',
    },
    strict: {
      kind: 'bool',
      default: false,
      help: 'Also report a conflict for a restriction that was added here, such as an expiry that the row lacks.',
    },
    yes: { kind: 'bool', default: false, help: 'In a terminal, skip the preview and confirmation of an update.' },
    owner: {
      kind: 'string',
      unit: 'OWNER',
      help: 'Owner of the rows that name none, instead of you: team:NAME, an email address or a creator ID.',
    },
    reuse: {
      kind: 'bool',
      default: false,
      help: 'For a row without a code, use an existing link with the same destination and options, even if its title, tags or notes differ.',
    },
    domain: {
      kind: 'string',
      unit: 'HOST',
      help: 'Domain for links whose host is missing or not configured, which may be "default". Without it, the rows of a host that is not configured are invalid.',
    },
    columns: {
      kind: 'list',
      default: [],
      maxItems: fields.length,
      unit: 'FIELD=COLUMN',
      help: `Headings or column numbers, such as url=Target,code=2. Leave COLUMN empty to ignore a field. Fields: ${fields.join(', ')}.`,
    },
    ignore: {
      kind: 'list',
      default: [],
      maxItems: 500,
      unit: 'COLUMN',
      help: 'Headings or numbers of columns to ignore, even if they may restrict access to a link.',
    },
    separator: {
      kind: 'enum',
      values: ['auto', ...(Object.keys(separators) as Separator[])],
      default: 'auto',
      help: 'Column separator of a CSV or other text file.',
    },
    encoding: {
      kind: 'string',
      help: 'Encoding of a file that is not UTF-8 and has no byte order mark, such as windows-1252.',
    },
    'date-order': {
      kind: 'enum',
      values: ['auto', 'dmy', 'mdy'],
      default: 'auto',
      help: 'How to read dates such as 03/04/2024.',
    },
    'time-zone': {
      kind: 'string',
      unit: 'ZONE',
      help: 'Time zone of start and end dates that have none, such as Europe/Berlin. The default is the local one.',
    },
    sheet: {
      kind: 'string',
      unit: 'NAME',
      help: 'Name or number of the worksheet to read, or name of the list in a JSON or YAML file. Detected by default.',
    },
    'base-url': {
      kind: 'string',
      unit: 'URL',
      check: (text) => (URL.canParse(text) ? undefined : 'not an absolute URL'),
      help: 'Base URL for resolving relative destination URLs.',
    },
    'forward-query': {
      kind: 'bool',
      default: false,
      help: "Make all links forward the visitor's query. By default, each link keeps its setting from the source.",
    },
    'no-forward-query': { kind: 'bool', default: false, help: 'Turn off query forwarding for all links.' },
    'keep-status': {
      kind: 'bool',
      default: false,
      help: "Give each link the redirect status that it had in the source, such as 301, instead of the cluster's.",
    },
    'match-owners': {
      kind: 'bool',
      default: false,
      help: 'Replace owners by the teams, people and API keys that they name, even in a creatorId column. For other columns, this is the default.',
    },
    'exact-owners': {
      kind: 'bool',
      default: false,
      help: 'Use owners as creator IDs, without matching them to teams, email addresses and API keys. Implied by --into.',
    },
    into: {
      kind: 'string',
      unit: 'URL',
      check: checkObjectStoreUrl,
      help: `Write to this empty object store instead of a cluster: ${objectStoreUrlForms}.`,
    },
    'add-domain': {
      kind: 'list',
      default: [],
      maxItems: domainLimits.count,
      unit: 'HOST',
      help: 'Domains to add before the import, which requires the admin scope. With --into, --domain is added too.',
    },
    set: settingsFlag(
      'With --into, a node option that applies to the import, such as objectStore.endpoint, links.publicUrl or shards.initial. Can be repeated.',
    ),
    ...ackFlags,
    ...teamFlags,
    ...clientFlags,
    timeout: {
      ...clientFlags.timeout,
      default: 60_000,
      help: 'Timeout for each batch, including retries.',
    },
  },
  run: async ({ flags, given, args, io }) => {
    const { 'forward-query': forwards, 'no-forward-query': drops } = flags;
    if (forwards && drops) throw new CliError('usage', '--forward-query cannot be combined with --no-forward-query');
    if (flags['match-owners'] && flags['exact-owners'])
      throw new CliError('usage', '--match-owners cannot be combined with --exact-owners');
    const { into } = flags;
    const misplaced = (into === undefined ? intoOnlyFlags : clusterOnlyFlags).find((name) => given.has(name));
    if (misplaced !== undefined) {
      const problem =
        into === undefined ? 'requires --into' : 'needs a running cluster, and cannot be combined with --into';
      throw new CliError('usage', `--${misplaced} ${problem}`);
    }
    if (into !== undefined && flags['on-conflict'] === 'update')
      throw new CliError('usage', '--on-conflict update needs a running cluster, and cannot be combined with --into');
    const keepEdits = keepEditsOf(flags, given);
    const importing = {
      path: args.file,
      format: flags.format === 'auto' ? undefined : flags.format,
      dateOrder: flags['date-order'] === 'auto' ? undefined : flags['date-order'],
      columns: Object.fromEntries(flags.columns.map(columnOf)),
      ignore: flags.ignore,
      separator: flags.separator === 'auto' ? undefined : flags.separator,
      forwardQuery: forwards || drops ? forwards : undefined,
      keepStatus: flags['keep-status'],
      domain: flags.domain,
      owner: flags.owner,
      encoding: flags.encoding,
      timeZone: flags['time-zone'],
      sheet: flags.sheet,
      baseUrl: flags['base-url'],
      onConflict: flags['on-conflict'],
      keepEdits,
      acceptsConflicts: keepEdits === true || (given.has('on-conflict') && flags['on-conflict'] === 'skip'),
      keepAliases: flags['keep-aliases'],
      strict: flags.strict,
      reuse: flags.reuse,
      dryRun: flags['dry-run'],
      isJson: flags.output === 'json',
    };
    if (into === undefined) {
      const { importIntoCluster } = await import('../../client/cluster-import.ts');
      (await import('../../client/small-heap.ts')).keepHeapSmall();
      const api = clientOf(apiOf(flags));
      // A script looks its links up by the creator IDs in its file.
      const idMatching = flags['match-owners'] ? 'verified' : 'none';
      const owners = flags['exact-owners'] ? undefined : new ImportOwners(api, 'verified', idMatching);
      return importIntoCluster(io, { api, owners, hosts: flags['add-domain'], isConfirmed: flags.yes }, importing);
    }
    const { loadFile } = await import('../../object-store/load-file.ts');
    return loadFile(io, { into, domains: flags['add-domain'], settings: flags.set }, importing);
  },
});

/** Returns undefined to leave the decision to the node. @throws CliError */
function keepEditsOf(
  flags: Readonly<Record<'keep-edits' | 'overwrite-edits', boolean> & Record<'on-conflict', string>>,
  given: ReadonlySet<string>,
): boolean | undefined {
  const keeps = given.has('keep-edits') ? flags['keep-edits'] : undefined;
  const overwrites = flags['overwrite-edits'];
  if (keeps === true && overwrites)
    throw new CliError('usage', '--keep-edits cannot be combined with --overwrite-edits');
  if ((keeps === true || overwrites) && flags['on-conflict'] !== 'update')
    throw new CliError('usage', `--${overwrites ? 'overwrite' : 'keep'}-edits requires --on-conflict update`);
  return overwrites ? false : keeps;
}

function columnOf(text: string): readonly [string, string] {
  const [, name = '', column] = /^([^=]*)=(.*)$/s.exec(text) ?? [];
  const field = fields.find((one) => one.toLowerCase() === name.trim().toLowerCase());
  if (field !== undefined && column !== undefined) return [field, column.trim()];
  throw new CliError('usage', `--columns takes FIELD=COLUMN, not "${text}"; the fields are ${fields.join(', ')}`);
}
