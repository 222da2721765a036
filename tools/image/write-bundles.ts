// SPDX-License-Identifier: Apache-2.0
// Usage: write-bundles.ts node|operator DIR. Writes the JavaScript bundles for an image to DIR.
import { join } from 'node:path';
import { bundleNode, bundleOperator, bundleProgram } from './bundles.ts';

const root = join(import.meta.dirname, '../..');
const [program, out] = process.argv.slice(2);
if ((program !== 'node' && program !== 'operator') || out === undefined)
  throw new Error('usage: write-bundles.ts node|operator DIR');
await (program === 'node' ? bundleNode : bundleOperator)(root, out);
// Bundle the preload module too. If it stayed a TypeScript file, every thread would have to load Node.js's type
// stripper.
await bundleProgram(root, 'tools/image/end-on-signal.ts', join(out, program));
