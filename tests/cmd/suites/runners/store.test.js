// SPDX-License-Identifier: Apache-2.0
// A suite for runner_table.sh, which describes MODE.
const test = require('node:test'), assert = require('node:assert');
const mode = process.env.MODE, skip = mode === 'skipped';

test('issue101', { skip }, () => assert.equal(mode, 'sound'));
test('issue202', { skip }, () => {
  if (mode === 'crash') process.kill(process.pid, 'SIGKILL');
  if (mode === 'exit') process.exit(1);
  assert.notEqual(mode, 'new');
});
