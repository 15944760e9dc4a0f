// What the files of each folder may import. The rule with the longest matching path applies to a file.
import { type ImportLine, importsOf, packageOf, resolveRelative } from './imports.ts';
import {
  type Finding,
  isTestCode,
  isTypeScript,
  type RepositoryFile,
  type Rule,
} from './repository.ts';

interface FolderRule {
  /** The folder or file to which the rule applies. */
  readonly path: string;
  /** Folders or files that it may import by a relative path. */
  readonly files: readonly string[];
  /** Packages that it may import, from this repository or from npm. 'any': all in its package.json. */
  readonly packages: readonly string[] | 'any';
  /** Whether it may import Node's built-in modules. */
  readonly node: boolean;
}

const TEST_PACKAGES = ['tap', 'fast-check', '@rockpool/system'];
const ASYNC = '@rockpool/async';
const PROTOCOL = '@rockpool/protocol';
const CLI = '@rockpool/cli';
const STORAGE = '@rockpool/storage';
const SYSTEM = '@rockpool/system';
const PROTOCOL_NPM = ['cborg', '#encoding', '@noble/hashes'];

const WEB_PACKAGES = [
  ASYNC,
  PROTOCOL,
  '@rockpool/client-core',
  '@noble/ciphers',
  '@tanstack/react-virtual',
  '@zip.js/zip.js',
  'idb',
  'intl-messageformat',
  'libheif-js',
  'linkifyjs',
  'lucide-react',
  'mediabunny',
  'opus-decoder',
  'pdfjs-dist',
  'photoswipe',
  'photoswipe/style.css',
  'perfect-freehand',
  'react',
  'react-dom',
  'uqr',
  'virtual:translations',
  'yjs',
];

