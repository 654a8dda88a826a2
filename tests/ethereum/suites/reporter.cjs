// A Mocha reporter that prints its progress, and writes the result of every test to the JSON file SUITE_RESULTS.

const { writeFileSync } = require("node:fs");

module.exports = function Reporter(runner) {
  const results = new Map();
  const record = (test, result) => results.set(test, { title: test.fullTitle(), ...result });
  const recordRemaining = (suite, result) => suite.eachTest((test) => results.has(test) || record(test, result));
  const save = (complete) =>
    writeFileSync(process.env.SUITE_RESULTS, JSON.stringify({ complete, tests: [...results.values()] }, null, 1));

  runner.on("pass", (test) => record(test, { passed: true }));
  runner.on("pending", (test) => record(test, { skipped: true }));
  runner.on("fail", (runnable, error) => {
    const result = { error: String(error.message).slice(0, 2000) };
    if (runnable.type !== "hook") return record(runnable, result);
    // A hook can check a test that has already passed. After a hook has failed, Mocha silently omits the rest of its suite.
    if (runnable.title.startsWith('"after each"')) record(runnable.ctx.currentTest, result);
    recordRemaining(runnable.parent, result);
  });
  runner.on("suite end", (suite) => {
    if (!suite.parent?.root) return;
    console.log(`${results.size}/${runner.total} ${suite.title}`);
    save(false);
  });
  runner.on("end", () => {
    recordRemaining(runner.suite, { error: "the test was not run" });
    save(true);
  });
};
