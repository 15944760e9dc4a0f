// Implements `rockpool import-chat`, which previews a WhatsApp export and imports the chat into a pool.

import { type FileHandle, open } from 'node:fs/promises';
import { basename } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { type CommandInput, command, UsageError } from '@rockpool/cli';
import { bytesInWords } from '@rockpool/client-core/for-commands';
import {
  type ChatExport,
  checkPool,
  type DateOrder,
  IMPORTED_NAME_CHARACTERS_MAX,
  ImportRefused,
  importChat,
  type PreparedImport,
  prepareImport,
  previewOf,
  titleOf,
} from '@rockpool/client-core/moving-in';
import { askPerson } from '../../cli/ask-person.ts';
import { LiveLine } from '../../cli/live-line.ts';
import { progressLine } from '../../cli/progress-line.ts';
import type { AgentTask } from '../../cli/with-agent.ts';
import { AGENT_OPTIONS, EXIT_CODES, poolOf, withAgent } from '../../cli/with-agent.ts';
import { AgentError } from '../../platform/agent-errors.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';
import { releaseMemory } from '../../platform/release-memory.ts';
import { reasonOf } from '../../platform/sending/named-files.ts';
import { FILES } from '../files/requests.ts';
import { openExport } from './open-export.ts';
import { MOVING_IN } from './requests.ts';

const OPTIONS = {
  to: { value: 'POOL', help: 'the pool, of which you must be an owner' },
  rename: { value: 'OLD=NEW', multiple: true, help: 'replace a name or number everywhere' },
  title: { value: 'TEXT', help: 'show the chat under another title' },
  dates: { value: 'ORDER', help: 'day-first, month-first or year-first, if the dates do not tell' },
  preview: { help: 'only show what the export has' },
  yes: { help: 'import without asking' },
  ...AGENT_OPTIONS,
} as const;

type Context = CommandInput<typeof OPTIONS>;

const ORDERS = { DMY: 'day-first', MDY: 'month-first', YMD: 'year-first' } as const;
const REFUSALS = {
  foreign: 'IMPORT_NO_CHAT',
  encoding: 'TEXT_ENCODING',
  damaged: 'IMPORT_DAMAGED',
  tooLarge: 'IMPORT_TOO_LARGE',
  timeLimit: 'IMPORT_TIME_LIMIT',
  notOwner: 'IMPORT_NOT_OWNER',
} as const;

export const importChatCommand = command({
  name: 'import-chat',
  summary: 'imports a WhatsApp chat into a pool',
  forms: ['FILE --to [--rename] [--title] [--dates] [--preview] [--yes]'],
  about: [
    'FILE is the ZIP or text file that "Export chat" in WhatsApp has made. All members can then read the chat,',
    'with the names and telephone numbers that the preview shows. Replace those with --rename, once for each.',
  ].join('\n'),
  options: OPTIONS,
  notes: EXIT_CODES,
  run(context) {
    const { options, positionals } = context;
    const [path] = positionals;
    const { to } = options;
    if (path === undefined || positionals.length > 1 || to === undefined)
      throw new UsageError('rockpool import-chat takes FILE and --to POOL');
    const run = async (task: AgentTask) => {
      const file = await open(path).catch((cause: unknown) => {
        throw new AgentError('SEND_UNREADABLE', `${path} ${reasonOf(cause)}.`, { cause });
      });
      const line = new LiveLine(context.terminal);
      try {
        await importFile(context, task, { to, name: basename(path), file, line });
      } catch (cause) {
        if (cause instanceof ImportRefused)
          throw new AgentError(REFUSALS[cause.reason], '', { cause });
        throw cause;
      } finally {
        line.hide();
        await file.close();
      }
    };
    return withAgent(context, options, run, () => 'Run the command again to finish the import.');
  },
});

interface Chosen {
  readonly to: string;
  readonly name: string;
  readonly file: FileHandle;
  readonly line: LiveLine;
}

