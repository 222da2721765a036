// SPDX-License-Identifier: Apache-2.0
// The dialogs that create, show, expire, limit, detach and revoke an API key.
import type { Api } from '@shortlink/client';
import { ShortlinkError } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { ExpiryField } from '../link/expiry-field.tsx';
import { api, apiUrl } from '../state/api.ts';
import { useQuery } from '../state/use-query.ts';
import { fromLocalInput, toLocalInput } from '../text/format.ts';
import { CopyButton } from '../ui/copy-button.tsx';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { RoleField } from './role-field.tsx';
import type { Role } from './role-field.tsx';

interface Closable {
  readonly onClose: () => void;
}

interface KeyProps extends Closable {
  readonly apiKey: Api.ApiKey;
}

const rateField = {
  label: 'Requests per minute',
  type: 'count',
  hint: 'On each node. Leave empty for no limit.',
} as const;

export function CreateDialog({
  onCreated,
  onClose,
}: Closable & { readonly onCreated: (token: string) => void }): VNode {
  const [name, setName] = useState('');
  const [role, setRole] = useState<Role>('member');
  const [expiry, setExpiry] = useState('');
  const [rate, setRate] = useState('');
  const run = async (): Promise<void> => {
    const expiresAt = fromLocalInput(expiry);
    const limits = { ...(expiresAt && { expiresAt }), ...(rate && { requestsPerMinute: Number(rate) }) };
    const { token } = await api
      .createApiKey({ body: { name: name.trim(), role, ...limits } })
      .catch((error: unknown) => {
        // The node's advice needs options that this dialog lacks.
        if (!(error instanceof ShortlinkError) || error.reason !== 'unknownOwner' || !name.includes('@')) throw error;
        throw new Error(
          `“${name.trim()}” is not the verified address of a person; invite them first, or choose a name that is not an address`,
        );
      });
    onCreated(token);
  };
  return (
    <Dialog title="New API key" action={{ label: 'Create key', run }} onClose={onClose}>
      <Field label="Name" required value={name} onChange={setName} />
      <SharedNameWarning name={name.trim().normalize()} />
      <RoleField role={role} onChange={setRole} />
      <ExpiryField label="Expires" value={expiry} onChange={setExpiry} />
      <Field {...rateField} value={rate} onChange={setRate} />
    </Dialog>
  );
}

function SharedNameWarning({ name }: { readonly name: string }): VNode | null {
  const keys = useQuery('keys', async (options) => api.listApiKeys({ limit: 1000 }, options));
  const links = useQuery(
    name,
    async (options) => name !== '' && (await api.listLinks({ creatorId: name, limit: 1 }, options)).links.length > 0,
  );
  if (!(links.data && !links.isLoading) && !keys.data?.apiKeys.some(({ creatorId }) => creatorId === name)) return null;
  return <Notice tone="warn">The name “{name}” is already in use. The new key will own the same links.</Notice>;
}

export function TokenDialog({ token, onClose }: Closable & { readonly token: string }): VNode {
  const command = `shortlink login '${apiUrl.slice(0, -1).replaceAll("'", '%27')}'`;
  return (
    <Dialog title="Copy your new key" onClose={onClose}>
      <p class="muted">Store it somewhere safe. It cannot be shown again.</p>
      <div class="secret">
        <code class="grow">{token}</code>
        <CopyButton text={token} />
      </div>
      <p class="muted">
        If the command line tool is installed, paste this into a terminal, then enter the key at the prompt.
      </p>
      <div class="secret">
        <code class="grow">{command}</code>
        <CopyButton text={command} />
      </div>
    </Dialog>
  );
}

export function ExpiryDialog({ apiKey: { id, name, expiresAt }, onClose }: KeyProps): VNode {
  const [expiry, setExpiry] = useState(toLocalInput(expiresAt));
  const run = async (): Promise<unknown> => api.updateApiKey({ id, body: { expiresAt: fromLocalInput(expiry) } });
  return (
    <Dialog title={`Expiry of ${name}`} action={{ label: 'Save', run }} onClose={onClose}>
      <ExpiryField label="Expires" value={expiry} onChange={setExpiry} />
    </Dialog>
  );
}

export function RateDialog({ apiKey: { id, name, requestsPerMinute }, onClose }: KeyProps): VNode {
  const [rate, setRate] = useState(String(requestsPerMinute ?? ''));
  const run = async (): Promise<unknown> =>
    api.updateApiKey({ id, body: { requestsPerMinute: rate === '' ? null : Number(rate) } });
  return (
    <Dialog title={`Rate limit of ${name}`} action={{ label: 'Save', run }} onClose={onClose}>
      <Field {...rateField} value={rate} onChange={setRate} />
    </Dialog>
  );
}

export function DetachDialog({ apiKey: { id, name }, onClose }: KeyProps): VNode {
  const run = async (): Promise<unknown> => api.updateApiKey({ id, body: { application: true } });
  return (
    <Dialog title={`Give ${name} to an application?`} action={{ label: 'Give to application', run }} onClose={onClose}>
      <p class="muted">
        The key works with its own role, and no longer depends on a person. If it acted as one, their links stay with
        them. Anyone who knows the key keeps this access. This cannot be undone.
      </p>
    </Dialog>
  );
}

export function RevokeDialog({
  name,
  revoke,
  onClose,
}: Closable & { readonly name: string; readonly revoke: () => Promise<unknown> }): VNode {
  const action = { label: 'Revoke key', isDangerous: true, run: revoke };
  return (
    <Dialog title={`Revoke ${name}?`} action={action} onClose={onClose}>
      <p class="muted">The key and its sessions stop working. Its links are kept. This cannot be undone.</p>
    </Dialog>
  );
}
