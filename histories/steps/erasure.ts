// SPDX-License-Identifier: Apache-2.0
// The steps that purge several links: by external ID, by tag, or with everything else of their owner.
import { root } from '../connection.ts';
import type { InputOf } from '../connection.ts';
import { tag } from '../model/links.ts';
import type { Link } from '../model/links.ts';
import { ownerIdOf } from '../model/people.ts';
import { noticesIn } from '../turn.ts';
import type { Steps, Turn } from '../turn.ts';

interface Selection {
  readonly body: InputOf<'purgeLinks'>['body'];
  readonly flags: readonly string[];
  readonly includes: (link: Link) => boolean;
}

function chooseLinks(turn: Turn, { fields: { externalId } }: Link): Selection {
  return turn.option<Selection>('by', {
    id:
      externalId === undefined
        ? undefined
        : {
            body: { externalId },
            flags: ['--external-id', externalId],
            includes: ({ fields }) => fields.externalId === externalId,
          },
    tag: { body: { tag }, flags: ['--tag', tag], includes: ({ fields }) => fields.tags?.includes(tag) === true },
  });
}

/** The owner ID of a person also selects the creator IDs that were merged into them. */
function ofOwner(turn: Turn, creatorId: string, { body, flags, includes }: Selection): Selection {
  const { entries, humans } = turn.world.people;
  const listed = entries.find((entry) => ownerIdOf(entry) === creatorId)?.listed;
  const deleted = humans.flatMap((one) => one.formerEntries).findLast(({ id }) => `user:${id}` === creatorId)?.listed;
  const formerIds = listed ? listed.formerCreatorIds : deleted?.formerIds?.map((id) => `user:${id}`);
  const creatorIds = [creatorId, ...(formerIds ?? [])];
  // An address or a former ID can also name a person.
  const mayBeAmbiguous = creatorId.includes('@') || (listed === undefined && creatorId.startsWith('user:'));
  const isLiteral = mayBeAmbiguous && turn.hasRelease('unreleased');
  return {
    body: { ...body, creatorId, ...(isLiteral && { literal: true }) },
    flags: [...flags, '--creator-id', creatorId, ...(isLiteral ? ['--literal'] : [])],
    includes: (link) => creatorIds.includes(link.fields.creatorId) && includes(link),
  };
}

/** Returns whether links were erased, unlike in a dry run. */
async function purge(turn: Turn, { body, flags, includes }: Selection, needed: 'create' | 'administer') {
  const { world, intent } = turn;
  const dryRun = turn.flag('dryRun');
  turn.actAsAnyone(needed);
  const { actor } = intent;
  const isAdmin = actor?.permissions.includes('administer') ?? true;
  const existing = world.links.all.filter(({ isDeleted }) => !isDeleted);
  const wanted = dryRun ? [] : existing.filter((link) => includes(link) && (isAdmin || !link.isBlocked));
  const kept = existing.filter((link) => !wanted.includes(link));
  // The command fails after it has purged the other links if one is blocked.
  const result = await turn.attempt({
    purgeLinks: { body: { ...body, dryRun } },
    'shortlink link purge': [...flags, dryRun ? '--dry-run' : '--yes'],
  });
  if (!result.warning.includes('blocked links')) turn.accept(result);
  for (let cursor = result.body?.nextCursor; cursor !== undefined;) {
    const input = { body: { ...body, dryRun, cursor } };
    const page = turn.accept(await turn.connection.call(turn.caller, 'purgeLinks', input));
    intent.notices += ` ${noticesIn(page.body).join(' ')}`;
    cursor = page.body.nextCursor;
  }
  const isApplication = actor?.kind === 'service key' || actor?.entry === undefined;
  const isOwner = isApplication && actor?.seen?.creatorId === body.creatorId;
  // Release 0.11 lets people purge too.
  world.require(isAdmin || isOwner || !turn.hasRelease('unreleased'), `${turn.caller.name} may not purge these links`);
  for (const link of wanted) intent.stopped.add(link);
  intent.afterwards.push(() => {
    for (const link of wanted) world.require(link.isDeleted, `${link.code} was not purged`);
    for (const link of kept) world.require(!link.isDeleted, `${link.code} was purged, although it was not selected`);
  });
  return !dryRun;
}

async function purgeOwn(turn: Turn): Promise<void> {
  const link = turn.link();
  await purge(turn, ofOwner(turn, link.fields.creatorId, chooseLinks(turn, link)), 'create');
}

async function purgeOfAllOwners(turn: Turn): Promise<void> {
  const { body, flags, includes } = chooseLinks(turn, turn.link());
  await purge(turn, { body: { ...body, allOwners: true }, flags: [...flags, '--all-owners'], includes }, 'administer');
}

async function eraseOwner(turn: Turn): Promise<void> {
  const { world, connection } = turn;
  const { creatorId } = turn.link().fields;
  const everything = { body: { everything: true }, flags: ['--everything'], includes: () => true };
  const { reports } = await connection.asRoot('listSharedReports');
  if (!(await purge(turn, ofOwner(turn, creatorId, everything), 'administer'))) return;
  const reportIds = reports.filter((report) => report.creatorId === creatorId).map(({ id }) => id);
  for (const report of world.people.credentials.filter(({ id }) => id !== undefined && reportIds.includes(id))) {
    world.people.revoke(report);
    if (report.entry !== undefined) turn.intent.affected.add(report.entry.human);
  }
  // The name of an owner who has nothing left may be rejected.
  const clicks = await connection.call(root, 'getClicks', { creatorId, currentLinks: false });
  world.require(!clicks.isAccepted || clicks.body.total === 0, `${creatorId} still has clicks`);
  const trash = await connection.call(root, 'listTrash', { creatorId });
  world.require(!trash.isAccepted || trash.body.links.length === 0, `${creatorId} still has links in the trash`);
}

export const erasureSteps = {
  purgeOwn: { weight: 1, since: '0.11', run: purgeOwn },
  purgeOfAllOwners: { weight: 1, since: 'unreleased', run: purgeOfAllOwners },
  eraseOwner: { weight: 1, since: 'unreleased', run: eraseOwner },
} satisfies Steps;
