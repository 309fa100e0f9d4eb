import type { JSX } from 'preact';
import type { CallReport } from './report.js';
import type { LiveWords } from './words.en.js';

interface CostsProps {
  readonly calls: readonly CallReport[];
  readonly words: LiveWords;
}

/** Lists the commands and queries on which the serving node has spent the most time. */
export function Costs({ calls, words }: CostsProps): JSX.Element {
  return (
    <section class="costs">
      <h2>{words.costliest}</h2>
      <table aria-label={words.costliest}>
        <thead>
          <tr>
            {words.costColumns.map((column) => (
              <th scope="col">{column}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {calls.map(({ kind, name, runs, totalMs }) => (
            <tr key={`${kind} ${name}`}>
              <th scope="row">
                <bdi>{name}</bdi> <small>{words.callKinds[kind]}</small>
              </th>
              <td>{words.count(runs)}</td>
              <td>{words.cost(totalMs)}</td>
              <td>{words.cost(totalMs / runs)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="hint">
        {words.costScope} {calls.some(({ name }) => name === '$rows') && words.rowsCost}
      </p>
    </section>
  );
}
