// SPDX-License-Identifier: Apache-2.0
// Calls every read operation of the API's table, with every link, domain, person, key and webhook of a history.
import { routes } from '@shortlink/client/api-routes.gen.ts';
import { listMaxEvents } from '@shortlink/common/admin/audit-events.ts';
import { defined } from '@shortlink/common/assert.ts';
import { linkStatuses } from '@shortlink/common/links/link-status.ts';
import type { Operation } from '../api/src/operation.ts';
import { operations } from '../api/src/resources/all.ts';
import { root } from './connection.ts';
import type { InputOf, OperationId, OutputOf, Result } from './connection.ts';
import { omissions } from './coverage.ts';
import { team } from './model/people.ts';
import type { World } from './model/world.ts';

/** The responses of these operations depend on the caller. */
const personal = new Set(['getSession', 'listSessions', 'listPersonalKeys', 'listTeams', 'listSharedReports']);

/** Each read asks for everything, so that it does not depend on the defaults of a release. */
const widest: Readonly<Record<string, object>> = {
  searchLinks: { status: linkStatuses },
  listTags: { status: linkStatuses },
  listCreators: { status: linkStatuses },
  listTrash: { includeRetained: true },
  listEvents: { limit: listMaxEvents },
  listAttention: { view: 'all' },
  getClicks: { currentLinks: false, includeImported: true },
  exportClicks: { currentLinks: false },
};

const maxExportPages = 100;
const maxEventPages = 500;

/** The audit log is data, although its operation counts as administration. */
function isAboutHistory(id: string, { tag }: Operation): boolean {
  return id === 'listEvents' || (tag !== 'meta' && !omissions.some(({ tags }) => tags?.includes(tag)));
}

function valuesOf({ links, people }: World, { path }: Operation, parameter: string): readonly string[] | undefined {
  const idsOf = (suffix: string) => people.credentials.flatMap(({ kind, id }) => (kind.endsWith(suffix) && id) || []);
  switch (parameter) {
    case 'code':
      return [...links.byCode.keys()];
    case 'externalId':
      return [...new Set(links.all.flatMap(({ fields }) => fields.externalId ?? []))];
    case 'url':
      return path.endsWith(':explain') ? [...links.printed.keys()] : undefined;
    case 'domain':
      return links.domainNames;
    case 'creatorId':
      return [...people.owners.keys(), `team:${team}`];
    case 'email':
    case 'name':
      return people.humans.map(({ address }) => address);
    case 'id':
      if (path.includes('/api-keys/')) return idsOf('key');
      if (path.includes('/webhooks/')) return idsOf('webhook');
      return path.includes('/users') ? people.entries.map(({ id }) => id) : undefined;
    default:
      return undefined;
  }
}

/** Returns one input for each value of the required parameter, or else of each optional one. */
function inputsOf(world: World, operation: Operation): readonly object[] {
  const parameters = Object.entries(operation.parameters ?? {});
  const [required] = parameters.find(([, schema]) => !schema.safeParse(undefined).success) ?? [];
  if (required !== undefined) {
    const values = defined(valuesOf(world, operation, required), `the values of ${required} in ${operation.path}`);
    return values.map((value) => ({ [required]: value }));
  }
  const filters = parameters.flatMap(
    ([name]) => valuesOf(world, operation, name)?.map((value) => ({ [name]: value })) ?? [],
  );
  return [{}, ...filters];
}

/**
 * Removes the effects of timing from a list of events. A periodic scan records `link.expired`, and a bulk operation
 * changes its links in no particular order.
 */
function withStableEvents(result: Result): Result {
  if (result.route !== 'listEvents' || !result.isAccepted) return result;
  const body = result.body as OutputOf<'listEvents'>;
  const runs: (typeof body.events)[number][][] = [];
  for (const event of body.events.filter(({ type }) => type !== 'link.expired')) {
    const run = runs.at(-1);
    if (event.type.startsWith('link.') && run?.[0]?.type === event.type) run.push(event);
    else runs.push([event]);
  }
  const events = runs.flatMap((run) => run.toSorted((a, b) => a.subject.localeCompare(b.subject)));
  return { ...result, body: { ...body, events } };
}

