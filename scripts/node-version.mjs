// Import this first. On older versions, the build fails with errors that do not name the cause. Keep the version the same
// as `engines` in package.json.
const version = process.versions.node;
const [major = 0, minor = 0] = version.split('.').map(Number);

if (major < 26 || (major === 26 && minor < 6)) {
  console.error(
    `Node.js ${version} is not supported: use 26.6 or newer. ` +
      'After you switch, delete node_modules so that the build tools are installed again.',
  );
  process.exit(1);
}
