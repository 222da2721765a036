// SPDX-License-Identifier: Apache-2.0
// Prints the bundled console as a JSON object of file contents. The npm package and the image store it as console/bundle.json.
import { bundleConsole } from './bundle.ts';

process.stdout.write(JSON.stringify(await bundleConsole()));
