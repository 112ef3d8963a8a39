
  # Runs once FAULTLINE_BUILD_SERVER is set, at the top of this file.
  pull-request:
    needs: build
    # After a failed build, this job runs and fails, because GitHub counts a skipped check as passed.
    if: ${{ !cancelled() && (github.event_name == 'pull_request' || github.event_name == 'merge_group') && (needs.build.outputs.builds_server == 'true' || needs.build.result != 'success') }}
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    steps:
      - name: install git
        run: apt-get -qq update && apt-get -qq -y install --no-install-recommends git ca-certificates >/dev/null
      - uses: actions/checkout@v7
      - uses: actions/checkout@v7
        with:
          ref: ${{ github.event.pull_request.base.sha || github.event.merge_group.base_sha }}
          path: .faultline-base
      - uses: actions/download-artifact@v8
        with:
          name: faultline-archive
      - name: install faultline
        run: |
          rm -rf ~/.faultline && mkdir ~/.faultline
          tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - name: test the change
        run: |
          # What is tested is fetched here.
          # The workspace belongs to another user than the container's, and builds such as Go's call git.
          git config --global --add safe.directory "$PWD"
          git config --global --add safe.directory "$PWD/.faultline-base"
          mkdir ~/.faultline/changed ~/.faultline/base
          sh -ec "$FAULTLINE_BUILD_SERVER" sh "$HOME/.faultline/changed/server"
          (cd .faultline-base && sh -ec "$FAULTLINE_BUILD_SERVER" sh "$HOME/.faultline/base/server")
          sh pull-request.sh ~/.faultline/changed/server ~/.faultline/base/server
      - name: upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v7
        with:
          name: pull-request-reports
          path: faultline-report
          if-no-files-found: ignore
