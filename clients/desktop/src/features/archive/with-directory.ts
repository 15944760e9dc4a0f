// Runs `rockpool export` or `rockpool import`: both take one directory, show their progress, and tell a result.

import { type CommandInput, UsageError } from '@rockpool/cli';
import { LiveLine } from '../../cli/live-line.ts';
import { type AGENT_OPTIONS, type AgentTask, withAgent } from '../../cli/with-agent.ts';
import { jsonLine, plainLine } from '../../platform/plain-text.ts';

interface DirectoryTask<T extends object> {
  readonly command: string;
  /** The name of the result with --json. */
  readonly event: string;
  run(task: AgentTask, directory: string, line: LiveLine): Promise<T>;
  inWords(result: T): string;
  /** Printed if the command is interrupted. */
  unfinished(directory: string): string;
}

export function withDirectory<T extends object>(
  context: CommandInput<typeof AGENT_OPTIONS>,
  { command, event, run, inWords, unfinished }: DirectoryTask<T>,
): Promise<number> {
  const { options, positionals } = context;
  const [directory] = positionals;
  if (directory === undefined || positionals.length > 1) {
    throw new UsageError(`rockpool ${command} takes DIR`);
  }
  const line = new LiveLine(context.terminal);
  const runAndTell = async (task: AgentTask) => {
    const result = await run(task, directory, line).finally(() => line.hide());
    if (options.json === true) line.printResult(jsonLine({ event, ...result }));
    else line.printMessage(plainLine(inWords(result)));
  };
  return withAgent(context, options, runAndTell, () => unfinished(directory));
}
