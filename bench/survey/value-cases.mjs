// The cases for `defineStateMachine` and `defineObjects`. The baseline copies the same values through JSON.
import { jsonShapes, order, range } from './inputs.mjs';
import { localNode } from './interfaces.mjs';
import { callsFor, patient, together } from './measuring.mjs';

/** @typedef {{ items: ReturnType<typeof order>[] }} State */

const commands = {
  set: (/** @type {State} */ state, /** @type {State['items']} */ items) => void (state.items = items),
};
/** @type {Record<string, (state: State) => unknown>} */
const queries = { all: (state) => state.items, paid: (state) => state.items.filter((item) => item.isPaid) };

/** @param {unknown} value */
const copy = (value) => JSON.parse(JSON.stringify(value));

/** @type {(survey: import('./measuring.mjs').Survey, api: 'defineStateMachine' | 'defineObjects') => Promise<void>} */
export async function valueCases(survey, api) {
  const define = (await survey.load('core'))[api];
  const node = await localNode(survey, define({ initial: { n: 0, items: [] }, commands, queries }));
  const key = api === 'defineObjects' ? ['key'] : [];
  const { sizes } = jsonShapes.objects;
  await survey.measure('command with N objects', sizes, (size) => {
    const items = range(size, order);
    const set = () => node.propose(['set', ...key, items], patient);
    return { ...together(callsFor(items), set), baseline: () => copy(items) };
  });
  for (const [name, query] of Object.entries(queries))
    await survey.measure(`query ${name} of N objects`, sizes, async (size) => {
      const state = { items: range(size, order) };
      await node.propose(['set', ...key, state.items], patient);
      const read = () => node.read([name, ...key], patient);
      return { ...together(callsFor(state), read), baseline: () => copy(query(state)) };
    });
}