const FOLDER_RULES: readonly FolderRule[] = [
  { path: 'async/src', files: ['async/src'], packages: [], node: false },
  { path: 'async/test', files: ['async'], packages: TEST_PACKAGES, node: true },

  { path: 'protocol/src', files: ['protocol/src'], packages: PROTOCOL_NPM, node: false },
  {
    path: 'protocol/testing',
    files: ['protocol'],
    packages: [...PROTOCOL_NPM, ...TEST_PACKAGES],
    node: true,
  },
  { path: 'protocol/test', files: ['protocol'], packages: 'any', node: true },

  { path: 'system/src', files: ['system/src'], packages: [], node: true },
  { path: 'system/testing', files: ['system'], packages: [], node: true },
  { path: 'system/test', files: ['system'], packages: TEST_PACKAGES, node: true },

  { path: 'storage/src', files: ['storage/src'], packages: [SYSTEM, 'classic-level'], node: true },
  {
    path: 'storage/test',
    files: ['storage'],
    packages: ['classic-level', ...TEST_PACKAGES],
    node: true,
  },

  { path: 'cluster/src/core', files: ['cluster/src/core'], packages: [], node: false },
  {
    path: 'cluster/src',
    files: ['cluster/src'],
    packages: [ASYNC, STORAGE, SYSTEM, 'selfsigned'],
    node: true,
  },
  {
    path: 'cluster/testing',
    files: ['cluster'],
    packages: [STORAGE, ...TEST_PACKAGES],
    node: true,
  },
  { path: 'cluster/test', files: ['cluster'], packages: [STORAGE, ...TEST_PACKAGES], node: true },

  {
    path: 'auth/src',
    files: ['auth/src'],
    packages: [PROTOCOL, '@simplewebauthn/server'],
    node: true,
  },
  { path: 'auth/test', files: ['auth'], packages: 'any', node: true },

  { path: 'stun/src/codec', files: ['stun/src/codec'], packages: [], node: false },
  { path: 'stun/src', files: ['stun/src'], packages: [SYSTEM, 'koffi'], node: true },
  { path: 'stun/test', files: ['stun'], packages: [...TEST_PACKAGES, 'stun'], node: true },

  {
    path: 'server/src/directory',
    files: ['server/src/directory'],
    packages: [PROTOCOL],
    node: false,
  },
  {
    path: 'server/src/mailbox/catalog',
    files: ['server/src/mailbox/catalog'],
    packages: [PROTOCOL],
    node: false,
  },
  {
    path: 'server/src',
    files: ['server/src'],
    packages: [
      ASYNC,
      PROTOCOL,
      CLI,
      SYSTEM,
      '@rockpool/auth',
      '@rockpool/cluster',
      '@rockpool/storage',
      '@rockpool/stun',
      '@aws-sdk/client-s3',
      '@fastify/static',
      '@fastify/websocket',
      '@hpke/core',
      '@scure/base',
      'acme-client',
      'age-encryption',
      'fastify',
      'httpxy',
      'jsonc-parser',
      'prom-client',
      'rate-limiter-flexible',
      'selfsigned',
      'ws',
    ],
    node: true,
  },
  { path: 'server/test', files: ['server'], packages: 'any', node: true },
  {
    path: 'server/test/mailbox/contract.test.ts',
    files: ['server', 'clients/core/testing'],
    packages: 'any',
    node: true,
  },

  {
    path: 'clients/core/src',
    files: ['clients/core/src'],
    packages: [ASYNC, PROTOCOL, '@hpke/core', '@noble/curves', 'cborg', 'eventemitter3'],
    node: false,
  },
  { path: 'clients/core/testing', files: ['clients/core'], packages: 'any', node: true },
  // The fake mailbox keeps and refuses items by the server's own code.
  ...['clients/core/testing/fake-mailbox.ts', 'clients/core/testing/mailbox'].map((path) => ({
    path,
    files: ['clients/core', 'server/src/mailbox'],
    packages: [PROTOCOL],
    node: true,
  })),
  { path: 'clients/core/test', files: ['clients/core'], packages: 'any', node: true },
  {
    path: 'clients/web/src',
    files: ['clients/web/src', 'clients/web/messages'],
    packages: WEB_PACKAGES,
    node: false,
  },
  {
    // The web client's screens with example data, for design and tests.
    path: 'clients/web/gallery',
    files: ['clients/web/gallery', 'clients/web/src'],
    packages: WEB_PACKAGES,
    node: false,
  },
  { path: 'clients/web/plugins', files: ['clients/web'], packages: 'any', node: true },
  { path: 'clients/web/test', files: ['clients/web'], packages: 'any', node: true },
  {
    path: 'clients/web/vite.config.ts',
    files: ['clients/web'],
    packages: ['vite', '@vitejs/plugin-react'],
    node: true,
  },

  {
    path: 'clients/desktop/src',
    files: ['clients/desktop/src'],
    packages: [
      ASYNC,
      PROTOCOL,
      STORAGE,
      SYSTEM,
      CLI,
      '@rockpool/stun',
      '@rockpool/client-core',
      '@napi-rs/keyring',
      '@webviewjs/webview',
      '@zip.js/zip.js',
      'bonjour-service',
      'dbus-native',
      'koffi',
      'ignore',
      'mediabunny',
      'node-datachannel',
      'ws',
    ],
    node: true,
  },
  { path: 'clients/desktop/testing', files: ['clients/desktop'], packages: 'any', node: true },
  { path: 'clients/desktop/test', files: ['clients/desktop'], packages: 'any', node: true },

  {
    path: 'clients/room/src',
    // It shares the engine's verifier and negotiation, and the clients' adapters of WebRTC.
    files: [
      'clients/room/src',
      'clients/core/src/base',
      'clients/core/src/net/mesh/negotiation.ts',
      'clients/desktop/src/platform/adapters/peer-connections.ts',
      'clients/web/src/platform/adapters/peer-connections.ts',
    ],
    packages: [ASYNC, PROTOCOL, 'idb', 'ws'],
    node: false,
  },
  {
    path: 'clients/room/test',
    files: ['clients/room', 'server'],
    packages: 'any',
    node: true,
  },

  { path: 'cli/src', files: ['cli/src'], packages: [PROTOCOL, 'uqr'], node: true },
  { path: 'cli/test', files: ['cli'], packages: 'any', node: true },
  { path: 'bin/test', files: ['bin'], packages: TEST_PACKAGES, node: true },
  // The `rockpool` command combines the commands for servers and for devices.
  {
    path: 'bin',
    files: ['bin'],
    packages: [CLI, SYSTEM, '@rockpool/desktop', '@rockpool/server'],
    node: true,
  },

  { path: 'e2e', files: ['e2e', 'tools/longest.ts'], packages: 'any', node: true },
  // It asks nodes and signs tickets without any account.
  { path: 'e2e/kit/mailbox-chaos', files: ['e2e', 'server/src'], packages: 'any', node: true },
  // It signs in hundreds of times over the server tests' bare socket, and then runs the desktop's engine.
  {
    path: 'e2e/test/long-account.test.ts',
    files: ['e2e', 'clients/desktop', 'server/test/kit'],
    packages: 'any',
    node: true,
  },
  // These give each stored form to the module that reads or writes it. Most of those are not exported.
  ...[
    'e2e/kit/released',
    'e2e/test/machine-forms.test.ts',
    'e2e/test/rare-forms.test.ts',
    'e2e/test/released-data.test.ts',
    'e2e/test/sampled-forms.test.ts',
  ].map((path) => ({
    path,
    files: ['e2e', 'cli/src', 'clients', 'cluster/src', 'protocol/src', 'server'],
    packages: 'any' as const,
    node: true,
  })),
  { path: 'e2e/main.ts', files: ['e2e', 'tools/test-bundle.ts'], packages: 'any', node: true },
  { path: 'bench', files: ['bench', 'tools/test-bundle.ts'], packages: 'any', node: true },
  {
    path: 'bench/src/folder/edits-bench.ts',
    files: ['bench', 'clients/desktop/test/kit'],
    packages: [],
    node: true,
  },
  ...['bench/src/room', 'bench/test/room.test.ts'].map((path) => ({
    path,
    files: [
      'bench',
      'clients/room/src/api.ts',
      'clients/room/test/kit.ts',
      'clients/web/plugins/room-module.ts',
    ],
    packages: 'any' as const,
    node: true,
  })),
  {
    path: 'tools/release',
    files: [
      'tools/release',
      'clients/web/plugins/licenses.ts',
      'server/src/launcher/web-build.ts',
      'system/src/desktop',
    ],
    packages: ['rolldown', 'typescript'],
    node: true,
  },
  {
    path: 'tools/run-tests.ts',
    files: ['tools', 'server/src/launcher/web-build.ts'],
    packages: [],
    node: true,
  },
  { path: 'tools/test-bundle.ts', files: ['tools'], packages: ['rolldown'], node: true },
  {
    path: 'tools/mutants',
    files: ['tools/mutants', 'clients/core/testing/month/mutants', 'cluster/testing/mutants'],
    packages: [SYSTEM],
    node: true,
  },
  {
    path: 'tools/interface',
    files: ['tools/interface', 'bin/command-groups.ts'],
    packages: ['typescript'],
    node: true,
  },
  { path: 'tools/rules/jsx-text.ts', files: ['tools'], packages: ['rolldown'], node: false },
  // Generators import the tables that they document.
  {
    path: 'tools/reference',
    files: [
      'tools',
      'bin/command-groups.ts',
      'cli/src/command.ts',
      'cli/src/installation.ts',
      'cli/src/shell-word.ts',
      'protocol/src/limits.ts',
      'server/src/config-variables.ts',
      'server/src/launcher/machine/machine-settings.ts',
      'server/src/mailbox/settings.ts',
    ],
    packages: ['typescript'],
    node: true,
  },
  {
    path: 'tools',
    files: [
      'tools',
      'clients/core/src/rockpool.ts',
      'clients/desktop/src/platform/agent-errors.ts',
      'cluster/src/node-error.ts',
      'protocol/src/app/errors.ts',
      'protocol/src/errors.ts',
      'server/src/operator-errors.ts',
      'stun/src/stun-error.ts',
    ],
    packages: TEST_PACKAGES,
    node: true,
  },
];

