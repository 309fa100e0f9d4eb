import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runScenario, ScenarioPlayer } from '../../src/index.js';
import { scenarioPurpose } from '../../src/internal.js';

const folder = fileURLToPath(new URL('../../scenarios/', import.meta.url));
const scenarios = readdirSync(folder)
  .filter((name) => name.endsWith('.txt'))
  .map((name) => [name, readFileSync(folder + name, 'utf8')] as const);

describe('scenarios', () => {
  it.each(scenarios)('%s', (_, script) => runScenario(script));

  it('include at least 30 scripts, each with a comment that explains its purpose', () => {
    expect(scenarios.length).toBeGreaterThanOrEqual(30);
    expect(scenarios.filter(([, script]) => scenarioPurpose(script).length < 60).map(([name]) => name)).toEqual([]);
  });

  it('each contain at least one expectation', () => {
    expect(scenarios.filter(([, script]) => !/^expect /m.test(script)).map(([name]) => name)).toEqual([]);
  });
});

describe('a scenario', () => {
  const start = 'voters 1 2 3\nelect 1\n';

  it('fails at the first line whose expectation does not hold', () => {
    expect(() => runScenario(`${start}expect 1 is leader\nexpect 2 is leader`)).toThrow(
      'line 4, "expect 2 is leader": expect 2 is leader: found follower',
    );
  });

  it.each([
    ['dance 1', 'unknown command dance'],
    ['voters 4', 'voters must come before the first action'],
    ['expect 1 hungry', 'unknown expectation hungry'],
    ['timeout 9', 'unknown node 9; known nodes: 1, 2, 3'],
    ['crash 2\ntimeout 2', 'node 2 is not running'],
    ['deliver 1->2 vote', 'no matching message is in flight'],
    ['deliver 2', 'expected a link such as 1->2'],
    ['pass soon', 'expected a number, got soon'],
    ['sync 1', 'node 1 has no pending writes to sync'],
    ['cut 2\nelect 2', 'node 2 was not elected; its role is'],
    // Typos must be errors. If they were ignored, the expectations after them might still pass.
    ['elect 1 now please', 'unexpected argument now'],
    ['elect', 'missing argument: node'],
    ['cut 1=>3', 'unknown node 1=>3'],
    ['cut 33', 'unknown node 33'],
    ['cut 1->*', 'unknown node *'],
    ['heal 1->33', 'unknown node 33'],
    ['mend 1->33', 'unknown node 33'],
    ['propose 1 x\ndrop 1->2 apend', 'append, appended, snapshot,'],
    ['drop 1->2 append', 'no matching message is in flight'],
    ['copy 1->2 append', 'no matching message is in flight'],
    ['change 1 ad 3', 'expected add, remove or learners, got ad'],
    ['change 1 add 4', 'unknown node 4'],
    ['change 1 remove', 'missing argument: nodes'],
    ['transfer 1 4', 'unknown node 4'],
    ['read 1 a leese', 'expected linearizable or lease, got leese'],
    ['read 1 a\nread 1 a', 'duplicate read name a'],
    ['expect read b waiting', 'unknown read b'],
    ['expect way 1=>2 nothing', 'expected a link such as 1->2, got 1=>2'],
    ['expect way 1->22 nothing', 'unknown node 22'],
    ['expect leader 1 2', 'found 1'],
    ['crash 1 2', 'expected keeps, got 2'],
  ])('rejects the invalid line %s', (line, why) => {
    expect(() => runScenario(start + line)).toThrow(why);
  });

  it.each([
    ['option preVoot 5', 'unknown option preVoot; valid options: heartbeatIntervalMs, preVote,'],
    ['option electionTimeout 5', 'unknown option electionTimeout'],
    ['option preVote 5', 'expected on or off, got 5'],
    ['option priority off', 'expected a number, got off'],
    ['log 4: 2 2', 'unknown node 4; known nodes: 1, 2, 3'],
    ['log 1: 2 two', 'expected a number, got two'],
    ['learners 3', 'duplicate node 3'],
    ['spares 4,5', 'expected a node name such as 1, got 4,5'],
    ['identities on', 'unexpected argument on'],
  ])('rejects the invalid setup line %s', (line, why) => {
    expect(() => runScenario(`voters 1 2 3\n${line}\nelect 1`)).toThrow(`line 2, "${line}": ${why}`);
  });

  it('selects the Nth message of a kind', () => {
    const two = `${start}propose 1 x\npropose 1 y\n`;
    runScenario(`${two}drop 1->2 append 2\nexpect way 1->2 append`);
    expect(() => runScenario(`${two}drop 1->2 append 3`)).toThrow('no matching message is in flight');
  });

  it('draws election timeouts from its seed', () => {
    const first = 'voters 1 2 3\nrun 100\nexpect leader ';
    runScenario(`${first}1`);
    runScenario(`seed 4\n${first}3`);
  });

  it('restores the unsynced writes that survive a crash', () => {
    const script = `${start}freeze 3\npropose 1 x y\nsettle\ncrash 3`;
    runScenario(`${script}\nrestart 3\nexpect 3 last 2`);
    runScenario(`${script} keeps 1\nrestart 3\nexpect 3 last 3`);
  });

  it('fails if two nodes lead in the same term, regardless of its expectations', () => {
    // Break Raft's assumptions on purpose. Without storage ids, wiping node 3 lets it vote twice in the same term.
    const script = `voters 1 2 3\ncut 1\ntimeout 2\ndeliver 2->3 preVote\ndeliver 3->2 preVoted\ndeliver 2->3 vote\ndeliver 3->2 voted
expect 2 is leader\ncrash 3\nwipe 3\ncut 2\nmend 1->3 3->1\nrestart 3\ntimeout 1\ndeliver 1->3 preVote\ndeliver 3->1 preVoted\ndeliver 1->3 vote\ndeliver 3->1 voted`;
    expect(() => runScenario(script)).toThrow('2 and 1 are both leaders in term 2');
  });
});

