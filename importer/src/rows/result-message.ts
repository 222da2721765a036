// SPDX-License-Identifier: Apache-2.0
// Adds to the cluster's message about a row what a front end needs to present it.
import type { ImportedLink, ImportResult } from '@shortlink/client/api.gen.ts';
import { withoutField } from '../model/messages.ts';
import type { Message, Remedy } from '../model/messages.ts';

const teamPrefix = 'team:';

export function messageOf({ message, reason, differences }: ImportResult, link: ImportedLink): Message {
  if (message === undefined) return [];
  return {
    text: message,
    remedies: remediesOf(reason, link),
    fields: differences,
    isCodeReport: reason === 'codeAssigned',
  };
}

function remediesOf(reason: ImportResult['reason'], link: ImportedLink): readonly Remedy[] {
  if (reason === 'sharedLink') return [{ change: 'idColumn', purpose: 'to give each row a link' }, 'delete the row'];
  return reason === 'missingGrant' ? ownerRemedies(link.creatorId) : [];
}

function ownerRemedies(owner: string | undefined): readonly Remedy[] {
  const ignore = withoutField('creatorId');
  if (owner?.startsWith(teamPrefix) !== true) return [ignore];
  return [{ change: { team: owner.slice(teamPrefix.length) }, purpose: 'if you are a member' }, ignore];
}
