//go:build postgres

package inbox

const schema = `
	CREATE TABLE inbox (id text PRIMARY KEY);
	CREATE TABLE accounts (name text PRIMARY KEY, balance int NOT NULL);
	CREATE TABLE outbox (id serial PRIMARY KEY, account text NOT NULL, deposit text NOT NULL)`

const (
	insertInbox  = `INSERT INTO inbox VALUES ($1) ON CONFLICT DO NOTHING`
	credit       = `INSERT INTO accounts VALUES ($1, $2) ON CONFLICT (name) DO UPDATE SET balance = accounts.balance + $2`
	insertOutbox = `INSERT INTO outbox (account, deposit) VALUES ($1, $2)`
	selectOutbox = `SELECT id, account, deposit FROM outbox ORDER BY id LIMIT 100`
	deleteOutbox = `DELETE FROM outbox WHERE id = $1`
)

// deposit is the JSON value of an input record.
type deposit struct {
	ID      string
	Account string
	Amount  int
}

// receipt is a row of the outbox.
type receipt struct {
	ID      int
	Account string
	Deposit string
}
