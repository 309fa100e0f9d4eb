// Tries new seeds in every simulator and random test for a given time: pnpm test:search --help
import { matchesGlob } from 'node:path/posix';
import { repositoryFiles } from './files.mjs';
import { importSimulator } from './import-simulator.mjs';

/** The folders and names of the random tests, for the `tests` level. A file that ignores the seed only repeats its usual run. */
const searched = [
  '{packages/{archive,core,etcd,kv,net,service,storage-*,testkit,transport-*},proto}/test/**/*.test.ts',
  'tests/{cluster/backends,explore,fuzz,process/full-disk,simulate}/*.test.ts',
  'tests/cluster/**/{message-sizes,random-corruption,resets,values}.*',
  'tests/process/**/{deploys,exactly-once,faulty-migration,ordinary-values,repair,tables-previous-release}.*.test.ts',
  'apps/dashboard/test/committed-entries.*',
];
const testFiles = repositoryFiles().filter((path) => searched.some((glob) => matchesGlob(path, glob)));
const { main } = await importSimulator('search');
process.exitCode = await main(process.argv.slice(2), testFiles.toSorted());
