// SPDX-License-Identifier: Apache-2.0
// The steps that change the list of links that need attention.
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

export const attentionSteps = {
  checkDestinations: { weight: 1, run: checkDestinations },
  reportDeadLink: { weight: 1, since: '0.9', run: reportDeadLink },
  dismiss: { weight: 1, since: '0.9', run: dismiss },
  dismissMisprint: { weight: 1, since: '0.10', run: dismissMisprint },
} satisfies Steps;
