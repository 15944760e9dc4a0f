// Runs commands one after another, and prints a summary at the end.
import { spawn } from 'node:child_process';

export type Command = readonly [program: string, ...args: string[]];

/** Runs all commands, even if one fails. Resolves to the number of failed commands. */
export async function runSerially(
  commands: readonly Command[],
  print: (line: string) => void,
): Promise<number> {
  const summary: string[] = [];
  let failed = 0;
  for (const command of commands) {
    const name = command.join(' ');
    print(`== ${name}`);
    const startedMs = performance.now();
    const problem = await run(command);
    const minutes = ((performance.now() - startedMs) / 60_000).toFixed(1).padStart(5);
    if (problem !== undefined) failed += 1;
    summary.push(
      problem === undefined
        ? `ok   ${minutes} min  ${name}`
        : `FAIL ${minutes} min  ${name}: ${problem}`,
    );
  }
  for (const line of summary) print(line);
  print(`${commands.length - failed} passed, ${failed} failed`);
  return failed;
}

/** Resolves to the reason of a failure, or undefined. */
function run([program, ...args]: Command): Promise<string | undefined> {
  return new Promise((resolve) => {
    const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit'] });
    child.on('error', (error) => resolve(error.message));
    child.on('close', (code, signal) =>
      resolve(
        code === 0 ? undefined : signal === null ? `exit code ${code}` : `ended by ${signal}`,
      ),
    );
  });
}
