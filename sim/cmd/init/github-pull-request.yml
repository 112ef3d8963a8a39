
  # For a repository with the server's source. Set the variable FAULTLINE_BUILD_SERVER to a shell command that
  # installs a compiler and builds the current folder into the file "$1". Without it, this job is skipped.
  pull-request:
    needs: build
    if: ${{ github.event_name == 'pull_request' && vars.FAULTLINE_BUILD_SERVER != '' }}
    runs-on: ubuntu-latest
    container: debian:12
    timeout-minutes: 120
    env:
      FAULTLINE_BUILD_SERVER: ${{ vars.FAULTLINE_BUILD_SERVER }}
    steps:
      - name: install git
        run: apt-get -qq update && apt-get -qq -y install --no-install-recommends git ca-certificates >/dev/null
      - uses: actions/checkout@v4
      - uses: actions/checkout@v4
        with:
          ref: ${{ github.event.pull_request.base.sha }}
          path: .faultline-base
      - uses: actions/download-artifact@v4
        with:
          name: faultline-archive
      - name: install faultline
        run: |
          rm -rf ~/.faultline && mkdir ~/.faultline
          tar -xzf faultline.tar.gz -C ~/.faultline --strip-components=1
          echo "$HOME/.faultline/bin" >>"$GITHUB_PATH"
      - name: test the change
        run: |
          # The server is fetched here.
          mkdir ~/.faultline/changed ~/.faultline/base
          sh -ec "$FAULTLINE_BUILD_SERVER" sh "$HOME/.faultline/changed/server"
          (cd .faultline-base && sh -ec "$FAULTLINE_BUILD_SERVER" sh "$HOME/.faultline/base/server")
          sh pull-request.sh ~/.faultline/changed/server ~/.faultline/base/server
      - name: upload the reports
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v4
        with:
          name: pull-request-reports
          path: faultline-report
          if-no-files-found: ignore
