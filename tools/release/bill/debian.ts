// SPDX-License-Identifier: Apache-2.0
import { purlVersion } from './component.ts';
import type { Component } from './component.ts';

/** Parses the installed packages from dpkg's status file. `release` is the Debian major version, such as 12. */
export function debianPackages(status: string, release: string): Component[] {
  return status
    .split(/\n\n+/)
    .map(fieldsOf)
    .flatMap((fields) => {
      const { Package: name, Version: version, Architecture: architecture } = fields;
      if (name === undefined || version === undefined || architecture === undefined) return [];
      // A removed package stays listed while its configuration files remain.
      if (fields['Status']?.endsWith(' installed') !== true) return [];
      // Debian's advisories name the source package, which the status file gives as `glibc` or `glibc (2.36-9)`.
      const source = fields['Source']?.replace(/ \((.*)\)$/, '@$1');
      const upstream = source === undefined ? '' : `&upstream=${encodeURIComponent(source)}`;
      const purl = `pkg:deb/debian/${encodeURIComponent(name)}@${purlVersion(version)}?arch=${architecture}&distro=debian-${release}${upstream}`;
      return [{ 'bom-ref': purl, type: 'library', name, version, purl }];
    });
}

function fieldsOf(paragraph: string): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...paragraph.matchAll(/^([\w-]+): *(.*)$/gm)].map(([, key = '', value = '']) => [key, value]),
  );
}
