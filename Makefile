# erwik: `make` prints the targets. CONTRIBUTING.md says where things are.
SHELL := /bin/bash
export GO ?= go
DOCKER ?= docker
VERSION ?= $(shell deploy/version)
LDFLAGS := -s -w -X main.version=$(VERSION)
DATA ?= data
# All targets compile alike, because each variant compiles all dependencies again. Only the race detector needs cgo.
# The linker drops the debugger's tables anyway, and compilers spend much of their time collecting garbage.
SHARED_FLAGS := -trimpath -gcflags=all=-dwarf=false
BUILDFLAGS ?= $(SHARED_FLAGS)
override GOFLAGS := $(filter-out $(SHARED_FLAGS),$(or $(GOFLAGS),$(shell $(GO) env GOFLAGS 2>/dev/null))) $(filter $(SHARED_FLAGS),$(BUILDFLAGS))
export GOFLAGS
export BUILD_GOGC := $(or $(GOGC),400)
export CGO_ENABLED := 0
# How many seeds and rounds the tests run: small or full. Unless it is set, `make test` and `make flakes` are small, and other targets are full.
test flakes: export ERWIK_TEST_SIZE := $(or $(ERWIK_TEST_SIZE),small)
export ERWIK_TEST_SIZE ?= full
# The seed of the property tests: 0 picks a random one.
export RAPID_SEED ?= 1
export ALL_TAGS := browser,network,foreign,compat,deploy,nightly,systems
# The root certificates that go into the image.
CA_BUNDLE ?= $(firstword $(wildcard /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem /etc/ssl/cert.pem))
WEB_LIBS := temml/dist/temml.min.js temml/dist/Temml-Local.css temml/dist/Temml.woff2 temml/contrib/mhchem/mhchem.min.js temml/contrib/texvc/texvc.js
NPM := node_modules/.package-lock.json

.PHONY: $(shell sed -n 's/^\([a-z][a-z -]*\):.*/\1/p' Makefile)
help: ## print the targets
	@awk -F':.*## ' '/^[a-z-]+:.*## /{printf "  make %-14s %s\n", $$1, $$2}' Makefile

# Building

run: build ## build, and serve a wiki on :8000 from the folder data
	./bin/erwik serve --data $(DATA) --runtime wasm,js
build: ## build the static binary bin/erwik
	@{ command -v npm >/dev/null && $(MAKE) -s web-libs; } || echo "Without npm and its registry, there is no visual editor, nobody can draw, and diagrams and formulas appear as source." >&2
	@echo "Compiling. The first build takes minutes, and lists about 1,100 packages as it goes." >&2
	GOGC=$(BUILD_GOGC) $(GO) build -v $(BUILDFLAGS) -ldflags '$(LDFLAGS)' -o bin/erwik ./cmd/erwik
web-libs: wiki/web/libs/texvc.js.gz wiki/web/libs/mermaid.json.gz wiki/web/libs/visual.js.gz wiki/web/libs/together.js.gz wiki/web/libs/excalidraw.html.gz ## fetch the libraries for drawings, diagrams and formulas, and bundle the scripts of the editor, with npm
$(NPM): package-lock.json
	npm ci
