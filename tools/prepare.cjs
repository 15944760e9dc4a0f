// npm runs this after `npm ci` in a clone, and before it packs the package, when it also sets npm_package_resolved. Old versions
// of Node must be able to parse this file.
const fs = require('node:fs');
const path = require('node:path');

const ROOT = path.join(__dirname, '..');

linkNode24();
if (isGlobal() && path.basename(ROOT).startsWith('git-clone')) {
  refuseGlobalInstallation();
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
function refuseGlobalInstallation() {
  console.error(`npm cannot install Rockpool globally from its git URL in one step. Run "npm pack URL", and then
"npm install --global FILE" with the file that it names.`);
  process.exit(1);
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
