# Runs this repository's campaigns in shards on GitHub Actions, and merges the results.
# Save it as .github/workflows/faultline.yml
# `faultline init --server NAME --shards N` writes this file for a real server.
name: faultline
on: # GitHub counts a skipped check as passed, so only these events start the workflow. The last two are nights.
  push: { branches: [main, master] } # The default branch.
  pull_request: {}
  merge_group: {}
  workflow_dispatch: {}
  schedule: [{ cron: "17 3 * * *" }]
permissions:
  contents: read
  actions: read
# The settings are in this file because a pull request from a fork gets none of the repository's variables.
env:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source. Either is cached.
  FAULTLINE_URL: ""
  # FAULTLINE_REF is the version, for a git URL: the commit, tag or branch to build.
  FAULTLINE_REF: ""
  # FAULTLINE_BUILD_SERVER, in a server's repository, is a shell command that installs a compiler and builds the
  # current folder into the file "$1". If FAULTLINE_BUILD_SERVER is empty, changes to the server are not tested.
  FAULTLINE_BUILD_SERVER: ""
jobs:
  build:
    runs-on: ubuntu-latest
    container: { image: "mambaorg/micromamba:2-debian12", options: --user root } # micromamba supplies the compiler.
    timeout-minutes: 30
    outputs: { builds_server: "${{ env.FAULTLINE_BUILD_SERVER != '' }}" } # A job's `if` cannot read `env`.
    steps:
      - name: choose the version
        run: |
          apt-get -qq update
          apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
          version=${FAULTLINE_REF:-HEAD}
          case ${FAULTLINE_URL:?is empty at the top of this file, expected the URL of an archive or of a git repository} in
          *.tar.gz* | *.tgz*) version=$(echo "$FAULTLINE_URL" | sha256sum | cut -c 1-40) ;;
          *) version=$({ echo "$version"; git ls-remote "$FAULTLINE_URL" | grep -E "\s(refs/(heads|tags)/)?$version$" || :; } | cut -f 1 | tail -n 1) ;;
          esac
          echo "$version" >faultline.version
      - uses: actions/cache@v6
        with:
          key: faultline-${{ hashFiles('faultline.version') }}
          path: faultline-cache
      - name: download or build faultline, unless it is cached
        run: |
          version=$(cat faultline.version)
          if [ ! -e "faultline-cache/$version" ]; then
              source=$(mktemp -d)
              case $FAULTLINE_URL in
              *.tar.gz* | *.tgz*) curl -fsSL --retry 3 -o "$source/faultline.tar.gz" "$FAULTLINE_URL" ;;
              *)
                  git clone -q --no-checkout "$FAULTLINE_URL" "$source"
                  git -C "$source" checkout -q --detach "$version" --
                  sh "$source/scenarios/build.sh" "$source/faultline.tar.gz"
                  ;;
              esac
              tar -tzf "$source/faultline.tar.gz" faultline/bin/faultline # Never cache an error page.
              rm -rf faultline-cache && mkdir faultline-cache
              mv "$source/faultline.tar.gz" "faultline-cache/$version"
          fi
          cp "faultline-cache/$version" faultline.tar.gz
          rm -rf faultline-night ~/.faultline && mkdir ~/.faultline
          tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
          ~/.faultline/bin/faultline version || { # The loader names the version that it lacks.
              echo "this archive of Faultline does not start with $(getconf GNU_LIBC_VERSION); build it on the job's system, or use a git URL"
              exit 2
          }
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - name: fetch the failures that earlier nights have met
        env: { GH_TOKEN: "${{ github.token }}" }
        run: sh "$(faultline version --job-script)" --fetch-memory
      - uses: actions/upload-artifact@v7 # All shards thus get the same memory.
        with:
          name: faultline-archive
          path: |
            faultline.tar.gz
            faultline-night

  shards:
    needs: build
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        shard: [1, 2, 3, 4] # One job per entry.
    env:
      STRATEGY_JOB_INDEX: ${{ strategy.job-index }}
      STRATEGY_JOB_TOTAL: ${{ strategy.job-total }}
    steps:
      - name: remove files of earlier jobs
        run: rm -rf faultline-parts faultline.tar.gz
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: faultline-archive
      - name: install faultline
        run: |
          rm -rf ~/.faultline && mkdir ~/.faultline
          tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - name: run the shard
        # The merge job reports violations and annotations. Only invalid input (status 2) fails here.
        run: |
          # What is tested is fetched here.
          sh "$(faultline version --job-script)" --shard "$((STRATEGY_JOB_INDEX + 1))/$STRATEGY_JOB_TOTAL"
      - name: upload the shard
        if: ${{ always() }} # The merge also remembers the failures of a shard that has timed out.
        uses: actions/upload-artifact@v7
        with:
          name: faultline-part-${{ strategy.job-index }}
          path: faultline-parts
          if-no-files-found: ignore

  scenarios:
    needs: [build, shards]
    # This job also runs after a failure of the others, because GitHub counts a skipped check as passed.
    if: ${{ always() }}
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    steps:
      - name: remove files of earlier jobs
        run: rm -rf faultline-parts faultline.tar.gz faultline-report
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          name: faultline-archive
      - uses: actions/download-artifact@v8
        with:
          pattern: faultline-part-*
          path: faultline-parts
          merge-multiple: true
      - name: install faultline
        run: |
          rm -rf ~/.faultline && mkdir ~/.faultline
          tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - name: merge and report
        run: sh "$(faultline version --job-script)" --merge
      - name: pack the failures, at night
        if: ${{ always() }}
        env: { GH_TOKEN: "${{ github.token }}" }
        run: sh "$(faultline version --job-script)" --store-memory
      - uses: actions/upload-artifact@v7 # Unlike a cache, an artifact is never evicted.
        if: ${{ always() }}
        with: { name: faultline-night, path: faultline-night/memory.tar, overwrite: true, if-no-files-found: ignore }
      - name: require the earlier jobs
        if: ${{ always() }}
        run: |
          echo "build: ${{ needs.build.result }}; shards: ${{ needs.shards.result }}"
          [ "${{ needs.build.result }} ${{ needs.shards.result }}" = "success success" ]
      - name: upload the report
        # A cancelled job could upload a stale report.
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: faultline-report
          path: faultline-report
          if-no-files-found: ignore
