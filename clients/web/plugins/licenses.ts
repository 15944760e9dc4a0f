// The licences of the packages in a bundle. Most of them require that their text is passed on with the code. Vite's
// `build.license` is not used, because it knows only the modules of one build, and no fonts or other copied files.

import { readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Plugin } from 'vite';

const ROOT = join(import.meta.dirname, '..');
/** The directory of the innermost package in a path below node_modules. */
const PACKAGE_DIRECTORY = /^.*[\\/]node_modules[\\/](?:@[^\\/]+[\\/])?[^\\/]+/;
const SEPARATOR = '\n\n======== * ========\n\n';

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly license: string;
  readonly author?: string | { readonly name: string };
  readonly repository?: string | { readonly url: string };
}

/** Each worker is a build of its own, so each needs `collect`, as the page does. `emit` must follow them all. */
export function pageLicenses(): Record<'collect' | 'emit', Plugin> {
  const paths: string[] = [];
  return {
    collect: {
      name: 'rockpool-collect-licenses',
      generateBundle(_options, bundle) {
        for (const output of Object.values(bundle)) {
          if (output.type === 'chunk') paths.push(...output.moduleIds);
          else paths.push(...output.originalFileNames.map((name) => resolve(ROOT, name)));
        }
      },
    },
    emit: {
      name: 'rockpool-licenses',
      enforce: 'post',
      generateBundle() {
        this.emitFile({ type: 'asset', fileName: 'licenses.txt', source: licensesOf(paths) });
      },
    },
  };
}

/** `others` is an earlier result of this function, whose packages are listed too. */
export function licensesOf(paths: readonly string[], others?: string): string {
  const files = paths.filter((path) => !path.startsWith('\0')).map((path) => resolve(path));
  const packages = Map.groupBy(files, (path) => PACKAGE_DIRECTORY.exec(path)?.[0]);
  const licenses = [...packages].flatMap(([root, used]) => (root ? licenseOf(root, used) : []));
  return [...new Set([...licenses, ...(others?.split(SEPARATOR) ?? [])])].sort().join(SEPARATOR);
}

function licenseOf(root: string, used: readonly string[]): string {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { name, version, license, author, repository } = manifest as Manifest;
  // A library that was compiled to WebAssembly has its own licence beside it.
  const texts = [...new Set([root, ...used.map(dirname).sort()])].flatMap((directory) =>
    readdirSync(directory)
      .filter((file) => /^(licen[cs]e|notice|copying)/i.test(file))
      .map((file) => readFileSync(join(directory, file), 'utf8').trim()),
  );
  // Some packages have no text, and the LGPL and the MPL ask to say where the source is.
  const head = [
    `${name} ${version} (${license})`,
    author && `Author: ${typeof author === 'string' ? author : author.name}`,
    repository && `Source: ${typeof repository === 'string' ? repository : repository.url}`,
  ];
  return [head.filter(Boolean).join('\n'), ...new Set(texts)].join('\n\n');
}
