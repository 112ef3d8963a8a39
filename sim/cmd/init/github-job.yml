# Runs Faultline on every change. `faultline init --shards N` writes a workflow for several machines.
name: faultline
on: { push: { branches: ["**"] }, pull_request: {}, workflow_dispatch: {}, schedule: [{ cron: "17 3 * * *" }] } # The last two are nights.
permissions: { contents: read }
env:
  # The URL of a Faultline archive that ends in .tar.gz, or the git URL of its source. Either is cached.
  FAULTLINE_URL: ""
  # FAULTLINE_REF is the version, for a git URL: the commit, tag or branch to build.
  FAULTLINE_REF: ""
jobs:
  faultline:
    if: ${{ github.event_name != 'push' || github.ref_name == github.event.repository.default_branch }}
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
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - uses: actions/cache/save@v6 # The cache is saved here, because a violation fails the job.
        with: { key: "faultline-job-${{ hashFiles('faultline-cache/*') }}", path: faultline-cache }
      - uses: actions/cache/restore@v6 # The failures that earlier nights have met.
        with: { key: faultline-night, restore-keys: faultline-night-, path: faultline-night }
      - name: run faultline
        run: |
          # What is tested is fetched here.
          sh "$(faultline version --job-script)"
      - run: apt-get -qq -y remove zstd >/dev/null || true # The next job has none, and would not find a cache that zstd has packed.
        if: ${{ always() }}
      - uses: actions/cache/save@v6
        if: ${{ always() && (github.event_name == 'schedule' || github.event_name == 'workflow_dispatch') }}
        with: { key: "faultline-night-${{ github.run_id }}-${{ github.run_attempt }}", path: faultline-night }
      - name: upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with: { name: faultline-report, path: faultline-report, if-no-files-found: ignore }
