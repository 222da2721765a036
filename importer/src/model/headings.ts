// SPDX-License-Identifier: Apache-2.0
// The fields of a link, and the headings that other shorteners and people give them.
import { mapBooleanOptions } from '@shortlink/client/boolean-options.gen.ts';
import { exportedAttributeNames } from '@shortlink/client/link-attributes.gen.ts';
import type { ExportedAttributeName } from '@shortlink/client/link-attributes.gen.ts';

/** Each list is in order of preference. Case, spaces and punctuation are ignored. */
const synonyms = {
  url: 'longurl destinationurl originalurl targeturl destination target long longlink originallink fullurl redirecturl redirectto redirect newurl actiondataurl to url link landingpage landingpageurl landingurl websiteurl',
  appendedPath: 'appendedpath',
  code: 'shortcode code keyword slug slashtag customslug customcode alias backhalf address short path originalpath source from redirectfrom key',
  shortUrl: 'shorturl shortlink bitlink tinyurl shortenedurl oldurl sourceurl link url',
  customLink: 'customlink custombitlink customlinks custombitlinks',
  domain: 'domain hostname host domainid domainfullname',
  title:
    'title linktitle name description campaignname titel titre título titulo titolo tytuł название заголовок タイトル 标题 標題 제목',
  tags: 'tags tag labels schlagwörter étiquettes etiquetas štítky značky tagy tagi etykiety теги タグ 标签',
  notes:
    'notes note comment comments description remarks remark notizen notiz bemerkung kommentar commentaire notas poznámka poznámky komentář uwagi notatka notatki komentarz заметки 備考 备注',
  cardTitle: 'cardtitle ogtitle ogmetadatatitle',
  cardDescription: 'carddescription ogdescription ogmetadatadescription',
  cardImageUrl: 'cardimageurl cardimage ogimage ogimageurl ogmetadataimage',
  createdAt:
    'createdat datecreated created createddate creationdate createdon timestamp date erstellt erstelltam crééle creado criado создано 作成日 创建时间',
  updatedAt: 'updatedat lastedit lastmodified updated',
  expiresAt:
    'expiresat expires expirein expiry expiration expirationdate expirydate expireson validuntil metavaliduntil enddate endson endsat enddatum',
  clicks:
    'clicks clicksforalltime totalclicks clickcount engagements visits visitcount hits visitssummarytotal klicks aufrufe clics cliques visitas клики переходы クリック数 点击量',
  creatorId: 'creatorid creator owner',
  status: 'status',
  httpStatus: 'statuscode httpcode httpstatus actioncode redirecttype',
  redirectStatus: 'redirectstatus',
  regex: 'regex isregex regexp',
  disabled: 'disabled isdisabled inactive',
  enabled: 'enabled isenabled active isactive aktiv actif activo ativo attivo actief',
  deleted: 'deleted isdeleted deletedat removed',
  expired: 'expired isexpired',
  banned: 'banned isbanned blocked',
  password: 'password passwordprotected haspassword protected',
  passwordHash: 'passwordhash',
  maxVisits: 'maxvisits maxclicks visitlimit clicklimit clickslimit metamaxvisits',
  usedVisits: 'usedvisits',
  validFrom: 'validfrom validsince metavalidsince startdate startson startsat startdatum',
  expiredUrl: 'expiredurl expirationurl',
  ...mapBooleanOptions((name) => name.toLowerCase()),
  forwardQuery:
    'forwardquery redirectwithquery preservequerystring redirectpreservequerystring preservequeryparams forwardparameters',
  dropQuery: 'skipqs',
  subpathMatching: 'subpathmatching redirectsubpathmatching',
  preservePathSuffix: 'preservepathsuffix redirectpreservepathsuffix',
  includeSubdomains: 'includesubdomains redirectincludesubdomains',
  urlTemplate: 'urltemplate',
  rules: 'rules',
  iosUrl: 'iosurl iphoneurl ios apple',
  androidUrl: 'androidurl android google',
  countryUrls: 'geo',
  variants: 'testvariants abvariants',
  testEndsAt: 'testcompletedat',
  splitUrl: 'spliturl',
  splitPercent: 'splitpercent',
  utmSource: 'utmsource campaignsource utmcampaignsource utmsourcename',
  utmMedium: 'utmmedium campaignmedium utmcampaignmedium utmmediumname',
  utmCampaign: 'utmcampaign utmcampaignname utmname',
  utmTerm: 'utmterm campaignterm utmcampaignterm utmkeyword',
  utmContent: 'utmcontent campaigncontent utmcampaigncontent',
  utmId: 'utmid utmcampaignid',
  removedAt: 'removedat',
  removalReason: 'removalreason',
  history: 'history',
} as const;

export type Field = keyof typeof synonyms | ExportedAttributeName;
export const fields: readonly Field[] = [
  ...new Set([...(Object.keys(synonyms) as Field[]), ...exportedAttributeNames]),
];
const listed: Readonly<Partial<Record<Field, string>>> = synonyms;
/** An attribute without synonyms has its name as its heading. */
export const headingsOf = new Map(fields.map((field) => [field, (listed[field] ?? field.toLowerCase()).split(' ')]));
export const nameFields = ['code', 'shortUrl', 'customLink'] as const;

/** The parameter that a heading such as "Keyword (utm_term)" or "Name: utm_campaign" states. */
const statedParameter = /[([:/\n–-] ?[?&]?(utm[_ ]?(?:source|medium|campaign|term|content|id))=? ?(?:[)\]]|$)/;

/** Returns the heading of a field in a CSV export. */
export function snakeCase(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);
}

export function normalizeHeading(heading: string): string {
  // Bitly puts the date of the export in this heading.
  const name = heading
    .slice(0, 200)
    .normalize('NFKC')
    .toLowerCase()
    .replace(/^engagements\b.*/s, 'engagements');
  return (statedParameter.exec(name)?.[1] ?? name.replace(/\(.*/s, '')).replaceAll(/[^\p{L}\p{M}\p{N}]/gu, '');
}

export function isHeadingOf(field: Field, heading: string): boolean {
  return headingsOf.get(field)?.includes(normalizeHeading(heading)) === true;
}
