// SPDX-License-Identifier: Apache-2.0
// The dialogs that create, edit and delete a webhook, and show and rotate its secret.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { OwnerPicker } from '../owners/owner-picker.tsx';
import { useOwners } from '../owners/use-owners.ts';
import { api } from '../state/api.ts';
import { fieldLabels } from '../text/field-labels.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';

interface Closable {
  readonly onClose: () => void;
}

interface WebhookProps extends Closable {
  /** Undefined for a new webhook. */
  readonly webhook?: Api.Webhook;
  readonly onCreated?: (secret: string) => void;
}

/** Every event type, and whether a new webhook receives it. */
const defaults: Readonly<Record<Api.EventType, boolean>> = {
  'link.clicked': true,
  'link.created': true,
  'link.updated': true,
  'link.deleted': true,
  'link.expired': true,
  'link.restored': true,
  'link.purged': true,
  'link.transferred': true,
  'link.blocked': true,
  'link.unblocked': true,
  'link.imported': false,
  'session.created': false,
  'session.failed': false,
  'user.changed': false,
  'admin.request': false,
};
const eventTypes = Object.keys(defaults) as Api.EventType[];
const defaultTypes = eventTypes.filter((type) => defaults[type]);

export function WebhookDialog({ webhook, onCreated, onClose }: WebhookProps): VNode {
  const [url, setUrl] = useState(webhook?.url ?? '');
  const [types, setTypes] = useState(webhook?.types ?? defaultTypes);
  const [owner, setOwner] = useState(webhook?.creatorId ?? '');
  const [header, setHeader] = useState<string | null>('');
  const owners = useOwners();
  const toggle = (type: Api.EventType): void =>
    setTypes(types.includes(type) ? types.filter((one) => one !== type) : [...types, type]);
  const run = async (): Promise<void> => {
    // The node knows which of the default types its feature level has.
    const body = {
      url,
      ...(types !== defaultTypes && { types }),
      ...(owner !== '' && { creatorId: owner }),
      ...(header?.trim() && { authorization: header.trim() }),
    };
    if (webhook === undefined) onCreated?.((await api.createWebhook({ body })).secret);
    else
      await api.updateWebhook({
        id: webhook.id,
        body: {
          ...(webhook.creatorId && { creatorId: null }),
          ...body,
          ...(header === null && { authorization: null }),
        },
      });
  };
  return (
    <Dialog
      title={webhook ? 'Edit webhook' : 'New webhook'}
      action={{ label: webhook ? 'Save' : 'Create webhook', run }}
      onClose={onClose}
    >
      <Field
        label="Receiver URL"
        placeholder="https://example.com/hooks/links"
        required
        value={url}
        onChange={setUrl}
      />
      <OwnerPicker
        label="Links of"
        emptyText="All owners"
        owners={owners}
        allowsOther
        value={owner}
        onChange={setOwner}
      />
      <HeaderField
        isSet={webhook?.hasAuthorization === true}
        isUrlChanged={url !== webhook?.url}
        value={header}
        onChange={setHeader}
      />
      <fieldset class="choices event-types">
        <legend>Events</legend>
        {eventTypes.map((type) => (
          <label key={type}>
            <input type="checkbox" checked={types.includes(type)} onChange={() => toggle(type)} />
            {type}
          </label>
        ))}
      </fieldset>
      {types.includes('link.clicked') && (
        <small>Only links with the option “{fieldLabels.reportClicks}” cause link.clicked.</small>
      )}
    </Dialog>
  );
}

interface HeaderProps {
  readonly isSet: boolean;
  readonly isUrlChanged: boolean;
  /** Null removes the header, and an empty text keeps it. */
  readonly value: string | null;
  readonly onChange: (value: string | null) => void;
}

/** It is not a password field, because a browser would fill that with the token of this console. */
function HeaderField({ isSet, isUrlChanged, value, onChange }: HeaderProps): VNode {
  const editHint = isUrlChanged
    ? 'The URL has changed, so enter the header again, or remove it.'
    : 'Leave it empty to keep the current header.';
  return (
    <>
      <Field
        label="Authorization header"
        hint={isSet ? editHint : 'Optional. It cannot be shown again.'}
        placeholder="Bearer TOKEN"
        readOnly={value === null}
        value={value ?? ''}
        onChange={onChange}
      />
      {isSet && (
        <label class="check">
          <input type="checkbox" checked={value === null} onChange={() => onChange(value === null ? '' : null)} />
          Remove the header
        </label>
      )}
    </>
  );
}

export function SecretDialog({ secret, onClose }: Closable & { readonly secret: string }): VNode {
  return (
    <Dialog title="Copy the signing secret" onClose={onClose}>
      <p class="muted">The receiver needs it to verify requests. It cannot be shown again.</p>
      <div class="secret">
        <code class="grow breakable">{secret}</code>
        <CopyButton text={secret} />
      </div>
    </Dialog>
  );
}

export function RotateDialog({ webhook: { id }, onCreated, onClose }: Required<WebhookProps>): VNode {
  const [isImmediate, setImmediate] = useState(false);
  const run = async (): Promise<void> =>
    onCreated((await api.rotateWebhookSecret({ id, body: isImmediate ? { overlapSeconds: 0 } : {} })).secret);
  return (
    <Dialog title="Rotate the signing secret?" action={{ label: 'Rotate secret', run }} onClose={onClose}>
      <p class="muted">For one day, requests are signed with both the current and the new secret. No event is lost.</p>
      <label class="check">
        <input type="checkbox" checked={isImmediate} onChange={() => setImmediate(!isImmediate)} />
        <span>
          Stop using the current secret immediately{' '}
          <span class="muted">
            Choose this if it has leaked. The receiver rejects requests until it has the new one.
          </span>
        </span>
      </label>
    </Dialog>
  );
}

export function DeleteDialog({ webhook: { id, url }, onClose }: Closable & { readonly webhook: Api.Webhook }): VNode {
  const action = { label: 'Delete webhook', isDangerous: true, run: async () => api.deleteWebhook({ id }) };
  return (
    <Dialog title="Delete this webhook?" action={action} onClose={onClose}>
      <p class="muted breakable">
        {url} receives no further events, including those that are still undelivered. This cannot be undone.
      </p>
    </Dialog>
  );
}
