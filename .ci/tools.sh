# Sourced by `run`: the tools that tests need, and their installation. `job` is empty for the gate.

# Each tool is a command or a path that shows that it is installed, and its Debian package. In the gate, a missing tool
# skips its tests. In a job of the long tier, such a skip fails.
tools=(flock:util-linux jq:jq openssl:openssl prlimit:util-linux promtool:prometheus rsync:rsync strace:strace zsh:zsh)
case $job in
  deterministic) tools+=(cc:gcc xfs_io:xfsprogs) ;;
  process) tools+=(cc:gcc ps:procps script:bsdutils etcdctl:etcd-client ip:iproute2 xfs_io:xfsprogs) ;;
  packaging)
    go=/usr/share/gocode/src
    tools+=(buildah:buildah chromium:chromium etcd:etcd-server go:golang-go ip:iproute2 mmdebstrap:mmdebstrap)
    tools+=($go/go.etcd.io/etcd:golang-etcd-server-dev $go/github.com/hashicorp/raft:golang-github-hashicorp-raft-dev)
    tools+=($go/github.com/hashicorp/raft-boltdb:golang-github-hashicorp-raft-boltdb-dev)
    tools+=(/usr/lib/postgresql:postgresql /usr/lib/python3/dist-packages/etcd3:python3-etcd3)
    ;;
esac

# Installing etcd-server would enable and start a system service, so take only the binary from that package.
install_packages() {
  local package
  local -a plain=()
  for package in "$@"; do [ "$package" = etcd-server ] || plain+=("$package"); done
  apt-get update && apt-get install -y --no-install-recommends ${plain[@]+"${plain[@]}"} || return
  [ ${#plain[@]} != $# ] || return 0
  (
    download=$(mktemp -d) && trap 'rm -rf "$download"' EXIT && cd "$download" &&
      apt-get download etcd-server && dpkg-deb -x ./*.deb . && install usr/bin/etcd /usr/local/bin/
  )
}

install_tools() {
  local tool missing=()
  for tool in ${tools[@]+"${tools[@]}"}; do
    command -v "${tool%%:*}" >/dev/null || [ -e "${tool%%:*}" ] || missing+=("${tool##*:}")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "not installing (requires root and apt-get): ${missing[*]}"
  elif ! install_packages "${missing[@]}" >/dev/null 2>&1; then
    echo "failed to install: ${missing[*]}"
  fi
}

# Puts Bun and Deno in the PATH.
install_runtimes() {
  local folder=$scratch/runtimes
  mkdir "$folder"
  node -p 'JSON.stringify({ dependencies: require("./scripts/platforms/runtimes.json"), allowScripts: { bun: true, deno: true } })' >"$folder/package.json"
  npm install --prefix "$folder" --no-audit --no-fund --loglevel=error || return
  # Deno's entry in .bin is a Node.js wrapper, which cannot pass on SIGKILL.
  PATH="$folder/node_modules/deno:$folder/node_modules/.bin:$PATH"
}

# The test of the container image does not pull its base image. If that is missing, this builds a similar one from Debian
# and the local Node.js.
provide_base_image() {
  local base container files
  base=${RAFT_BASE_IMAGE:-$(sed -n 's/^ARG BASE=//p' apps/server/deploy/Dockerfile)}
  export RAFT_BASE_IMAGE=$base
  ! buildah inspect --type=image "$base" >/dev/null 2>&1 || return 0
  RAFT_BASE_IMAGE=localhost/raft-test-base:$(node --version)
  ! buildah inspect --type=image "$RAFT_BASE_IMAGE" >/dev/null 2>&1 || return 0
  echo "$base is not available, so building $RAFT_BASE_IMAGE"
  container=$(buildah from scratch) && files=$(buildah mount "$container") &&
    mmdebstrap --quiet --variant=essential --include=libatomic1,libstdc++6,passwd stable "$files" &&
    chroot "$files" useradd --create-home node &&
    install "$(command -v node)" "$files/usr/local/bin/" &&
    cp -r "$(dirname "$(realpath "$(command -v npm)")")/.." "$files/usr/local/lib/npm" &&
    ln -s ../lib/npm/bin/npm-cli.js "$files/usr/local/bin/npm" && ln -s ../lib/npm/bin/npx-cli.js "$files/usr/local/bin/npx" &&
    install -D -m 644 "${NODE_EXTRA_CA_CERTS:-/etc/ssl/certs/ca-certificates.crt}" "$files/etc/ssl/certs/ca-certificates.crt" &&
    buildah config --env PATH=/usr/local/bin:/usr/bin:/bin --env NODE_EXTRA_CA_CERTS=/etc/ssl/certs/ca-certificates.crt "$container" &&
    buildah commit --quiet --rm "$container" "$RAFT_BASE_IMAGE"
}
