/**
 * Debian packages that a running cluster and its tests need. One counts as installed if its `program` or one of its `paths` exists; with neither, dpkg is asked.
 * `service` is the system service that it brings and that set-up keeps off. Ubuntu has the same packages, apart from those with `only`.
 */
const debianPackages = [
  {
    name: 'nats-server',
    program: 'nats-server',
    service: 'nats-server',
    for: 'run',
    why: 'the message broker between the services',
  },
  { name: 'runc', program: 'runc', for: 'run', why: 'starts containers' },
  { name: 'iptables', program: 'iptables', for: 'run', why: 'service addresses' },
  { name: 'conntrack', program: 'conntrack', for: 'run', why: 'moves UDP clients away from endpoints that are gone' },
  { name: 'iproute2', program: 'ip', for: 'run', why: 'network namespaces and routes' },
  {
    name: 'containernetworking-plugins',
    paths: ['/usr/lib/cni/bridge', '/usr/libexec/cni/bridge', '/opt/cni/bin/bridge'],
    for: 'run',
    why: 'connects pods to the network',
  },
  { name: 'attr', program: 'setfattr', for: 'run', why: 'images whose programs have capabilities of their own' },
  { name: 'e2fsprogs', program: 'mkfs.ext4', for: 'run', why: 'volumes whose size is enforced, and local disks' },
  // Not any `busybox`: a dynamically linked one does not run in a pod's sandbox.
  { name: 'busybox-static', for: 'run', why: 'the first process of a pod, and the content of the example images' },
  {
    name: 'kubernetes-client',
    only: 'debian',
    program: 'kubectl',
    for: 'test',
    why: 'the end-to-end tests are run with real kubectl',
  },
  {
    name: 'etcd-server',
    program: 'etcd',
    service: 'etcd',
    for: 'test',
    why: 'the API tests run on a real etcd too, and storage is compared with it',
  },
  { name: 'etcd-client', program: 'etcdctl', for: 'test', why: "storage answers etcd's own command line" },
  {
    name: 'chromium-headless-shell',
    only: 'debian',
    program: 'chromium-headless-shell',
    for: 'test',
    why: 'the browser tests of the dashboard',
  },
  {
    name: 'chromium-browser',
    only: 'ubuntu',
    program: 'chromium',
    for: 'test',
    why: 'the browser tests of the dashboard',
  },
  {
    name: 'prometheus',
    program: 'promtool',
    service: 'prometheus',
    for: 'test',
    why: 'scrapes test clusters, and runs the unit tests of the alert rules',
  },
  { name: 'python3-venv', for: 'test', why: 'the test of Testcontainers for Python' },
  { name: 'git', program: 'git', for: 'test', why: 'the package is installed from a repository' },
  { name: 'procps', program: 'ps', for: 'test', why: 'lists processes, as on systems without /proc' },
  { name: 'nftables', program: 'nft', for: 'test', why: 'the proxy mode nftables' },
  { name: 'make', program: 'make', for: 'test', why: 'runs an envtest suite as Go projects do' },
  { name: 'curl', program: 'curl', for: 'run', why: 'a part of the example images' },
  {
    name: 'docker.io',
    program: 'dockerd',
    service: 'docker',
    for: 'test',
    why: 'the images of the services are tried on Docker',
  },
  { name: 'socat', program: 'socat', for: 'test', why: "a part of the Docker driver's image" },
  { name: 'tini', program: 'tini', for: 'test', why: "a part of the Docker driver's image" },
  {
    name: 'ipvsadm',
    program: 'ipvsadm',
    for: 'test',
    why: "the proxy mode ipvs, and a part of the Docker driver's image",
  },
  { name: 'containerd', program: 'containerd', service: 'containerd', for: 'test', why: 'an external CRI runtime' },
  { name: 'podman', program: 'podman', for: 'test', why: 'orrery image load takes images from it' },
  { name: 'rootlesskit', program: 'rootlesskit', for: 'test', why: 'rootless Docker' },
  { name: 'uidmap', program: 'newuidmap', for: 'test', why: 'the subordinate IDs of rootless clusters' },
  { name: 'slirp4netns', program: 'slirp4netns', for: 'test', why: 'the egress of rootless clusters' },
  {
    name: 'haproxy',
    program: 'haproxy',
    service: 'haproxy',
    for: 'test',
    why: 'the example of a load balancer for API servers',
  },
  {
    name: 'postgresql',
    program: 'pg_ctlcluster',
    service: 'postgresql',
    for: 'test',
    why: 'the image of the example with a seeded database',
  },
  { name: 'crun', program: 'crun', for: 'test', why: 'another OCI runtime' },
  {
    name: 'nfs-kernel-server',
    program: 'rpc.nfsd',
    service: 'nfs-server',
    for: 'long',
    why: 'NFS volumes of the guest in qemu',
  },
  {
    name: 'qemu-system-x86',
    program: 'qemu-system-x86_64',
    for: 'long',
    why: "boots the distribution's kernel, with cgroup v2",
  },
  { name: 'qemu-system-arm', program: 'qemu-system-aarch64', for: 'long', why: 'runs the package on arm64' },
  // Without systemd-sysv it does not become this machine's init.
  { name: 'systemd', paths: ['/lib/systemd/systemd'], for: 'long', why: 'the init of the guest in qemu' },
  { name: 'kmod', program: 'depmod', for: 'long', why: 'kernel modules of the guest in qemu' },
  { name: 'apparmor', program: 'apparmor_parser', for: 'long', why: "Docker's default profile in qemu" },
  { name: 'mmdebstrap', program: 'mmdebstrap', for: 'long', why: "base images for the Docker driver's Dockerfile" },
];

/** The entries for `debian` or `ubuntu`. */
export function packagesOf(distribution) {
  return debianPackages.filter(({ only = distribution }) => only === distribution);
}
