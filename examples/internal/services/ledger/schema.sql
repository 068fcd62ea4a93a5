-- The inputs that have been applied, for deduplication.
CREATE TABLE applied (
    id text PRIMARY KEY
);

-- The journal: one row for each change of a balance.
CREATE TABLE entries (
    seq        bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    posting_id text NOT NULL,
    account    text NOT NULL,
    cents      bigint NOT NULL
);

CREATE TABLE balances (
    account text PRIMARY KEY,
    cents   numeric NOT NULL
);
