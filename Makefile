# erwik: `make` prints the targets.
SHELL := /bin/bash
GO ?= go
DOCKER ?= docker
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)
LDFLAGS := -s -w -X main.version=$(VERSION)
BUILDFLAGS ?= -trimpath
DATA ?= data
# The root certificates that go into the image.
CA_BUNDLE ?= $(firstword $(wildcard /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem))
# Only the race detector needs cgo; every other variant would compile all dependencies again.
export CGO_ENABLED := 0
# The seed of the property tests; 0 picks a random one.
export RAPID_SEED ?= 1
# What the tests run, and the Debian package that has it.
TOOLS := gcc:build-essential git:git ip:iproute2 tc:iproute2 nft:nftables pgrep:procps unshare:util-linux nsenter:util-linux setpriv:util-linux \
	chromium:chromium chromium-headless-shell:chromium-headless-shell firefox-esr:firefox-esr \
	dockerd:docker.io docker:docker.io iptables:iptables docker-compose:docker-compose syncthing:syncthing \
	curl:curl dig:dnsutils kdig:knot-dnsutils dnsperf:dnsperf wrk:wrk knotd:knot node:nodejs npm:npm \
	xz:xz-utils bzip2:bzip2 pandoc:pandoc clang:clang wasm-ld:lld jq:jq pebble:pebble update-ca-certificates:ca-certificates
# The same for the benchmarks, by path.
BENCH_TOOLS := /usr/bin/gunicorn:gunicorn /usr/sbin/nginx:nginx-light /usr/bin/sqlite3:sqlite3 /usr/sbin/php-fpm*:php-fpm /usr/share/dokuwiki:dokuwiki
# The commit that bench-quick compares the working tree with.
BASE ?= HEAD
# Where the tests find the npm package wiki, which is Federated Wiki.
PACKAGES := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/erwik-tests

# Each decoder of what comes from outside: event, entry of the map, frame, pull answer,
# commit, page name, bundle.
DECODERS := events:FuzzEvent events:FuzzRecord cluster/replicated:FuzzEntry cluster/mesh:FuzzFrame cluster:FuzzRecords \
	storage/format:FuzzParseEntry storage/format:FuzzEnvelope wiki/page:FuzzName wiki/gitsource:FuzzBundle wiki/githttp:FuzzRequest services:FuzzDNS