async function importFile(
  { options, terminal }: Context,
  { agent, signal }: AgentTask,
  { to, name, file, line }: Chosen,
): Promise<void> {
  const { id: pool, name: poolName } = await poolOf(agent, to);
  const rules = await agent.request(MOVING_IN.importRules, { pool });
  checkPool(rules);
  const onProgress = (bytes: number, size: number) => {
    signal.throwIfAborted();
    line.show(progressLine({ name, size, bytes, bytesPerSecond: 0 }, line.columns, 'reading'));
  };
  // All parsed messages survive garbage collection. Without this flag, V8 would respond by growing its young generation
  // to 128 MiB and never shrinking it.
  setFlagsFromString('--semi-space-growth-factor=1');
  // Unzipping leaves several bytes of garbage buffers for each byte read. Without these flags, V8 would let 80 MiB of
  // such buffers accumulate.
  setFlagsFromString('--external-memory-accounted-in-global-limit --heap-growing-percent=40');
  const confirmed = async (): Promise<PreparedImport | undefined> => {
    const chat = await openExport(name, file, onProgress);
    const messages = chat.messages(orderOf(chat, options.dates));
    const facts = previewOf(chat, messages);
    const names = new Map((options.rename ?? []).map((it) => renaming(it, facts.people)));
    const title = options.title?.trim() || titleOf(chat, facts.people, names);
    const preview = { title, ...facts, isHidden: rules.history === 'sinceJoining' };
    line.hide();
    if (options.json) line.printResult(jsonLine({ event: 'chatPreview', ...preview }));
    else for (const it of previewInWords(preview, names)) line.printResult(plainLine(it));
    if (options.preview) return undefined;
    const question = `Import it into ${poolName}, where all members can read it?`;
    if (!(await askPerson(terminal, question, { yes: options.yes, signal }))) return undefined;
    return prepareImport(chat, { messages, names, title: options.title });
  };
  const prepared = await confirmed();
  if (prepared === undefined) return;
  // The chat's text and messages are garbage at this point, and the agent is about to need memory.
  await releaseMemory();
  const { entryId, isEarlier = false } = await importChat(prepared, {
    onProgress,
    offer: ({ name, mediaType, size, read }) =>
      agent.request(
        MOVING_IN.offerImported,
        { pool, name, mediaType, size },
        // The error is dropped here, because `importChat` has recorded why the read failed and rejects with that
        // reason.
        { read: (offset, length) => read(offset, length).catch(() => undefined) },
      ),
    retract: (entry) => agent.request(FILES.changeFile, { pool, entry, action: 'retract' }),
  });
  line.hide();
  if (options.json) line.printResult(jsonLine({ event: 'chatImported', pool, entryId, isEarlier }));
  else line.printMessage(isEarlier ? 'This chat was imported before.' : 'The chat is imported.');
}

function orderOf(chat: ChatExport, typed: string | undefined): DateOrder {
  if (typed === undefined && !chat.mustAsk) return chat.orders[0];
  const chosen = chat.orders.find((order) => ORDERS[order] === typed);
  if (chosen !== undefined) return chosen;
  const choices = chat.orders.map((order) => {
    const { first, last } = previewOf(chat, chat.messages(order));
    return `--dates ${ORDERS[order]} (${first.slice(0, 10)} to ${last.slice(0, 10)})`;
  });
  throw new UsageError(`say how the dates of this chat are written: ${choices.join(' or ')}`);
}

type Preview = ReturnType<typeof previewOf> & {
  readonly title: string;
  readonly isHidden: boolean;
};

/** A mistyped name is refused, because the number that it should replace would reach all members. */
function renaming(typed: string, people: Preview['people']): [string, string] {
  const name = people.find((it) => typed.startsWith(`${it.name}=`))?.name;
  const to = typed.slice((name?.length ?? 0) + 1).trim();
  if (name !== undefined && to !== '' && to.length <= IMPORTED_NAME_CHARACTERS_MAX)
    return [name, to];
  throw new UsageError(`--rename takes OLD=NEW with a name that --preview shows, not "${typed}"`);
}

function previewInWords(preview: Preview, names: ReadonlyMap<string, string>): string[] {
  const { messages, first, last, files, bytes, missingFiles, people, isHidden } = preview;
  return [
    `Title: ${preview.title}`,
    `Messages: ${messages}, from ${first.slice(0, 10)} to ${last.slice(0, 10)}`,
    `Files: ${files} (${bytesInWords(bytes)}), and ${missingFiles} that the export lacks`,
    ...people.map(({ name, messages: count }) => {
      const shown = names.has(name) ? `${name}, shown as ${names.get(name)}` : name;
      return `${String(count).padStart(7)}  ${shown}`;
    }),
    ...(isHidden
      ? ['This pool hides earlier messages, so whoever joins later will not see it.']
      : []),
  ];
}
