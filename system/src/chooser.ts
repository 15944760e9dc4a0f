// Shows the system's own dialog for choosing files or a directory.

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { PLATFORM } from './platform.ts';

export type ChoiceKind = 'files' | 'directory';

export interface Question {
  readonly kind: ChoiceKind;
  readonly title: string;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Command = readonly [program: string, ...args: string[]];

export class NoChooser extends Error {}

const ANSWER_BYTES_MAX = 4 * 1024 * 1024;
/** zenity, kdialog and osascript end with this code if the person cancels. */
const CANCELLED = 1;
/** The title travels in a variable, so that no script has to quote it. */
const TITLE = 'ROCKPOOL_CHOOSER_TITLE';

/** Resolves to absolute paths, or to none if the person cancels. Rejects with NoChooser if the system has no such dialog. */
export async function choosePaths(
  question: Question,
  { env, signal }: { readonly env: Environment; readonly signal: AbortSignal },
  platform = PLATFORM,
): Promise<readonly string[]> {
  const options = { signal, maxBuffer: ANSWER_BYTES_MAX, windowsHide: true };
  for (const [program, ...args] of chooserCommands(question, platform)) {
    try {
      const { stdout } = await promisify(execFile)(program, args, {
        ...options,
        env: { ...env, [TITLE]: question.title },
      });
      return pathsIn(stdout, platform);
    } catch (cause) {
      const { code } = cause as { readonly code?: string | number };
      if (code === CANCELLED && platform !== 'win32') return [];
      if (code !== 'ENOENT') throw cause;
    }
  }
  throw new NoChooser();
}

/** The first of these that is installed is used. */
function chooserCommands({ kind, title }: Question, platform: string): readonly Command[] {
  if (platform === 'win32')
    return [['powershell', '-NoProfile', '-NonInteractive', '-STA', '-Command', POWERSHELL[kind]]];
  if (platform === 'darwin')
    return [['osascript', '-l', 'JavaScript', '-e', OSASCRIPT[kind], title]];
  const isDirectory = kind === 'directory';
  const zenity = isDirectory ? ['--directory'] : ['--multiple', '--separator=\n'];
  const kdialog = isDirectory
    ? ['--getexistingdirectory']
    : ['--multiple', '--separate-output', '--getopenfilename'];
  return [
    ['zenity', '--file-selection', `--title=${title}`, ...zenity],
    ['kdialog', `--title=${title}`, ...kdialog],
  ];
}

/** A name on Linux and macOS may contain a line break, so only a line that begins with a slash begins a new path. */
function pathsIn(answer: string, platform: string): readonly string[] {
  const lines = answer.replace(/\r?\n$/, '');
  if (lines === '') return [];
  return lines.split(platform === 'win32' ? /\r?\n/ : /\n(?=\/)/);
}

/** Without an owner that stays on top, Windows opens the dialog of a background process behind the window. */
const powershell = (make: string, answer: string) =>
  [
    '[Console]::OutputEncoding = New-Object Text.UTF8Encoding $false',
    'Add-Type -AssemblyName System.Windows.Forms',
    `$dialog = New-Object Windows.Forms.${make}`,
    '$owner = New-Object Windows.Forms.Form -Property @{ TopMost = $true; ShowInTaskbar = $false; Opacity = 0 }',
    '$owner.Show()',
    '$owner.Activate()',
    `if ($dialog.ShowDialog($owner) -eq 'OK') { $dialog.${answer} | ForEach-Object { [Console]::WriteLine($_) } }`,
  ].join('; ');

const POWERSHELL: Readonly<Record<ChoiceKind, string>> = {
  files: powershell(
    `OpenFileDialog -Property @{ Multiselect = $true; Title = $env:${TITLE} }`,
    'FileNames',
  ),
  directory: powershell(
    `FolderBrowserDialog -Property @{ Description = $env:${TITLE} }`,
    'SelectedPath',
  ),
};

const osascript = (choose: string) => `function run([withPrompt]) {
  const app = Application.currentApplication();
  app.includeStandardAdditions = true;
  app.activate();
  return [].concat(app.${choose}).map(String).join('\\n');
}`;

const OSASCRIPT: Readonly<Record<ChoiceKind, string>> = {
  files: osascript('chooseFile({ withPrompt, multipleSelectionsAllowed: true })'),
  directory: osascript('chooseFolder({ withPrompt })'),
};
