// SPDX-License-Identifier: Apache-2.0
const statement = {
  relation: ['delegate_permission/common.handle_all_urls'],
  target: {
    namespace: 'android_app',
    package_name: 'com.example.app',
    sha256_cert_fingerprints: [`${'AB:'.repeat(31)}CD`],
  },
};
const details = [{ appIDs: ['ABCDE12345.com.example.app'], components: [{ '/': '/café/*' }] }];

/** A site with every setting, in normalized form. */
export const sampleSite = {
  organization: 'Second',
  logo: `data:image/svg+xml;base64,${btoa('<svg xmlns="http://www.w3.org/2000/svg"/>')}`,
  accentColor: '#7711aa',
  contactUrl: 'mailto:help@second.example',
  texts: 'it.notFoundTitle: Non c’è\npt-BR.continue: Vai',
  appleAppSiteAssociation: JSON.stringify({ applinks: { details } }, undefined, 2),
  assetLinks: JSON.stringify([statement]),
};
