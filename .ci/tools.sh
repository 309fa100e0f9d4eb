# Sourced by `run`: the tools that tests need, and their installation. `job` is empty for the gate.

# Each tool is a command or a path that shows that it is installed, and its Debian package. In the gate, a missing tool
# skips its tests. In a job of the long tier, such a skip fails.
tools=(flock:util-linux jq:jq openssl:openssl prlimit:util-linux promtool:prometheus rsync:rsync strace:strace zsh:zsh)
case $job in
  deterministic) tools+=(cc:gcc xfs_io:xfsprogs) ;;
  process) tools+=(cc:gcc etcdctl:etcd-client ip:iproute2 xfs_io:xfsprogs) ;;
  packaging) tools+=(chromium:chromium etcd:etcd-server ip:iproute2) ;;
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