describe('a player', () => {
  const script = 'voters 1 2 3\nelect 1\npropose 1 x\nrun 20\nexpect 3 applied x';

  function play(player: ScenarioPlayer, steps: number): string[] {
    return Array.from({ length: steps }, () => player.next()?.text ?? 'nothing');
  }

  it('keeps running the cluster after the script ends', () => {
    const player = new ScenarioPlayer(script);
    while (!player.isFree) player.next();
    play(player, 100);
    const view = player.next()?.view;
    expect(view?.now).toBeGreaterThan(1100);
    expect(view?.nodes.map(({ role }) => role)).toEqual(['leader', 'follower', 'follower']);
  });

  it('allows an intervention at any event, and replays it deterministically', () => {
    const runs = [1, 2].map(() => {
      const player = new ScenarioPlayer(script);
      const start = play(player, 12);
      player.intervene('crash 1');
      return [...start, ...play(player, 60), JSON.stringify(player.next())];
    });
    expect(runs[0]).toEqual(runs[1]);
    expect(runs[0]?.join('\n')).toMatch(/2: leader, log 1 2 2? ?3/);
  });

  it('shows log entries, cut links and the disk contents of a crashed node', () => {
    const player = new ScenarioPlayer('voters 1 2\nelect 1\nfreeze 2\npropose 1 x\nsettle\ncrash 2\ncut 1->2\nrun 10');
    let view = player.next()?.view;
    while (!player.isFree) view = player.next()?.view;
    const [one, two] = view?.nodes ?? [];
    expect(one?.log.map(({ term, type, text }) => [term, type, text])).toEqual([
      [1, 'configuration', ''],
      [2, 'empty', ''],
      [2, 'command', 'x'],
    ]);
    expect(two).toMatchObject({ state: 'down', term: 2, votedFor: '1' });
    expect(two?.log).toHaveLength(2);
    expect(view?.cuts).toEqual(['1->2']);
  });
});
