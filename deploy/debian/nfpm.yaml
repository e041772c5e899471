# Read by deploy/debian/build, from the top of the repository.
name: erwik
arch: ${ARCH}
version: ${DEB_VERSION}
version_schema: none
section: web
maintainer: ${MAINTAINER}
license: Apache-2.0
description: |-
  wiki that runs as a mesh
  Every node serves and accepts every page, even while disconnected.
depends: [passwd]
recommends: [ca-certificates]
suggests: [git]
umask: 0o022
contents:
  - {src: "${BINARY}", dst: /usr/bin/erwik, expand: true, file_info: {mode: 0o755}}
  - {src: deploy/systemd/erwik.service, dst: /lib/systemd/system/erwik.service}
  - {src: deploy/debian/erwik.toml, dst: /etc/erwik/erwik.toml, type: config}
  - {src: deploy/debian/default, dst: /etc/default/erwik, type: config}
  - {src: bin/package/bash, dst: /usr/share/bash-completion/completions/erwik}
  - {src: bin/package/zsh, dst: /usr/share/zsh/vendor-completions/_erwik}
  - {src: bin/package/fish, dst: /usr/share/fish/vendor_completions.d/erwik.fish}
  - {src: bin/package/NOTICES, dst: /usr/share/doc/erwik/NOTICES}
  - {src: LICENSE, dst: /usr/share/doc/erwik/copyright}
  - {src: docs/*.md, dst: /usr/share/doc/erwik/}
  - {src: docs/use/*, dst: /usr/share/doc/erwik/use/}
  - {src: docs/operate/*, dst: /usr/share/doc/erwik/operate/}
  - {src: docs/services/*, dst: /usr/share/doc/erwik/services/}
  - {src: docs/reference/*, dst: /usr/share/doc/erwik/reference/}
  - {src: docs/internals/*, dst: /usr/share/doc/erwik/internals/}
  - {src: docs/images/*, dst: /usr/share/doc/erwik/images/}
scripts:
  postinstall: deploy/debian/postinst
  preremove: deploy/debian/prerm
  postremove: deploy/debian/postrm
