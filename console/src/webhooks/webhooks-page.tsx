// SPDX-License-Identifier: Apache-2.0
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { OwnerName } from '../owners/owner-name.tsx';
import { api } from '../state/api.ts';
import { refreshQueries, useQuery } from '../state/use-query.ts';
import { capitalize, plural } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { PageHeader, Table } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { NameWithId } from '../ui/name-with-id.tsx';
import { Empty, Loaded, Notice } from '../ui/states.tsx';
import { Time } from '../ui/time.tsx';
import { showToast } from '../ui/toasts.ts';
import { DeleteDialog, RotateDialog, SecretDialog, WebhookDialog } from './webhook-dialogs.tsx';

const tones = { active: 'good', failing: 'bad', paused: 'warn' } as const;

export function WebhooksPage(): VNode {
  const query = useQuery('webhooks', async (options) => api.listWebhooks({}, options));
  const [dialog, setDialog] = useState<VNode>();
  const [secret, setSecret] = useState<string>();
  const close = (): void => setDialog(undefined);
  const actions = (webhook: Api.Webhook): VNode => (
    <Actions webhook={webhook} setDialog={setDialog} setSecret={setSecret} />
  );
  const create = (): void => setDialog(<WebhookDialog onCreated={setSecret} onClose={close} />);
  return (
    <>
      <PageHeader title="Webhooks" subtitle="Notify other systems when links change.">
        {query.data?.enabled === true && (
          <Button variant="primary" icon="plus" onClick={create}>
            New webhook
          </Button>
        )}
      </PageHeader>
      <Loaded query={query} subject="webhooks">
        {({ webhooks, enabled }) => (
          <>
            {!enabled && (
              <Notice tone="warn">
                Events are off. To use webhooks, set <code>events.keepDays</code> on all nodes.
              </Notice>
            )}
            {webhooks.length === 0 ? (
              <Empty icon="webhook" title="No webhooks yet">
                A webhook sends a signed request to your URL for each event, and retries until it succeeds.
              </Empty>
            ) : (
              <div class="card">
                <Table rows={webhooks} columns={{ ...columns, Actions: actions }} />
              </div>
            )}
          </>
        )}
      </Loaded>
      {dialog ?? (secret && <SecretDialog secret={secret} onClose={() => setSecret(undefined)} />)}
    </>
  );
}

interface ActionsProps {
  readonly webhook: Api.Webhook;
  readonly setDialog: (dialog: VNode | undefined) => void;
  readonly setSecret: (secret: string) => void;
}

function Actions({ webhook, setDialog, setSecret }: ActionsProps): VNode {
  const close = (): void => setDialog(undefined);
  const isPaused = webhook.status === 'paused';
  return (
    <div class="actions">
      <Button label={`Test ${webhook.url}`} onClick={async () => sendTest(webhook)}>
        Test
      </Button>
      <Menu
        label={`Actions for ${webhook.url}`}
        items={[
          {
            label: 'Edit',
            icon: 'edit',
            onSelect: () => setDialog(<WebhookDialog webhook={webhook} onClose={close} />),
          },
          {
            label: isPaused ? 'Resume' : 'Pause',
            icon: isPaused ? 'check' : 'block',
            onSelect: async () => setPaused(webhook, !isPaused),
          },
          {
            label: 'Rotate secret',
            icon: 'key',
            onSelect: () => setDialog(<RotateDialog webhook={webhook} onCreated={setSecret} onClose={close} />),
          },
          {
            label: 'Delete',
            icon: 'trash',
            isDangerous: true,
            onSelect: () => setDialog(<DeleteDialog webhook={webhook} onClose={close} />),
          },
        ]}
      />
    </div>
  );
}

const columns: Readonly<Record<string, (webhook: Api.Webhook) => VNode | string>> = {
  Receiver: ({ id, url, types, creatorId }) => (
    <>
      <NameWithId name={url} id={id} />
      <small title={types.join('\n')}>{types.length > 1 ? plural(types.length, 'event type') : types[0]}</small>
      {creatorId !== undefined && (
        <small>
          Links of <OwnerName id={creatorId} />
        </small>
      )}
    </>
  ),
  Status: ({ status, warning, failingLinks, skipped }) => (
    <>
      <span class={`badge ${tones[status]}`}>{capitalize(status)}</span>
      {failingLinks !== undefined && <small>{plural(failingLinks, 'link')} waiting for a retry</small>}
      {skipped && <small>{plural(skipped.count, 'event')} skipped</small>}
      {warning && <small class="caution">{capitalize(warning)}.</small>}
    </>
  ),
  Lag: ({ lagSeconds, partial }) => (partial ? 'Unknown' : lagText(lagSeconds)),
  'Last result': ({ lastResult }) =>
    lastResult === undefined ? (
      'Nothing sent yet'
    ) : (
      <div class="breakable">
        {capitalize(lastResult.message)}
        <small>
          {lastResult.type}, <Time value={lastResult.time} />
        </small>
      </div>
    ),
};

function lagText(seconds: number): string {
  if (seconds === 0) return 'None';
  if (seconds < 120) return `${seconds}\u00A0s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)}\u00A0min` : `${Math.round(seconds / 3600)}\u00A0h`;
}

async function sendTest({ id }: Api.Webhook): Promise<void> {
  const { ok, message } = await api.testWebhook({ id });
  showToast({ text: `${ok ? 'Test event delivered' : 'Test failed'}: ${message}`, isError: !ok });
  refreshQueries();
}

async function setPaused({ id }: Api.Webhook, paused: boolean): Promise<void> {
  await api.updateWebhook({ id, body: { paused } });
  showToast({ text: paused ? 'Webhook paused' : 'Webhook resumed' });
  refreshQueries();
}
