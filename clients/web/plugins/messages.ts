// Parses messages at build time, so that browsers need no parser, and makes one chunk of each translation.

import { IntlMessageFormat } from 'intl-messageformat';
import { normalizePath, type Plugin } from 'vite';
import { type Catalog, ENGLISH } from '../src/language/language.ts';
import { isPlain } from '../src/language/plain-message.ts';
import {
  catalogPaths,
  languageTags,
  MESSAGES,
  mapValues,
  readCatalogs,
  type WrittenCatalog,
} from './catalog-files.ts';

const TRANSLATIONS = 'virtual:translations';
const TRANSLATION = `${TRANSLATIONS}/language-`;
const PARSER = '@formatjs/icu-messageformat-parser';

export function messages(): Plugin {
  return {
    name: 'rockpool-messages',
    enforce: 'pre',
    resolveId(id, importer) {
      if (id === PARSER) return this.resolve(`${PARSER}/no-parser.js`, importer);
      return id.startsWith(TRANSLATIONS) ? `\0${id}` : undefined;
    },
    load(id) {
      if (id === `\0${TRANSLATIONS}`) return translationsModule();
      if (!id.startsWith(`\0${TRANSLATION}`)) return undefined;
      const tag = id.slice(TRANSLATION.length + 1);
      for (const path of catalogPaths(tag)) this.addWatchFile(path);
      return `export default ${JSON.stringify(mapValues(readCatalogs(tag), parsed))};`;
    },
    transform(json, id) {
      if (!id.startsWith(`${normalizePath(MESSAGES)}/`)) return undefined;
      return { code: JSON.stringify(parsed(JSON.parse(json))), map: null };
    },
  };
}

function translationsModule(): string {
  const loaders = languageTags()
    .filter((tag) => tag !== ENGLISH)
    .map((tag) => `'${tag}': () => import('${TRANSLATION}${tag}')`);
  return `export const translations = { ${loaders.join(', ')} };`;
}

function parsed(catalog: WrittenCatalog): Catalog {
  return mapValues(catalog, (message) =>
    isPlain(message) ? message : new IntlMessageFormat(message, ENGLISH).getAst(),
  );
}
