// npm runs this after `npm ci` in a clone, and before it packs the package, when it also sets npm_package_resolved. Old versions
// of Node must be able to parse this file.
const { execFileSync } = require('node:child_process');
const fs = require('node:fs');
const path = require('node:path');

const ROOT = path.join(__dirname, '..');

linkNode24();
if (isGlobal() && path.basename(ROOT).startsWith('git-clone')) {
  // The variable marks the inner installation, after which npm runs this file again to pack the clone.
  if (process.env._PACOTE_NO_PREPARE_ === undefined) prepareGlobalInstallation();
} else if (process.env.npm_package_resolved !== undefined) {
  require('./node-24.cjs');
  void import('./release/build-package.ts');
}

function isGlobal() {
  return process.env.npm_config_global === 'true' || process.env.npm_config_location === 'global';
}

/**
 * npm prepares its temporary clone of a git URL with an inner `npm install`, which inherits `--global`. So that installs no
 * dependencies, and instead puts a link to the clone where the package is about to be unpacked.
 */
function prepareGlobalInstallation() {
  const { npm_config_global, npm_config_location, ...env } = process.env;
  const npm = (...args) =>
    execFileSync(process.execPath, [env.npm_execpath, ...args], {
      cwd: ROOT,
      env,
      encoding: 'utf8',
    });
  try {
    const place = path.join(npm('root', '--global').trim(), env.npm_package_name);
    if (fs.existsSync(place) && fs.realpathSync(place) === ROOT) {
      fs.unlinkSync(place);
      fs.mkdirSync(place);
    }
    npm('ci', '--ignore-scripts', '--include=dev', '--include=optional');
    linkNode24();
    // The scripts of npm find the Node 24 of the clone.
    npm('exec', '--call', 'node tools/node-24.cjs && node tools/release/build-package.ts');
  } catch (error) {
    console.error(`${error.message}
Rockpool could not be installed from its git URL in one step. Run "npm pack URL", and then
"npm install --global FILE" with the file that it names.`);
    process.exit(1);
  }
}

/** npm 10 links the `node` of the lock file, and removes the link when it leaves out the one for another processor. */
function linkNode24() {
  const modules = path.join(ROOT, 'node_modules');
  const link = path.join(modules, '.bin', 'node');
  const node = path.join('..', `node-${process.platform}-${process.arch}`, 'bin', 'node');
  if (fs.existsSync(path.join(modules, '.bin', node)) && !fs.existsSync(link)) {
    fs.symlinkSync(node, link);
  }
}
