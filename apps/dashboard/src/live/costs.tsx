import type { JSX } from 'preact';
import { describeCostScope } from './cost-scope.js';
import type { LiveReport } from './report.js';
import type { LiveWords } from './words.en.js';

interface CostsProps {
  readonly report: LiveReport;
  readonly words: LiveWords;
}

/** Lists the commands and queries on which the serving node has spent the most time. */
export function Costs({ report, words }: CostsProps): JSX.Element {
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
          {report.costliest?.map(({ kind, name, runs, totalMs }) => (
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
      <p class="hint">{describeCostScope(report, words)}</p>
    </section>
  );
}
