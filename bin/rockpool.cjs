#!/usr/bin/env node
// The `rockpool` command. Runs main.ts, or in the installed package the bundle made from it: in this process if its Node is
// new enough, otherwise with the Node 24 that node-24.cjs finds. Old versions of Node must be able to parse this file.
const fs = require('node:fs');
const path = require('node:path');
const url = require('node:url');

const NODE_MAJOR_MIN = 24;
const SOURCE = path.join(__dirname, 'main.ts');
const MAIN = fs.existsSync(SOURCE)
  ? testBundle() || SOURCE
  : path.join(__dirname, '..', 'dist', 'main.js');

// Cache the compiled code, which halves the start time of the next command.
const CACHE = cacheDirectory();
if (CACHE !== undefined && process.env.NODE_COMPILE_CACHE === undefined) {
  process.env.NODE_COMPILE_CACHE = CACHE;
}

if (Number(process.versions.node.split('.')[0]) >= NODE_MAJOR_MIN) {
  const nodeModule = require('node:module');
  if (CACHE !== undefined) nodeModule.enableCompileCache(CACHE);
  void import(url.pathToFileURL(MAIN).href);
} else {
  let node;
  try {
    const { findNode24 } = require('./node-24.cjs');
    node = findNode24(CACHE);
  } catch (error) {
    console.error(error.message);
    process.exit(1);
  }
  runWith(node);
}

/** What tools/test-bundle.ts has made of this clone. Tests also start other clones, which must run their own code. */
function testBundle() {
  const bundle = process.env.TEST_BUNDLE || '';
  return bundle.startsWith(path.join(__dirname, '..', 'node_modules', '.cache')) && bundle;
}

/** A directory of this user only: in a shared one, other users could replace the code that this user runs. */
function cacheDirectory() {
  // On Windows, `rockpool` in that directory has the data of `rockpool up`.
  const ofWindows = !process.env.XDG_CACHE_HOME && process.env.LOCALAPPDATA;
  if (ofWindows && path.isAbsolute(ofWindows)) return path.join(ofWindows, 'rockpool-cache');
  const home = process.env.XDG_CACHE_HOME || (process.env.HOME && `${process.env.HOME}/.cache`);
  return home && path.isAbsolute(home) ? path.join(home, 'rockpool') : undefined;
}

/** The standard streams, and the open files that arguments name, as the shell's `<(…)` does. */
function inheritedFiles() {
  const stdio = ['inherit', 'inherit', 'inherit'];
  process.argv.forEach((argument) => {
    const match = /^\/(?:dev|proc\/self)\/fd\/(\d{1,3})$/.exec(argument);
    if (match === null || !fs.existsSync(argument)) return;
    while (stdio.length < Number(match[1])) stdio.push('ignore');
    stdio[Number(match[1])] = Number(match[1]);
  });
  return stdio;
}

function runWith(node) {
  const child = require('node:child_process').spawn(node, [MAIN].concat(process.argv.slice(2)), {
    // The command ends when this channel closes, so it does not survive this process.
    stdio: inheritedFiles().concat('ipc'),
  });
  // After SIGHUP a node reads its settings again, and an agent stops in order.
  const takesHangUp = process.argv[2] === 'node' || process.argv[2] === 'agent';
  ['SIGINT', 'SIGTERM'].concat(takesHangUp ? ['SIGHUP'] : []).forEach((signal) => {
    process.on(signal, () => child.kill(signal));
  });
  child.on('error', (error) => {
    console.error(`Rockpool could not be started: ${error.message}`);
    process.exit(1);
  });
  // After a signal, exit with the code that shells use: 130 for Ctrl-C. This also applies before main.ts handles signals.
  child.on('exit', (code, signal) => {
    process.exit(signal === null ? code : 128 + require('node:os').constants.signals[signal]);
  });
}
