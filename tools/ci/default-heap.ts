// SPDX-License-Identifier: Apache-2.0
// Restores V8's defaults for garbage collection before each test file. Tests run `import` and `export` in the worker's
// process, so `keepHeapSmall` would otherwise slow down all later files.
import { setFlagsFromString } from 'node:v8';

setFlagsFromString('--heap-growing-percent=0');
setFlagsFromString('--parallel-scavenge');
