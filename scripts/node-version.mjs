// Import this first. On other versions, package managers skip the native bindings of the build tools, which then fail
// with "Cannot find native binding". Keep the range the same as `engines` in package.json.
const version = process.versions.node;
const [major = 0, minor = 0] = version.split('.').map(Number);

if (!((major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major > 22)) {
  console.error(
    `Node.js ${version} is not supported: use 20.19 or a later 20.x, or 22.12 or newer. ` +
      'After you switch, delete node_modules so that the build tools are installed again.',
  );
  process.exit(1);
}