/** Joins the pages of an export, which may end anywhere. The export of a domain is compared regardless of its order. */
async function wholeExport({ connection }: World, input: InputOf<'exportLinks'>): Promise<Result> {
  const links: OutputOf<'exportLinks'>['links'][number][] = [];
  let cursor: string | undefined;
  for (let pages = 0; pages < maxExportPages; pages++) {
    const page = await connection.call(root, 'exportLinks', { ...input, ...(cursor !== undefined && { cursor }) });
    if (!page.isAccepted) return page;
    links.push(...page.body.links);
    cursor = page.body.nextCursor;
    if (cursor !== undefined) continue;
    if (input.domain !== undefined) links.sort((a, b) => a.code.localeCompare(b.code));
    return { ...page, body: { ...page.body, links } };
  }
  throw new Error(`the export of ${JSON.stringify(input)} has more than ${maxExportPages} pages`);
}

/** Joins small pages of events, in oldest-first order. */
async function pagedEvents({ connection }: World, input: InputOf<'listEvents'>): Promise<Result> {
  const events: OutputOf<'listEvents'>['events'][number][] = [];
  let cursor: string | undefined;
  for (let pages = 0; pages < maxEventPages; pages++) {
    const page = await connection.call(root, 'listEvents', {
      ...input,
      limit: 7,
      ...(cursor !== undefined && { cursor }),
    });
    if (!page.isAccepted) return page;
    events.push(...page.body.events);
    cursor = page.body.cursor;
    if (page.body.more) continue;
    const body = { events: input.order === 'newest' ? events.toReversed() : events };
    return withStableEvents({ ...page, body, subject: `${root.name} in pages ${JSON.stringify(input)}` });
  }
  throw new Error(`the events of ${JSON.stringify(input)} have more than ${maxEventPages} pages`);
}

/** Follows the cursors of the audit log in both orders, and with the filters by type and actor. */
export async function readEventPages(world: World): Promise<readonly Result[]> {
  const created = await world.connection.asRoot('listEvents', { type: ['link.created'], limit: listMaxEvents });
  const actors = new Set(created.events.flatMap(({ actor }) => actor ?? []));
  const inputs: readonly InputOf<'listEvents'>[] = [
    {},
    { order: 'newest' },
    { type: ['link.created'] },
    { type: ['link.imported', 'link.deleted'] },
    ...[...actors].map((actor) => ({ actor })),
  ];
  const results: Result[] = [];
  for (const input of inputs) results.push(await pagedEvents(world, input));
  return results;
}

/** `offered` has the operations and parameters of the cluster's release. */
export async function readEverything(
  world: World,
  offered: Readonly<Record<string, Operation>> = operations,
): Promise<readonly Result[]> {
  const { connection, people, links } = world;
  const callers = people.credentials.filter(({ token, cookie }) => token ?? cookie);
  const results: Result[] = [];
  for (const [id, operation] of Object.entries(offered)) {
    if (operation.method !== 'GET' || !(id in routes) || !isAboutHistory(id, operation)) continue;
    for (const caller of personal.has(id) ? [root, ...callers] : [root]) {
      for (const input of inputsOf(world, operation)) {
        const result = await (id === 'exportLinks'
          ? wholeExport(world, input)
          : connection.call(caller, id as OperationId, { ...widest[id], ...input }));
        results.push({
          ...withStableEvents(result),
          subject: [caller.name, ...Object.entries(input).flat()].join(' '),
        });
      }
    }
  }
  results.push(...(await readEventPages(world)));
  connection.takeResults();
  for (const url of links.printed.keys()) await connection.visit(new URL(url));
  for (const one of people.credentials) if (!callers.includes(one)) await one.observe();
  return [...results, ...connection.takeResults()];
}
