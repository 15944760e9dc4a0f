// Runs the file that is its first argument. That process and its children keep compiled code in node_modules. The npm scripts
// cannot set the variable themselves, because cmd.exe has another syntax for that.
import { enableCompileCache } from 'node:module';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';

const cache = join(import.meta.dirname, '..', 'node_modules', '.cache', 'compile');
process.env['NODE_COMPILE_CACHE'] = cache;
enableCompileCache(cache);

const file = resolve(process.argv[2] ?? '');
process.argv.splice(1, 2, file);
await import(pathToFileURL(file).href);
