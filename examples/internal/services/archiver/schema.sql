-- The database encoding must be UTF8.
CREATE TABLE IF NOT EXISTS payments (
    id              text    PRIMARY KEY,
    account         text    NOT NULL,
    amount_cents    bigint  NOT NULL,
    note            text    NOT NULL,
    kafka_partition integer NOT NULL,
    kafka_offset    bigint  NOT NULL,
    -- Order of insertion. It can have gaps.
    seq             bigint  GENERATED ALWAYS AS IDENTITY
);
