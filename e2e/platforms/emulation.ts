// SPDX-License-Identifier: Apache-2.0
// Runs programs under QEMU's user-mode emulation. This needs no binfmt handler, so the machine's configuration is not
// changed.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findOnPath, unpackPackage } from '../harness/debian-package.ts';

export async function findQemu(cpu: 'aarch64' | 'x86_64'): Promise<string> {
  const name = `qemu-${cpu}-static`;
  const installed = findOnPath(name);
  if (installed !== undefined) return installed;
  const unpacked = await unpackPackage('qemu-user-static');
  if ('why' in unpacked) throw new Error(unpacked.why);
  return join(unpacked.folder, 'usr/bin', name);
}

/**
 * Writes wrapper scripts to `bin`. The scripts run the programs of an unpacked arm64 image on an emulated Cortex-A53,
 * which is the oldest supported CPU.
 */
export async function emulateImage(image: string, bin: string): Promise<{ node: string; shortlink: string }> {
  const [node, shortlink, preload] = [join(bin, 'node'), join(bin, 'shortlink'), join(bin, 'exec-path.cjs')];
  mkdirSync(bin);
  // Child processes must start under the emulator too.
  writeFileSync(preload, `process.execPath = ${JSON.stringify(node)};\n`);
  const qemu = `'${await findQemu('aarch64')}' -cpu cortex-a53 -L '${image}'`;
  const script = `#!/bin/sh\nexec ${qemu} '${image}/usr/local/bin/node' --require '${preload}' "$@"\n`;
  writeFileSync(node, script, { mode: 0o755 });
  const launcher = readFileSync(join(image, 'usr/local/bin/shortlink'), 'utf8')
    .replaceAll('/opt/shortlink', join(image, 'opt/shortlink'))
    .replace('\n', `\nPATH='${bin}':$PATH\n`);
  writeFileSync(shortlink, launcher, { mode: 0o755 });
  return { node, shortlink };
}