const OUR_ENTRY =
  /^@rockpool\/[a-z0-9-]+(\/(testing|suites|fuzz|app|candidate|cli|transfer|load-command|whole-file|push|conversation|decode-text|extra|file-link|circuit|limits|remote|events|folders|folder-paths|moving-in|updates|ring-count|window|live|mailbox|free-buffer|for-commands|for-file-commands|emoji|app-origin|schema|installers))?$/;

export const importDirections: Rule = {
  name: 'imports follow the import rules',
  check: (files) => files.filter((file) => isTypeScript(file.path)).flatMap(checkFile),
};

function checkFile(file: RepositoryFile): Finding[] {
  const rule = ruleFor(file.path);
  if (!rule) {
    return [
      {
        path: file.path,
        line: 1,
        what: 'no import rule applies to this file',
        remedy: 'move it, or add its folder to FOLDER_RULES in tools/rules/import-directions.ts',
      },
    ];
  }
  return importsOf(file).flatMap((line) => {
    const what = violation(file.path, rule, line);
    if (what === undefined) return [];
    return [
      {
        path: file.path,
        line: line.line,
        what,
        remedy:
          'pass it in through an interface, or move the code to a folder that may import it (FOLDER_RULES in tools/rules/import-directions.ts)',
      },
    ];
  });
}

function ruleFor(path: string): FolderRule | undefined {
  return FOLDER_RULES.filter((rule) => isUnder(path, rule.path)).sort(
    (a, b) => b.path.length - a.path.length,
  )[0];
}

function violation(from: string, rule: FolderRule, { specifier }: ImportLine): string | undefined {
  const target = resolveRelative(from, specifier);
  if (target !== undefined) {
    if (rule.files.some((allowed) => isUnder(target, allowed))) return undefined;
    return `${rule.path} may not import ${target}`;
  }
  if (specifier.startsWith('node:')) {
    return rule.node ? undefined : `${rule.path} may not import ${specifier}`;
  }
  if (specifier.startsWith('@rockpool/')) {
    // Each file of `async` and `system` is an entry point, so that a command loads only what it uses.
    const isEntry = OUR_ENTRY.test(specifier) || [ASYNC, SYSTEM].includes(packageOf(specifier));
    if (!isEntry) return `${specifier} is not an entry point of the package`;
    if (/\/(testing|suites|fuzz)$/.test(specifier) && !isTestCode(from)) {
      return `${specifier} is for tests only`;
    }
  }
  const allowed = rule.packages === 'any' || rule.packages.includes(packageOf(specifier));
  return allowed ? undefined : `${rule.path} may not import ${specifier}`;
}

function isUnder(path: string, folder: string): boolean {
  return path === folder || path.startsWith(`${folder}/`);
}
