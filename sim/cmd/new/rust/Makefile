CARGO ?= cargo
FAULTLINE ?= '@PROGRAM@'

core.so: src/lib.rs src/contract.rs Cargo.toml
	$(CARGO) build --release --offline
	cp target/release/libcore_under_test.so $@

run: core.so
	$(FAULTLINE) run first.lua --core ./core.so

.PHONY: run
