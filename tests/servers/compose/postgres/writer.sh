# shellcheck shell=sh
# Inserts 1, 2, 3 and so on, and exits with 1 if an acknowledged number is missing.
export PGCONNECT_TIMEOUT=2
acknowledged=0
while sleep 0.5; do
    largest=$(timeout 3 psql -h primary -qAt -c "SELECT coalesce(max(n), 0) FROM numbers" \
        -c "INSERT INTO numbers SELECT coalesce(max(n), 0) + 1 FROM numbers" -v ON_ERROR_STOP=1 2>/dev/null) || continue
    if [ "$largest" -lt "$acknowledged" ]; then
        echo "an acknowledged row is lost"
        exit 1
    fi
    acknowledged=$((largest + 1))
done
