// SPDX-License-Identifier: Apache-2.0
import type { ExportFormat } from '@shortlink/importer/export-links.ts';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useCoveredLinks } from '../owners/covered-links.ts';
import { canEdit } from '../state/session.ts';
import { useStore } from '../state/store.ts';
import { workspaceOwner } from '../state/workspace.ts';
import { formatBytes } from '../text/format.ts';
import { Button } from '../ui/button.tsx';
import { Icon } from '../ui/icon.tsx';
import { Card, PageHeader } from '../ui/layout.tsx';
import { Menu } from '../ui/menu.tsx';
import { downloadLinks } from './download-links.ts';
import { ImportForm } from './import-form.tsx';
import { chooseFile, importSession, isImporting } from './import-session.ts';

export function ImportExportPage(): VNode {
  return (
    <>
      <PageHeader
        title="Import and export"
        subtitle="Bring links from a spreadsheet or another shortener, or download yours."
      />
      {canEdit() && <ImportCard />}
      <ExportCard />
    </>
  );
}

function ImportCard(): VNode {
  const session = useStore(importSession);
  const choose = (files: FileList | null | undefined): void => files?.[0] && chooseFile(files[0]);
  return (
    <Card title="Import">
      <Steps current={session === undefined ? 0 : session.run.isDryRun ? 1 : 2} />
      <label
        class={session ? 'drop-zone chosen' : 'drop-zone'}
        onDragOver={(event) => event.preventDefault()}
        onDrop={(event) => {
          event.preventDefault();
          choose(event.dataTransfer?.files);
        }}
      >
        <Icon name="upload" />
        <strong>{session?.file.name ?? 'Drop a file here, or choose one'}</strong>
        <small>
          {session
            ? `${formatBytes(session.file.size)}${isImporting(session.run) ? '' : ' · Choose another file'}`
            : 'CSV, XLSX, JSON, YAML, bookmarks, an SQL dump, or the redirects of nginx, Apache, Netlify or Vercel. The file is checked before anything is imported.'}
        </small>
        <input
          type="file"
          disabled={isImporting(session?.run)}
          onChange={({ currentTarget }) => {
            choose(currentTarget.files);
            // Choosing the same file again must read its new content.
            currentTarget.value = '';
          }}
        />
      </label>
      {session && <ImportForm session={session} />}
    </Card>
  );
}

function Steps({ current }: { readonly current: number }): VNode {
  return (
    <ol class="import-steps" aria-label="Steps">
      {['File', 'Columns', 'Result'].map((name, i) => (
        <li key={name} aria-current={i === current ? 'step' : undefined}>
          <span aria-hidden="true">{i < current ? <Icon name="check" /> : i + 1}</span>
          {name}
        </li>
      ))}
    </ol>
  );
}

function ExportCard(): VNode {
  const creatorId = workspaceOwner();
  const links = useCoveredLinks(creatorId);
  const [status, setStatus] = useState<string>();
  const download = async (format: ExportFormat): Promise<void> =>
    setStatus(await downloadLinks(format, { creatorId }, setStatus));
  return (
    <Card title="Export">
      <div class="badges">
        <Button icon="download" onClick={async () => download('csv')}>
          CSV
        </Button>
        <Menu
          label="More formats"
          items={[
            { label: 'NDJSON, with history and deleted links', onSelect: async () => download('ndjson') },
            { label: 'CSV for Shlink', onSelect: async () => download('shlink-csv') },
          ]}
        >
          More formats
        </Menu>
      </div>
      <p class="muted" role="status">
        {status ?? `Exports ${links}. CSV opens in a spreadsheet. To export only some links, filter the link list.`}
      </p>
    </Card>
  );
}
