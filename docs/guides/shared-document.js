// SPDX-License-Identifier: Apache-2.0
// Changes a text that several people have open, and follows it: shared-document.js write NAME REVISION TEXT | follow NAME
import { ShortlinkError } from '@shortlink/client';
import { shortlink } from './cluster.js';

// The revision is that of the version which the writer has seen; 0: there was none.
async function write(key, revision, text) {
  try {
    await shortlink.keys.set(key, text, { ifRevision: Number(revision) });
  } catch (error) {
    if (!(error instanceof ShortlinkError) || error.status !== 412) throw error;
    process.exitCode = 1;
    console.error('somebody else has changed it meanwhile: look at the new version first');
  }
}

async function follow(key) {
  let shown;
  for await (const { changes } of shortlink.watch({ keys: [key] })) {
    for (const { revision, value } of changes) {
      const version = typeof value === 'string' ? `${revision}: ${value}` : '0: (empty)';
      // A watch may tell the same version again.
      if (version !== shown) console.log(version);
      shown = version;
    }
  }
}

const [action, name, seen, text] = process.argv.slice(2);
await (action === 'write' ? write(`documents/${name}`, seen, text) : follow(`documents/${name}`));
