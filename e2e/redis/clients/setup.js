// SPDX-License-Identifier: Apache-2.0
// Reads the arguments of a client program: the directory in which the libraries are installed, and the URLs of two nodes.
import { join } from 'node:path';

export const urls = process.argv.slice(3);
export const { load } = await import(join(process.argv[2], 'load.mjs'));
