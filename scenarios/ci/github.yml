# Runs this repository's scenarios in shards on GitHub Actions, and merges the results.
# Save it as .github/workflows/faultline.yml
# Set the repository's variable FAULTLINE_URL (Settings, Actions, Variables) to the git URL of
# Faultline's source, and FAULTLINE_REF to a branch or tag to pin a version.
# `faultline init --server NAME` writes this file for a real server.
name: faultline
on: [push, pull_request]
jobs:
  build:
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    env:
      FAULTLINE_URL: ${{ vars.FAULTLINE_URL }}
      FAULTLINE_REF: ${{ vars.FAULTLINE_REF }}
    steps:
      - name: build faultline
        run: |
          set -eu
          apt-get -qq update
          apt-get -qq -y install --no-install-recommends git ca-certificates >/dev/null
          source=$(mktemp -d)
          git clone -q --depth 1 ${FAULTLINE_REF:+--branch "$FAULTLINE_REF"} \
              "${FAULTLINE_URL:?is not set: expected the git URL of Faultline}" "$source"
          sh "$source/scenarios/build.sh" "$PWD/faultline.deb"
      - uses: actions/upload-artifact@v4
        with:
          name: faultline-package
          path: faultline.deb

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
        run: rm -rf part-*.db faultline.deb
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          name: faultline-package
      - name: install faultline
        run: |
          apt-get -qq update
          apt-get -qq -y install --no-install-recommends ./faultline.deb >/dev/null
      - name: run scenarios
        # The merge job reports violations and annotations. Only invalid input (status 2) fails here.
        run: env -u GITHUB_ACTIONS faultline run scenarios --shard auto --db "part-$STRATEGY_JOB_INDEX.db" || [ $? != 2 ]
      - name: upload the shard
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: faultline-part-${{ strategy.job-index }}
          path: part-*.db
          if-no-files-found: ignore

  scenarios:
    needs: shards
    if: ${{ !cancelled() && needs.shards.result != 'skipped' }}
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 30
    steps:
      - name: remove files of earlier jobs
        run: rm -rf part-*.db faultline.deb faultline-report
      - uses: actions/checkout@v4
      - uses: actions/download-artifact@v4
        with:
          pattern: faultline-*
          merge-multiple: true
      - name: install faultline
        run: |
          apt-get -qq update
          apt-get -qq -y install --no-install-recommends ./faultline.deb >/dev/null
      - name: merge and report
        run: |
          mkdir faultline-report
          faultline merge part-*.db -o faultline-report/runs.db --html faultline-report/report.html --junit faultline-report/junit.xml
      - name: upload the report
        # A cancelled job could upload a stale report.
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: faultline-report
          path: faultline-report
          if-no-files-found: ignore
