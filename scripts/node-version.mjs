// Import this first. On older versions, the build fails with errors that do not name the cause. Keep the version the same
// as `engines` in package.json.
const version = process.versions.node;

if (Number.parseInt(version) < 26) {
  console.error(
    `Node.js ${version} is not supported: use 26 or newer. ` +
      'After you switch, delete node_modules so that the build tools are installed again.',
  );
  process.exit(1);
}
