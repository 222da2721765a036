// SPDX-License-Identifier: Apache-2.0
// Describes an audit event in plain words. The request, and all IDs but a webhook's, appear only in its details.
import type { Api } from '@shortlink/client';
import { parseOwner } from '@shortlink/client/owner-names.gen.ts';
import { teamNameOf } from '@shortlink/client/team-names.gen.ts';
import { Fragment } from 'preact';
import type { VNode } from 'preact';
import { ActorName, OwnerName } from '../owners/owner-name.tsx';
import { domainFieldLabels, fieldLabels } from '../text/field-labels.ts';
import { capitalize, formatTime, plural } from '../text/format.ts';
import { linkName } from '../text/link-name.ts';
import { readableUrl } from '../text/readable-url.ts';
import { requestText } from './request-text.ts';

export const eventLabels: Readonly<Record<Api.EventType, string>> = {
  'link.created': 'Created',
  'link.updated': 'Updated',
  'link.deleted': 'Deleted',
  'link.expired': 'Expired',
  'link.restored': 'Restored',
  'link.imported': 'Imported',
  'link.purged': 'Purged',
  'link.transferred': 'Transferred',
  'link.blocked': 'Blocked',
  'link.unblocked': 'Unblocked',
  'link.clicked': 'Clicked',
  'session.created': 'Signed in',
  'session.failed': 'Sign-in failed',
  'user.changed': 'Person changed',
  'admin.request': 'Administration',
};

const signInLabels: Readonly<Record<string, string>> = {
  token: 'Signed in with a key',
  invitation: 'Accepted an invitation',
  device: 'Signed in with a device URL',
};

const changeLabels: Readonly<Record<string, string>> = {
  ...fieldLabels,
  ...domainFieldLabels,
  disabled: 'Status',
  creatorId: 'Owner',
  code: 'Link',
  utmCampaign: 'Campaign',
  httpStatus: 'HTTP status',
  webhook: 'ID',
};
/** The sentence of a request already states these details. */
const impliedDetails = new Set(['banned', 'blocked', 'dryRun', 'disabled', 'action', 'delivered']);
const shownValues = 10;

interface EventProps {
  readonly event: Api.AuditEvent;
}

/** Turns `addedMembers` into "Added members". */
function wordsOf(name: string): string {
  return capitalize(name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
}

export function EventText({ event }: EventProps): VNode {
  const { type, subject, outcome, details = {} } = event;
  if (outcome === undefined) return <LinkChange event={event} />;
  if (type === 'admin.request') return <Request event={event} outcome={outcome} />;
  return (
    <>
      {type === 'session.created' && (signInLabels[subject] ?? 'Signed in')}
      {type === 'session.failed' && <span class="caution">Failed sign-ins on {subject}</span>}
      {type === 'user.changed' && (
        <>
          Changed the account of{' '}
          <strong>
            <ActorName id={subject} />
          </strong>
        </>
      )}
      <Details entries={Object.entries(details)} />
    </>
  );
}

function Request({ event, outcome }: EventProps & { readonly outcome: string }): VNode {
  const { action, object, isOwner } = requestText(event);
  const entries = Object.entries(event.details ?? {}).filter(
    ([name, value]) => !impliedDetails.has(name) && (value !== object || name === 'role'),
  );
  const team = teamNameOf(event.target);
  if (team !== undefined && team !== object) entries.unshift(['team', team]);
  // Several webhooks can have one origin, and the rest of a URL may be secret.
  const webhook = /^webhook:(.+)/.exec(event.target ?? '')?.[1];
  if (webhook !== undefined) entries.unshift(['webhook', webhook]);
  return (
    <>
      {action} {object && <strong>{isOwner ? <Party id={object} /> : <bdi>{object}</bdi>}</strong>}{' '}
      {outcome !== 'ok' && <span class="badge bad">{wordsOf(outcome)}</span>}
      {event.details?.['delivered'] === false && <span class="badge bad">Not delivered</span>}
      <Details entries={entries} />
    </>
  );
}

function LinkChange({ event }: EventProps): VNode {
  const { type, subject, fields, url, creatorId, clicks } = event;
  const destinations = event.destinations ?? (url === undefined ? [] : [{ field: 'url', url }]);
  const changed = destinations.filter(({ field }) => fields?.includes(field.replace(/\[.*/, '')) ?? true);
  return (
    <>
      {eventLabels[type]}{' '}
      <a href={`#/links/${subject}`}>
        <bdi>{linkName(subject)}</bdi>
      </a>
      {clicks !== undefined && <small>{plural(clicks, 'click')}</small>}
      {creatorId !== undefined && fields?.includes('creatorId') && (
        <>
          {' '}
          to <OwnerName id={creatorId} />
        </>
      )}
      {fields && (type === 'link.updated' || type === 'link.restored') && (
        <small>{fields.map((name) => changeLabels[name] ?? wordsOf(name)).join(', ')}</small>
      )}
      {changed.map((one) => (
        <small key={one.field} class="truncate" title={one.url}>
          {one.field !== 'url' && `${changeLabels[one.field] ?? 'Rule'}: `}
          {readableUrl(one.url)}
        </small>
      ))}
    </>
  );
}

function Details({ entries }: { readonly entries: readonly (readonly [string, unknown])[] }): VNode {
  const lists = entries.map(([name, value]) => ({ name, values: [value].flat() }));
  return (
    <small>
      {lists
        .filter(({ values }) => values.length > 0)
        .map(({ name, values }, position) => (
          <Fragment key={name}>
            {position > 0 && ' · '}
            {changeLabels[name] ?? wordsOf(name).replace(/ url$/, ' URL')}:{' '}
            {values.slice(0, shownValues).map((value, i) => (
              <Fragment key={i}>
                {i > 0 && ', '}
                <Value name={name} value={value} />
              </Fragment>
            ))}
            {values.length > shownValues && ` and ${values.length - shownValues} more`}
          </Fragment>
        ))}
    </small>
  );
}

function Value({ name, value }: { readonly name: string; readonly value: unknown }): VNode {
  const text = String(value);
  if (typeof value === 'boolean') return <>{value ? 'yes' : 'no'}</>;
  if (value === '') return <>none</>;
  if (name === 'expiresAt') return <>{formatTime(text)}</>;
  // Other text, such as a person's own name, may only look like an ID.
  if (/(?:members|users?|creators|creatorId)$/i.test(name)) return <Party id={text} />;
  return <bdi>{name === 'code' ? linkName(text) : text}</bdi>;
}

function Party({ id }: { readonly id: string }): VNode {
  return parseOwner(id).kind === 'team' ? <OwnerName id={id} /> : <ActorName id={id} />;
}
