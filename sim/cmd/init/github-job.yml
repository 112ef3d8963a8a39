# Runs Faultline on every change. `faultline init --shards N` writes a workflow for several machines.
name: faultline
on: # GitHub counts a skipped check as passed, so only these events start the workflow. The last two are nights.
  push: { branches: [main, master] } # The default branch.
  pull_request: {}
  merge_group: {}
  workflow_dispatch: {}
  schedule: [{ cron: "17 3 * * *" }]
permissions: { contents: read, actions: read }
env:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source. Either is cached.
  FAULTLINE_URL: ""
  # FAULTLINE_REF is the version, for a git URL: the commit, tag or branch to build.
  FAULTLINE_REF: ""
jobs:
  faultline:
    runs-on: ubuntu-latest
    container: { image: "mambaorg/micromamba:2-debian12", options: --user root } # micromamba supplies the compiler.
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/cache/restore@v6
        with: { key: faultline-job, restore-keys: faultline-job-, path: faultline-cache }
      - name: install faultline
        run: |
          apt-get -qq update && apt-get -qq -y install --no-install-recommends git curl ca-certificates >/dev/null
          commit=$(git ls-remote "$FAULTLINE_URL" "${FAULTLINE_REF:-HEAD}" 2>/dev/null || :) # A branch may have moved.
          archive=$PWD/faultline-cache/$(echo "$FAULTLINE_URL $FAULTLINE_REF $commit" | sha256sum | cut -c 1-40).tar.gz
          [ -e "$archive" ] || { rm -rf faultline-cache && mkdir faultline-cache; }
          [ -e "$archive" ] || case ${FAULTLINE_URL:?is empty at the top of this file, expected the URL of an archive or of a git repository} in
          *.tar.gz* | *.tgz*) curl -fsSL --retry 3 -o "$archive" "$FAULTLINE_URL" ;;
          *)
              git clone -q "$FAULTLINE_URL" "${source:=$(mktemp -d)}"
              git -C "$source" checkout -q "${FAULTLINE_REF:-HEAD}" --
              sh "$source/scenarios/build.sh" "$archive"
              ;;
          esac
          rm -rf ~/.faultline && mkdir ~/.faultline
          tar -xzf "$archive" -C ~/.faultline --strip-components=1
          ~/.faultline/bin/faultline version || { # The loader names the version that it lacks.
              echo "this archive of Faultline does not start with $(getconf GNU_LIBC_VERSION); build it on the job's system, or use a git URL"
              exit 2
          }
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - uses: actions/cache/save@v6 # The cache is saved here, because a violation fails the job.
        with: { key: "faultline-job-${{ hashFiles('faultline-cache/*') }}", path: faultline-cache }
      - name: fetch the failures that earlier nights have met
        env: { GH_TOKEN: "${{ github.token }}" }
        run: sh "$(faultline version --job-script)" --fetch-memory
      - name: run faultline
        run: |
          # What is tested is fetched here.
          sh "$(faultline version --job-script)"
      - name: pack the failures, at night
        if: ${{ always() }}
        env: { GH_TOKEN: "${{ github.token }}" }
        run: sh "$(faultline version --job-script)" --store-memory
      - uses: actions/upload-artifact@v7 # Unlike a cache, an artifact is never evicted.
        if: ${{ always() }}
        with: { name: faultline-night, path: faultline-night/memory.tar, overwrite: true, if-no-files-found: ignore }
      - name: upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: faultline-report, path: faultline-report, if-no-files-found: ignore }