# The packages whose tests need neither root nor a network.
UNITS = $$($(GO) list ./... | grep -v /integration$$)
# The large suites of code without goroutines. They never wait for a clock, so they may get little of the processor.
PURE := ./cluster/mesh ./wiki/markdown ./wiki/merge ./wiki/internal/mergecheck ./wiki/fromhtml
# Those that `make race` runs: not these, nor the commands.
RACY ?= $$($(GO) list ./... | grep -vE '/(cmd/|integration)' | grep -vxF "$$($(GO) list $(PURE))")
# Those that run without the race detector: the rest, and those of which it builds other files.
PLAIN = $$(printf '%s\n' $(UNITS) | grep -vxF "$$(printf '%s\n' $(RACY); $(GO) list $(PURE))") \
	$(call having,^//go:build .*!race,*.go)
# $(call having,REGEXP,FILES) lists the packages of RACY that have a matching line in such files.
having = $$(for dir in $$($(GO) list -f '{{.Dir}}' $(RACY)); do grep -qsE '$(1)' $$dir/$(2) && echo $$dir; done)
# Tests that repeat something many times.
VOLUME := Test(CloneAfterAnImportIsWholeOrWarns|MergeInSteps|MirrorInSteps|Seeds|CostOfBlame|RecentImport|ManyLongVersions|InterruptedImport|Corruption|CrashSeeds|CrashInRepair|Partitions|RandomTexts|PlacementSeeds|StaleViews|HostileTexts|ManySavers)$$
# Tests that mostly compute. The race detector makes them ten times slower, so it gets them only in `make nightly`.
COMPUTING := Test(BansConverge|BranchesConverge|BulkCrashAtEveryFileOperation|BulkStopsBeforeAnIrregularCommit|CachedViewsAreCurrent|Canary|RandomOrders|CrashAtEveryFileOperation|DamagedBackup|GraphFollowsEdits|HistoriesAreGits|ManifestMustReplay|ManySmallEditsOfALargePageArrive|RangeGivesArrivals|RepairWithBans|SameStateInAnyOrder|SignedBy.*|TablesAreCached|ViewsDoNotGrow)$$
RACE_SKIP = $(VOLUME)|$(COMPUTING)
# $(call waiting,PREFIX) matches the integration tests that call t.Parallel, because they mostly wait.
waiting = ^($$(awk -F'[ (]' '/^func /{name=$$2} /^\tt.Parallel/{print name}' integration/*_test.go | grep ^$(1) | paste -sd'|'))\$$
# Tests that call timing.Target.
TIMED := ^Test(Ban|Fifty|FirstCopyShowsCurrentPages|FileOverSlowLink|FrozenProgram|Gossip|HardTexts|Hostile|Introduction|LargeBlockIsRefusedAtOnce|ManyServices|MessagesOnSlowLink|Services|SlowLink)$$
TAGS := nightly,compat,deploy

# $(call tool,NAME) runs a tool of go.mod directly, because `go tool` succeeds if a signal kills the tool.
tool = "$$($(GO) tool -n $(1))"

# STAGE is `go test` with one line per package, the output of failed tests and a count. All events go to bin/tests.
STAGE = @mkdir -p bin/tests && $(call tool,gotestsum) --format pkgname --format-icons text --format-hide-empty-pkg \
	--jsonfile bin/tests/$@.json --raw-command -- env $(STAGE_ENV) $(GO_TEST)
TEST_TIMEOUT := 30m
GO_TEST = $(GO) test -json -vet=off -timeout $(TEST_TIMEOUT)
# Unit tests may come from Go's result cache, which does not see the seed.
CACHING = $(if $(filter 1,$(RAPID_SEED)),,-count=1)
# All integration tests are built alike, so that they are compiled once.
INTEGRATION := ./integration -count=1 -tags compat
# $(call second-try,STAGES) gives the verdict on stages of integration tests; a failed test runs once more.
second-try = $(GO) run ./integration/internal/retry $(1:%=bin/tests/%.json) -- $(GO_TEST) $(INTEGRATION)

.PHONY: help build image release package-files deploy-tools test-deploy film run check test test-units test-integration test-most test-rest test-deps race compat \
	sim mutants scale bench bench-deps bench-quick bench-timing fuzz fuzz-decoders nightly lint cover clean

help: ## print the targets
	@awk -F':.*## ' '/^[a-z-]+:.*## /{printf "  make %-10s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

# The browser libraries that the binary embeds, below node_modules.
WEB_LIBS := mermaid/dist/mermaid.min.js temml/dist/temml.min.js temml/dist/Temml-Local.css temml/dist/Temml.woff2 \
  temml/contrib/mhchem/mhchem.min.js

node_modules/.package-lock.json: package-lock.json
	npm ci

wiki/web/libs/mhchem.min.js.gz: node_modules/.package-lock.json
	@for file in $(WEB_LIBS); do gzip -9n <node_modules/$$file >wiki/web/libs/$${file##*/}.gz || exit 1; done

wiki/web/libs/visual.js.gz: node_modules/.package-lock.json $(shell find wiki/web/visual -name '*.js' -o -name '*.css')
	@set -o pipefail; node_modules/.bin/esbuild wiki/web/visual/index.js --bundle --minify --format=esm --loader:.css=text \
	  --banner:js='/*! With CodeMirror and Lezer, (c) Marijn Haverbeke and others, MIT licence. See NOTICES of erwik. */' \
	  --log-level=warning | gzip -9n >$@.part && mv $@.part $@

.PHONY: web-libs lint-scripts test-scripts
web-libs: wiki/web/libs/mhchem.min.js.gz wiki/web/libs/visual.js.gz ## fetch the libraries for diagrams and formulas, and bundle the visual editor, with npm

lint-scripts: node_modules/.package-lock.json ## ESLint and tsc find nothing to change
	node_modules/.bin/eslint --max-warnings 0
	node_modules/.bin/tsc
	node_modules/.bin/tsc --project internal/compute/runtime/js

test-scripts: node_modules/.package-lock.json ## run the unit tests of the visual editor
	node --test $$(find wiki/web/visual -name '*.test.mjs')

build: ## build the static binary bin/erwik
	@{ command -v npm >/dev/null && $(MAKE) -s web-libs; } || echo "Without npm and its registry, there is no visual editor, and diagrams and formulas appear as source." >&2
	$(GO) build $(BUILDFLAGS) -ldflags '$(LDFLAGS)' -o bin/erwik ./cmd/erwik

image: web-libs build .env ## build the container image erwik (Docker); then: docker compose up
	@[ -s "$(CA_BUNDLE)" ] || { echo "No root certificates found: install ca-certificates, or set CA_BUNDLE to a PEM file" >&2; exit 1; }
	@mkdir -p bin/image/data bin/image/etc/ssl/certs && cp bin/erwik LICENSE bin/image/
	GO=$(GO) bash deploy/notices linux >bin/image/NOTICES
	@install -m 644 "$(CA_BUNDLE)" bin/image/etc/ssl/certs/ca-certificates.crt
	$(GO) build $(BUILDFLAGS) -ldflags '-s -w' -o bin/image/erwik-shape ./cmd/erwik-shape
	@chmod -R a+rX bin/image
	$(DOCKER) build -t erwik .

.env: | build ## make the secret by which the nodes in containers join one another
	@umask 077 && printf 'ERWIK_SECRET=%s\n' "$$(bin/erwik token secret)" >.env

package-files: web-libs build # what a package holds besides the binary
	@mkdir -p bin/package && for shell in bash zsh fish; do bin/erwik completion $$shell >bin/package/$$shell || exit 1; done
	GO=$(GO) deploy/notices >bin/package/NOTICES

release: package-files ## build binaries for Linux, macOS and Windows and Debian packages in bin/release, with checksums
	@rm -rf bin/release && mkdir -p bin/release
	@for os in linux darwin windows; do for arch in amd64 arm64; do \
	  file=erwik-$$os-$$arch; [ $$os = windows ] && file=$$file.exe; echo "bin/release/$$file"; \
	  GOOS=$$os GOARCH=$$arch $(GO) build -trimpath -ldflags '$(LDFLAGS)' -o bin/release/$$file ./cmd/erwik || exit 1; \
	done; done
	@for arch in amd64 arm64; do GO=$(GO) deploy/debian/build bin/release/erwik-linux-$$arch $$arch '$(VERSION)' bin/release || exit 1; done
	@cp bin/package/NOTICES bin/release && cd bin/release && sha256sum erwik* NOTICES >SHA256SUMS

film: build ## make the pictures of the README and the manual again, with Chromium
	$(GO) run ./integration/film -erwik bin/erwik -out docs

run: build ## build, and serve a wiki on :8000 from the folder data
	./bin/erwik serve --data $(DATA) --runtime wasm,js

test-deps: ## install what the tests need (Debian, as root)
	@need=; for t in $(TOOLS); do command -v $${t%%:*} >/dev/null || need="$$need $${t##*:}"; done; \
	/usr/bin/python3 -c 'import pygit2' 2>/dev/null || need="$$need python3-pygit2"; \
	[ -d /usr/include/wasm32-wasi ] || need="$$need wasi-libc"; \
	[ -f "$$(clang --target=wasm32-wasi -print-libgcc-file-name 2>/dev/null)" ] || need="$$need libclang-rt-dev-wasm32"; \
	for m in websockets flask requests pip; do /usr/bin/python3 -c "import $$m" 2>/dev/null || need="$$need python3-$$m"; done; \
	if [ -n "$$need" ]; then \
	  if [ "$$(id -u)" = 0 ]; then apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q $$need; \
	  else echo "The tests need$$need. As root: make test-deps" >&2; exit 1; fi; fi
	@[ -d $(PACKAGES)/node_modules/wiki ] || npm install --no-audit --no-fund --prefix $(PACKAGES) wiki@0.40.2
	@[ -d $(PACKAGES)/oidc/node_modules/oidc-provider ] || npm install --no-audit --no-fund --prefix $(PACKAGES)/oidc oidc-provider@8.8.1
	@[ -d $(PACKAGES)/mcp/node_modules/@modelcontextprotocol ] || npm install --no-audit --no-fund --prefix $(PACKAGES)/mcp @modelcontextprotocol/sdk@1.32.3
	@[ -d $(PACKAGES)/nats/node_modules/nats ] || npm install --no-audit --no-fund --prefix $(PACKAGES)/nats nats@2.29.3
	@# The apps that the tests deploy take their libraries from these folders, so that their builds need no registry.
	@[ -d $(PACKAGES)/express/node_modules/express ] || { mkdir -p $(PACKAGES)/express && cp integration/testdata/runtime/express/package.json $(PACKAGES)/express && \
	  for verb in install ci; do npm $$verb --no-audit --no-fund --prefix $(PACKAGES)/express --cache $(PACKAGES)/express/cache || exit; done; }
	@[ -d $(PACKAGES)/gin/vendor ] || { mkdir -p $(PACKAGES) && cp -r integration/testdata/runtime/gin $(PACKAGES) && cd $(PACKAGES)/gin && $(GO) mod tidy && $(GO) mod vendor; }
	@# Exim is only unpacked: installing it would start a service, and replace the machine's mail server.
	@exim=$(PACKAGES)/exim/usr/sbin/exim4; if [ ! -x $$exim ] || ldd $$exim | grep -q 'not found'; then \
	  mkdir -p $(PACKAGES)/exim && cd $(PACKAGES)/exim && rm -f ./*.deb && apt-get update -q && apt-get download -q exim4-daemon-light && \
	  DEBIAN_FRONTEND=noninteractive apt-get satisfy -y -q --no-install-recommends "$$(dpkg-deb -f ./*.deb Depends | tr , '\n' | grep '^ *lib' | paste -sd,)" && \
	  dpkg-deb -x ./*.deb .; fi
	@[ "$$(id -u)" = 0 ] || { echo "The tests in network namespaces and containers need root: sudo make test" >&2; exit 1; }

test: ## run lint, unit tests, the race detector and integration tests; with compat, too: make test WITH=compat
	@GO=$(GO) MAKE=$(MAKE) .ci/test $(WITH)

test-units: result-cache # several packages mostly wait
	$(STAGE) $(CACHING) -p 4 $(UNITS)

race: STAGE_ENV = CGO_ENABLED=1
race: result-cache ## run the unit tests of packages with goroutines, with the race detector
	$(STAGE) $(CACHING) -p 3 -race -skip '$(RACE_SKIP)' $(RACY)

test-integration: # its parallel tests mostly wait
	-$(STAGE) $(INTEGRATION) -parallel 12 -skip '^TestCompat'
	@$(call second-try,$@)

# The stages that .ci/test arranges. Together, race, pure, plain and volume run each unit test.
.PHONY: result-cache test-build race-build test-pure test-plain test-volume test-waiting test-serial compat-releases \
	compat-source compat-waiting second-try

result-cache: # forget all results once the programs that unit tests call have changed, because Go does not see those
	@stamp="$$($(GO) env GOCACHE)/erwik-tools"; tools="$$(git --version; pandoc --version 2>&1 | head -1; uname -srm; id -u)"; \
	[ "$$tools" = "$$(cat "$$stamp" 2>/dev/null)" ] || { $(GO) clean -testcache && echo "$$tools" >"$$stamp"; }

test-build:
	@$(MAKE) --no-print-directory build BUILDFLAGS=
	@$(GO) list -export -test -tags compat ./integration ./cmd/erwik-shape >/dev/null

race-build:
	@CGO_ENABLED=1 $(GO) list -export -test -race $(RACY) >/dev/null

test-pure: result-cache
	$(STAGE) $(CACHING) $(PURE)

test-plain: result-cache
	$(STAGE) $(CACHING) $(PLAIN)

test-volume: result-cache
	$(STAGE) $(CACHING) -run '$(RACE_SKIP)' $(call having,^func \w*($(subst $$,\b,$(RACE_SKIP))),*_test.go)

test-waiting:
	$(STAGE) $(INTEGRATION) -parallel 12 -run "$(call waiting,Test)" -skip '^TestCompat'

test-serial:
	$(STAGE) $(INTEGRATION) -skip "$(call waiting,Test)|^TestCompat"

compat-releases:
	$(STAGE) $(INTEGRATION) -run '^TestCompatBuilds$$'

compat-source:
	$(STAGE) $(INTEGRATION) -run '^TestCompat' -skip "$(call waiting,TestCompat)|^TestCompatBuilds$$"

compat-waiting:
	$(STAGE) $(INTEGRATION) -parallel 4 -run "$(call waiting,TestCompat)"

second-try:
	@$(call second-try,$(STAGES))

test-most: test-units test-integration

test-rest: race fuzz-decoders

check: lint ## run lint and the unit tests, without root or network
	$(GO) test -skip '$(VOLUME)' $(UNITS)

compat: INTEGRATION += -thorough
compat: test-deps ## check the Go API, commands, rolling upgrades and rollbacks against the releases, built from history
	-$(STAGE) $(INTEGRATION) -parallel 4 -run '^TestCompat'
	@$(call second-try,$@)

KUBERNETES := kubernetes-server=1.34 kubernetes-node=1.34 kubernetes-client=1.34 kubernetes-helm etcd coredns cni-plugins
NEEDS := kube-apiserver kubelet kubectl etcd coredns helm
deploy-tools test-deploy nightly-kubernetes: export PATH := $(PATH):$(PACKAGES)/kubernetes/bin
deploy-tools:
	@hash $(NEEDS) 2>/dev/null || micromamba create -qy -p $(PACKAGES)/kubernetes --override-channels -c conda-forge $(KUBERNETES) || \
	  { echo "Install $(NEEDS), or micromamba, which fetches them" >&2; exit 1; }

test-deploy: test-deps package-files ## install the Debian package and the Helm chart, and run the package and the image (as root)
	@command -v systemd-analyze >/dev/null || DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends systemd
	@$(MAKE) --no-print-directory deploy-tools NEEDS='kube-apiserver kubectl etcd helm'
	$(STAGE) -count=1 -tags deploy -run '^TestInstall' ./integration

sim: ## simulate the mesh and crash the store: make sim SEEDS=10000
	$(GO) test -v -count=1 -timeout 24h -run 'TestSeeds' ./cluster/mesh -seeds $(or $(SEEDS),1000)
	ERWIK_SEEDS=$(or $(SEEDS),1000) $(GO) test -v -count=1 -timeout 24h -run 'TestCrashSeeds' ./storage

mutants: ## build each planted mistake into the mesh, and print what finds it and how soon
	$(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestPlantedBugs' ./cluster/mesh -mutant-share 1 -mutant-seeds $(or $(SEEDS),1000) $(if $(MUTANT),-mutant $(MUTANT))

scale: ## count what a save costs as the simulated mesh grows, into bin/scale.md: make scale SIZES=10,30,100
	@mkdir -p bin
	$(GO) test -v -count=1 -timeout 2h -tags nightly -run 'TestScale$$' ./cluster/mesh $(if $(SIZES),-scale $(SIZES)) -scale-out $(CURDIR)/bin/scale.md

bench-deps: test-deps ## install the peers of the benchmarks (Debian, as root)
	@need=; for t in $(BENCH_TOOLS); do compgen -G "$${t%%:*}" >/dev/null || need="$$need $${t##*:}"; done; \
	[ -z "$$need" ] || { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get install -y -q --no-install-recommends $$need; }
	@[ -d $(PACKAGES)/node_modules/workerd ] || npm install --no-audit --no-fund --prefix $(PACKAGES) workerd@1.20261117.1

bench-quick: build ## compare views, saves, search and idle memory with another commit, in a minute: make bench-quick BASE=HEAD~1
	@set -eo pipefail; commit=$$(git rev-parse --verify -q '$(BASE)^{commit}') || { echo "BASE=$(BASE) is no commit" >&2; exit 1; }; \
	base="$(CURDIR)/bin/erwik-$$commit"; if [ ! -x "$$base" ]; then \
	  tree=$$(mktemp -d); trap 'rm -rf "$$tree"' EXIT; git archive $$commit | tar -x -C "$$tree"; \
	  $(GO) build -C "$$tree" $(BUILDFLAGS) -o "$$base" ./cmd/erwik; fi; \
	$(GO) run ./integration/bench -erwik bin/erwik -base "$$base" -only quick

bench: bench-deps build ## run the benchmarks, write docs/BENCH.md, and check the timing targets (as root, on an idle machine)
	$(GO) run ./integration/bench -erwik bin/erwik -out docs/BENCH.md; status=$$?; $(MAKE) bench-timing && exit $$status

bench-timing: test-deps
	set -o pipefail; ERWIK_TIMING=1 $(GO) test -v -count=1 -p 1 -parallel 1 -timeout 1h -tags nightly -run '$(TIMED)' ./... | \
	  grep -vE '^=== |^PASS$$|no test'

fuzz-decoders: ## run the fuzz targets of what comes from outside for 10 s each, two at a time
	@printf './%s\n' $(DECODERS) | GO=$(GO) xargs -P 2 -I{} .ci/fuzz {} 10s

NIGHTLY := nightly-chaos nightly-drill nightly-mesh nightly-disk nightly-idle nightly-lines nightly-nodes nightly-kills nightly-kubernetes nightly-race nightly-fuzz
.PHONY: $(NIGHTLY)
nightly: test-deps build ## faults in the whole product, mutants, 10,000 seeds, damaged disks, idle links, fifty nodes, live fuzzing
	$(MAKE) -j1 --keep-going $(NIGHTLY)

nightly-chaos:
	ERWIK_CHAOS_SEED=$(or $(SEED),$$RANDOM) ERWIK_CHAOS_ROUNDS=6 $(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestChaos|TestChecker' ./integration

nightly-drill:
	ERWIK_DRILL_SEED=$(or $(SEED),$$RANDOM) ERWIK_DRILL_SEEDS=$(or $(SEEDS),200) $(GO) test -count=1 -timeout 3h -parallel 8 -run 'TestDrill' ./integration

nightly-mesh:
	$(MAKE) sim SEEDS=10000
	$(MAKE) mutants scale

nightly-disk:
	ERWIK_CORRUPTIONS=10000 $(GO) test -v -count=1 -timeout 1h -run 'TestCorruption' ./storage
	ERWIK_DAMAGE_ROUNDS=50 $(GO) test -count=1 -timeout 1h -parallel 8 -run 'TestCorruptionOfEveryFile' ./integration
	ERWIK_PARTITIONS=10000 $(GO) test -v -count=1 -timeout 1h -run 'TestPartitions' ./wiki/page
	$(GO) test -count=1 -timeout 1h -run 'TestModel' ./cmd/erwik/internal/node -model.seeds 500

nightly-idle:
	ERWIK_IDLE_MINUTES=15 $(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestIdleSlowLink|TestTraffic' ./integration

nightly-lines:
	$(GO) test -v -count=1 -timeout 2h -run 'Line|Site|Burst|Heals' ./cluster/mesh -line-seeds 16
	ERWIK_TIMING=1 $(GO) test -v -count=1 -timeout 1h -parallel 5 -tags nightly -run 'TestLineTargets|TestLineTroubles|TestLineBulk' ./integration

nightly-nodes:
	ERWIK_CROWD_SAVES=1000 $(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestFifty|TestManyServices' ./integration

nightly-kills:
	$(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestThousandJobs|TestTenDeployments' ./integration
	ERWIK_KILLS=1000 $(GO) test -v -count=1 -timeout 2h -tags nightly -run 'TestKillNine' ./integration

nightly-kubernetes: deploy-tools
	$(GO) test -v -count=1 -timeout 1h -tags nightly -run 'TestKubernetesGuide' ./integration

nightly-race:
	$(MAKE) race TEST_TIMEOUT=2h RAPID_SEED=0 RACE_SKIP='$$(VOLUME)' RACY="$$(echo $(UNITS))"

nightly-fuzz:
	$(MAKE) fuzz FUZZTIME=2m

fuzz: ## run each fuzz target for 20 s (FUZZTIME), two at a time
	@set -o pipefail; git grep -oE '^func Fuzz[[:alnum:]_]*' -- '*_test.go' | sed -E 's|(.*)/[^/]*:func |./\1:|' | \
	  GO=$(GO) xargs -P 2 -I{} .ci/fuzz {} $(or $(FUZZTIME),20s)

lint: ## gofmt, vet and staticcheck find nothing to change
	@out=$$(gofmt -l $$(git ls-files '*.go')); [ -z "$$out" ] || { echo "gofmt would change: $$out"; exit 1; }
	$(GO) vet -tags $(TAGS) ./...
	$(call tool,staticcheck) -tags $(TAGS) ./...

cover: ## test coverage of each package
	$(GO) test -cover ./storage/... ./events/... ./wiki/... ./cluster/...

clean: ## remove what build made
	rm -rf bin
