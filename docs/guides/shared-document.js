// SPDX-License-Identifier: Apache-2.0
// Edits or watches a shared document. Usage: shared-document.js write NAME REVISION TEXT | follow NAME
import { ShortlinkError } from '@shortlink/client';
import { shortlink } from './cluster.js';

// `revision` is the version the writer last saw, or 0 for a new document.
async function write(key, revision, text) {
  try {
    await shortlink.keys.set(key, text, { ifRevision: Number(revision) });
  } catch (error) {
    if (!(error instanceof ShortlinkError) || error.status !== 412) throw error;
    process.exitCode = 1;
    console.error('the document has changed; read the latest revision and retry');
  }
}

async function follow(key) {
  let shown;
  for await (const { changes } of shortlink.watch({ keys: [key] })) {
    for (const { revision, value } of changes) {
      const version = typeof value === 'string' ? `${revision}: ${value}` : '0: (empty)';
      // A watch may deliver the same version twice.
      if (version !== shown) console.log(version);
      shown = version;
    }
  }
}

const [action, name, seen, text] = process.argv.slice(2);
await (action === 'write' ? write(`documents/${name}`, seen, text) : follow(`documents/${name}`));
