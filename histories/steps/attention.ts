// SPDX-License-Identifier: Apache-2.0
// The steps that find out what is wrong with a link, and change the list of links that need attention.
import { checkPermission } from '../model/check-links.ts';
import type { Steps, Turn } from '../turn.ts';

/** Checks a link of its own, whose destination is on loopback, because the command visits destinations. */
async function checkDestinations(turn: Turn): Promise<void> {
  const code = 'local';
  const creatorId = 'checked';
  turn.onlyIf(!turn.world.links.byCode.has(code));
  const url = `${turn.connection.driver.provider.origin}/site/page?link=${code}`;
  await turn.send({ createLink: { body: { code, url, creatorId } } });
  const network = ['--allow-network', '127.0.0.1', '--host-delay', '0'];
  await turn.send({ 'shortlink link check': ['--creator-id', creatorId, '--tag-broken', 'broken', ...network] });
}

async function reportDeadLink(turn: Turn): Promise<void> {
  const { code, fields } = turn.link();
  turn.actAsAnyone('create');
  await turn.send({ reportLinkChecks: { body: { links: [{ code, deadUrls: [fields.url] }] } } });
}

async function dismiss(turn: Turn): Promise<void> {
  const link = turn.link();
  const { code } = link;
  const kind = turn.choose('kind', ['deadDestination', 'turnedAway', 'expiring']);
  turn.actAsAnyone('create');
  await turn.send({ dismissAttention: { body: { kind, code } }, 'shortlink attention dismiss': [kind, code] });
  checkPermission(turn.world, turn.intent, link);
}

/** The code is a misprint that nobody has requested, so dismissing it needs permission to change all links. */
async function dismissMisprint(turn: Turn): Promise<void> {
  const code = `x${turn.link().code}`;
  turn.actAsAnyone('create');
  await turn.send({
    dismissAttention: { body: { kind: 'unknownCode', code, permanent: true } },
    'shortlink attention dismiss': ['unknownCode', code, '--permanent'],
  });
}

/** The explanation precedes the visit, which would get another response if the explanation had used a limited one. */
async function explainUrl(turn: Turn): Promise<void> {
  const { world, connection } = turn;
  // The proxy of the histories also serves former public URLs with a path, which the cluster does not record.
  const printed = [...world.links.printed].filter(
    ([url]) => !url.includes('/go/') || url.startsWith(`${world.settings.publicUrl}/`),
  );
  const { name, link } = turn.item(
    'url',
    printed.map(([url, one]) => ({ name: url, link: one.link })),
  );
  const url = name + turn.option('pasted', { exactly: '', inBrackets: ').', asPreview: '+', withPath: '/more?a=b' });
  turn.actAsAnyone('create');
  const { body } = await turn.send({ explainUrl: { url }, 'shortlink link explain': [url] });
  const caller = turn.intent.actor?.seen;
  const mayRead = caller === undefined || caller.permissions.includes('readAll');
  for (const { creatorId } of [body, body.target ?? body])
    world.require(mayRead || creatorId === caller.creatorId, `${url} is explained to another owner`);
  if (link.fields.rules !== undefined) return;
  const visit = await connection.visit(new URL(url));
  const isSame = visit.status === body.status && visit.body.location === body.location;
  world.require(isSame, `${url} returns ${visit.status}, but is explained as ${JSON.stringify(body)}`);
}

export const attentionSteps = {
  explainUrl: { weight: 2, since: 'unreleased', run: explainUrl },
  checkDestinations: { weight: 1, run: checkDestinations },
  reportDeadLink: { weight: 1, since: '0.9', run: reportDeadLink },
  dismiss: { weight: 1, since: '0.9', run: dismiss },
  dismissMisprint: { weight: 1, since: '0.10', run: dismissMisprint },
} satisfies Steps;
