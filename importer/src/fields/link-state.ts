// SPDX-License-Identifier: Apache-2.0
// Decides from the status and flags of a row whether its link may redirect. An unknown word is never taken to mean that
// it may.
import { isDenial, isHttpStatus, isNull, isOff, isOn, isSet } from '../model/cells.ts';
import { withoutField } from '../model/messages.ts';
import type { Message } from '../model/messages.ts';
import { excerpt } from '../model/source.ts';
import type { Fields } from '../model/source.ts';

/** Other shorteners still redirect archived and hidden links. */
const statuses = {
  active:
    /^(?:active|enabled|live|online|open|published|public|ok|valid|archived|hidden|permanent|temporary|30[12378])$/,
  deleted: /^(?:deleted|removed|trash|trashed|gone)$/,
  unanswered: /^(?:404|410)$/,
  expired: /^expired$/,
  banned: /^(?:banned|blocked|suspended|spam)$/,
  disabled: /^(?:disabled|inactive|deactivated|paused|offline|draft|pending|private)$/,
  protected: /^(?:password|password.?protected|protected)$/,
};

type Status = keyof typeof statuses;

export type LinkState =
  | { readonly status: 'invalid' | 'skipped'; readonly message: Message }
  | { readonly status: 'deleted' }
  | {
      readonly status?: undefined;
      readonly isBanned: boolean;
      readonly isExpired: boolean;
      readonly isDisabled: boolean;
      readonly hasPassword: boolean;
    };

export function stateOf(fields: Fields): LinkState {
  const status = statusOf(fields.status);
  const enabled = statusOf(fields.enabled);
  const is = (wanted: Status, flag: string | undefined): boolean =>
    status === wanted || enabled === wanted || isSet(flag);
  if (is('deleted', fields.deleted) || isSet(fields.removedAt)) return { status: 'deleted' };
  // A list of links may have the response of each destination here, so 404 and 410 delete nothing.
  if (is('unanswered', undefined))
    return {
      status: 'skipped',
      message: `the status ${status === 'unanswered' ? fields.status : fields.enabled} is not a redirect`,
    };
  const { httpStatus = fields.redirectStatus ?? '' } = fields;
  if (isHttpStatus(httpStatus) && !/^30[12378]/.test(httpStatus))
    return { status: 'skipped', message: `the status ${httpStatus} is not a redirect` };
  if (status === undefined || enabled === undefined) {
    const field = status === undefined ? 'status' : 'enabled';
    const problem = `cannot tell whether ${excerpt(fields[field] ?? '')} means that the link is active`;
    return {
      status: 'invalid',
      message: { text: problem, remedies: ['write "active" or "disabled"', withoutField(field)] },
    };
  }
  const isBanned = is('banned', fields.banned);
  return {
    isBanned,
    isExpired: is('expired', fields.expired),
    isDisabled: isBanned || is('disabled', fields.disabled),
    hasPassword: fields.password !== undefined || is('protected', fields.passwordHash),
  };
}

/** From the least to the most strict. An unknown word rejects its row. */
const strictness = [
  'active',
  'disabled',
  'protected',
  'banned',
  'expired',
  undefined,
  'unanswered',
  'deleted',
] as const;

export function stricterStatus(a: string, b: string): string {
  return strictness.indexOf(statusOf(b)) > strictness.indexOf(statusOf(a)) ? b : a;
}

function statusOf(cell = ''): Status | undefined {
  if (cell === '') return 'active';
  const text = cell.normalize('NFKC').trim().toLowerCase().replace(/\.$/, '');
  if ((isNull(text) && !isDenial(text)) || isOn(text)) return 'active';
  if (isOff(text)) return 'disabled';
  return (Object.keys(statuses) as Status[]).find((status) => statuses[status].test(text));
}
