// SPDX-License-Identifier: Apache-2.0
// Edits the brand or the app links of a domain.
import type { Api } from '@shortlink/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { shownHost } from '../addresses/short-url.ts';
import { api } from '../state/api.ts';
import { Dialog } from '../ui/dialog.tsx';
import { Field } from '../ui/field.tsx';
import { Notice } from '../ui/states.tsx';
import { showToast } from '../ui/toasts.ts';
import { PageDesigner } from './page-designer.tsx';
import { requestOf } from './site-draft.ts';
import type { SiteDraft } from './site-draft.ts';

interface SiteDialogProps {
  readonly domain: Api.Domain;
  readonly stored: Api.DomainSite;
  readonly part: 'pages' | 'apps';
  readonly onClose: () => void;
}

export function SiteDialog({ domain, stored, part, onClose }: SiteDialogProps): VNode {
  // Only the edited settings are sent, so that someone else's change of another one is kept.
  const [changes, setChanges] = useState<Api.DomainSiteChanges>({});
  const draft: SiteDraft = {
    site: { ...stored, ...changes },
    change: (more) => setChanges((last) => ({ ...last, ...more })),
  };
  const run = async (): Promise<void> => {
    const { warnings } = await api.updateDomainSite({ domain: domain.name, body: requestOf(changes) });
    if (warnings !== undefined) showToast({ text: `Saved, but ${warnings.join('; ')}`, isError: true });
  };
  const title = `${part === 'pages' ? 'Brand' : 'App links'} of ${shownHost(domain.name)}`;
  return (
    <Dialog
      title={title}
      action={{ label: 'Save', run }}
      hasUnsavedChanges={Object.keys(changes).length > 0}
      onClose={onClose}
    >
      {domain.managed === true && (
        <Notice tone="warn">
          This domain is managed by Kubernetes. Changes are rejected if its entry in <code>spec.domains</code> has a{' '}
          <code>site</code>.
        </Notice>
      )}
      {part === 'pages' ? <PageDesigner {...draft} /> : <AppLinkFields {...draft} />}
    </Dialog>
  );
}

function AppLinkFields({ site, change }: SiteDraft): VNode {
  return (
    <div class="stack app-links">
      <p class="muted">
        Paste the files from your app’s developers, so that links on this domain open the app if it is installed. Other
        visitors are redirected as usual.
      </p>
      <Field
        label="Apple association file"
        type="multiline"
        hint="Served at /.well-known/apple-app-site-association"
        value={site.appleAppSiteAssociation ?? ''}
        onChange={(appleAppSiteAssociation) => change({ appleAppSiteAssociation })}
      />
      <Field
        label="Android association file"
        type="multiline"
        hint="Served at /.well-known/assetlinks.json"
        value={site.assetLinks ?? ''}
        onChange={(assetLinks) => change({ assetLinks })}
      />
    </div>
  );
}
