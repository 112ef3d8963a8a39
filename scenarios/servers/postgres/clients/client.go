// A client program: performs get, put and list-append transactions through lib/pq, one per line of JSON.
//
//	GO111MODULE=off GOPATH=/usr/share/gocode CGO_ENABLED=0 go build -o pgclient client.go
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"os"
	"time"

	"github.com/lib/pq"
)

type request struct {
	ID        int
	F         string
	Member    string
	Value     json.RawMessage
	Isolation string
	Pauses    []float64
	Final     bool
}

// A notCommitted error came before COMMIT was sent.
type notCommitted struct{ error }

func transact(db *sql.DB, r request) (any, error) {
	var ops [][3]json.RawMessage
	if err := json.Unmarshal(r.Value, &ops); err != nil {
		panic(err)
	}
	if r.Final {
		r.Isolation = "repeatable read" // A standby offers no more.
	}
	// Otherwise lib/pq sends BEGIN READ WRITE, which a standby refuses.
	tx, err := db.BeginTx(context.Background(), &sql.TxOptions{ReadOnly: r.Final})
	if err != nil {
		return nil, notCommitted{err}
	}
	defer tx.Rollback()
	_, err = tx.Exec("SET TRANSACTION ISOLATION LEVEL " + r.Isolation)
	for i := 0; i < len(ops) && err == nil; i++ {
		key, list := string(ops[i][1]), ""
		if string(ops[i][0]) == `"r"` {
			err = tx.QueryRow("SELECT coalesce(max(v), '') FROM lists WHERE k = $1", key).Scan(&list)
			ops[i][2] = json.RawMessage("[" + list + "]")
		} else {
			_, err = tx.Exec(`INSERT INTO lists AS t VALUES ($1, $2)
				ON CONFLICT (k) DO UPDATE SET v = t.v || ',' || excluded.v`, key, string(ops[i][2]))
		}
		time.Sleep(time.Duration(r.Pauses[i] * float64(time.Second)))
	}
	if err != nil {
		return nil, notCommitted{err}
	}
	return ops, tx.Commit()
}

func perform(db *sql.DB, r request) (any, error) {
	if r.F == "transact" {
		return transact(db, r)
	}
	var words []string
	if err := json.Unmarshal(r.Value, &words); err != nil {
		panic(err)
	}
	if r.F == "put" {
		_, err := db.Exec("INSERT INTO kv VALUES ($1, $2) ON CONFLICT (k) DO UPDATE SET v = excluded.v",
			words[0], words[1])
		return nil, err
	}
	var value *string
	err := db.QueryRow("SELECT max(v) FROM kv WHERE k = $1", words[0]).Scan(&value)
	return value, err
}

func main() {
	var db *sql.DB
	in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout)
	for r := (request{}); in.Decode(&r) == nil; r = (request{}) {
		if r.Member != "m1" && r.F != "get" && !r.Final {
			out.Encode(map[string]any{"id": r.ID, "type": "fail", "redirect": "m1"})
			continue
		}
		if db == nil { // A program talks to one member, and the pool reconnects by itself.
			db, _ = sql.Open("postgres", "user=postgres sslmode=disable connect_timeout=2 host="+r.Member)
		}
		value, err := perform(db, r)
		reply := map[string]any{"id": r.ID, "type": "ok", "value": value}
		if err != nil {
			var refusal *pq.Error
			reply["type"], reply["error"] = "info", err.Error()
			if errors.As(err, &notCommitted{}) || errors.As(err, &refusal) && refusal.Code == "40001" {
				reply["type"] = "fail"
			}
		}
		out.Encode(reply)
	}
}