wiki/web/libs/texvc.js.gz: $(NPM)
	@for file in $(WEB_LIBS); do gzip -9n <node_modules/$$file >wiki/web/libs/$${file##*/}.gz || exit 1; done
wiki/web/libs/mermaid.json.gz: $(NPM) wiki/web/split-mermaid.mjs
	@rm -f wiki/web/libs/mermaid*.gz && node wiki/web/split-mermaid.mjs wiki/web/libs
wiki/web/libs/visual.js.gz wiki/web/libs/together.js.gz: wiki/web/libs/%.js.gz: $(NPM) wiki/web/bundle-editor.mjs $(shell find wiki/web/visual wiki/web/together -name '*.js' -o -name '*.css')
	@set -o pipefail; node wiki/web/bundle-editor.mjs wiki/web/$*/index.js | gzip -9n >$@.part && mv $@.part $@
wiki/web/libs/excalidraw.html.gz: $(NPM) $(wildcard wiki/web/drawing/*)
	@node wiki/web/drawing/bundle.mjs $@
image: web-libs build .env ## build the container image erwik (Docker); then: docker compose up
	@bash deploy/image-files '$(CA_BUNDLE)' $(BUILDFLAGS)
	$(DOCKER) build -t erwik .
.env: | build # the secret by which the nodes in containers join one another
	@umask 077 && printf 'ERWIK_SECRET=%s\n' "$$(bin/erwik token secret)" >.env
package-files: web-libs build # what a package holds besides the binary
	@mkdir -p bin/package && for shell in bash zsh fish; do bin/erwik completion $$shell >bin/package/$$shell || exit 1; done
	deploy/notices >bin/package/NOTICES
deb: package-files ## build the Debian package for this machine, in bin
	deploy/debian/build bin/erwik "$$(dpkg --print-architecture)" '$(VERSION)' bin
release: package-files ## build binaries for Linux, macOS and Windows and Debian packages in bin/release, with checksums
	@deploy/release '$(VERSION)' '$(LDFLAGS)'
film: build ## make the pictures of the README and the manual again, with Chromium
	$(GO) run ./integration/film -erwik bin/erwik -out docs/images
clean: ## remove what build made
	rm -rf bin

# Testing: docs/internals/testing.md describes the lanes, and the suites that tests join with a //suite: comment

test: ## run the units with few seeds, and the main paths of the whole program. Other lanes: LANES=browser. More: WITH=lint
	@.ci/test $(or $(LANES),--available scripts units loopback samples main-paths triangle) $(WITH)
test-all: ## run all lanes with all seeds, the builds of real applications, the recorders of old samples, Windows under wine, exFAT, and three browser engines (as root)
	@ERWIK_TEST_SIZE=full .ci/test all wine exfat engines
check: lint ## run lint and `go test ./...`; needs only Go and git
	ERWIK_TEST_SIZE=small $(GO) test -vet=off ./...
lint: ## gofmt, vet and staticcheck find nothing to change, and all compiles for macOS and Windows
	@.ci/lint
lint-scripts: $(NPM) ## ESLint and tsc find nothing to change
	node_modules/.bin/eslint --max-warnings 0
	node_modules/.bin/tsc
	node_modules/.bin/tsc --project services/runtime/js
test-scripts: $(NPM) ## run the unit tests of the editor's scripts
	node --test $$(find wiki/web/visual wiki/web/together -name '*.test.mjs')
flakes: override export RUN := $(value RUN)
flakes: ## repeat tests beside two busy processes, 100 times or for 20 MINUTES: those changed since BASE=COMMIT, or all unit tests
	@.ci/flakes
race: ## run the unit tests and whole nodes with the race detector
	@.ci/test race
compat: test-deps ## check rolling upgrades and rollbacks against the releases, built from history
	@COMPAT_FLAGS=-thorough .ci/test compat
test-deps: ## install what the tests need (Debian, as root)
	@.ci/needs require foreign-units browser network foreign race film
deploy-tools:
	@.ci/needs require kubernetes
test-deploy: test-deps package-files ## install the Debian package and the Helm chart, and run the package and the image (as root)
	.ci/needs require deploy && .ci/suite deploy
cover: ## test coverage of each package
	$(GO) test -cover ./storage/... ./events/... ./wiki/... ./cluster/...
sim: ## simulate the mesh and crash the store: make sim SEEDS=10000
	ERWIK_SEEDS=$(or $(SEEDS),1000) .ci/suite sim -timeout 24h
mutants: ## build each planted mistake into the mesh, and print what finds it and how soon
	.ci/suite mutants -mutant-share 1 -mutant-seeds $(or $(SEEDS),1000) $(if $(MUTANT),-mutant $(MUTANT))
scale: ## count what a save costs as the simulated mesh grows, into bin/scale.md: make scale SIZES=10,30,100
	mkdir -p bin && .ci/suite scale $(if $(SIZES),-scale $(SIZES)) -scale-out '$(CURDIR)/bin/scale.md'
fuzz: ## run each fuzz target for 20 s (FUZZTIME), two at a time
	@set -o pipefail; .ci/fuzz --list | xargs -P 2 -I{} .ci/fuzz {} $(or $(FUZZTIME),20s)
fuzz-decoders: ## run the fuzz targets of what comes from outside for 10 s each, two at a time
	@set -o pipefail; .ci/suite decoders --list | xargs -P 2 -I{} .ci/fuzz {} 10s

NIGHTLY := $(addprefix nightly-,chaos drill mesh together mutants scale disk model idle sites lines nodes kills apps deploy kubernetes arm memory race flakes fuzz vet)
nightly: test-deps build ## faults in the whole product, mutants, new seeds, damaged disks, idle links, fifty nodes, ARM under qemu, live fuzzing; each part within 45 minutes
	$(MAKE) -j1 --keep-going $(NIGHTLY)
$(NIGHTLY): nightly-%:
	@.ci/nightly $*

# Measuring

bench: bench-deps build ## run the benchmarks, write docs/internals/bench.md, and check the timing targets (as root, on an idle machine)
	$(GO) run ./integration/bench -erwik bin/erwik -out docs/internals/bench.md; status=$$?; make bench-timing && exit $$status
bench-quick: build ## compare views, saves, search and idle memory with another commit, in a minute: make bench-quick BASE=HEAD~1
	@.ci/bench-quick '$(or $(BASE),HEAD)' $(BUILDFLAGS)
bench-timing: test-deps
	ERWIK_TIMING=1 .ci/suite timing -parallel 1; status=$$?; ERWIK_TIMING=1 .ci/suite lines -parallel 10 && exit $$status
bench-deps: test-deps ## install the peers of the benchmarks (Debian, as root)
	@.ci/needs require bench
