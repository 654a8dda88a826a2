-- Amounts become integers. One above 2^63 - 1 is a BLOB of 39 decimal digits, which SQLite neither rounds nor sorts below a
-- smaller amount. A strict table cannot hold both. The schema is edited in place, because copying a table would lose the
-- indexes and triggers that users have added to it.

PRAGMA writable_schema = ON;
UPDATE sqlite_schema SET sql = replace(sql, ' amount            TEXT', ' amount INTEGER') WHERE name = 'movements';
UPDATE sqlite_schema SET sql = replace(sql, ' sender_balance    TEXT', ' sender_balance INTEGER') WHERE name = 'movements';
UPDATE sqlite_schema SET sql = replace(sql, ' recipient_balance TEXT', ' recipient_balance INTEGER') WHERE name = 'movements';
UPDATE sqlite_schema SET sql = replace(sql, ' amount  TEXT', ' amount INTEGER') WHERE name = 'balances';
UPDATE sqlite_schema SET sql = replace(sql, ' supply_max TEXT', ' supply_max INTEGER') WHERE name = 'assets';
UPDATE sqlite_schema SET sql = replace(sql, ' supply     TEXT', ' supply INTEGER') WHERE name = 'assets';
UPDATE sqlite_schema SET sql = replace(sql, ' size          TEXT', ' size INTEGER') WHERE name = 'documents';
UPDATE sqlite_schema SET sql = replace(sql, ' amount       TEXT', ' amount INTEGER') WHERE name = 'actions';
UPDATE sqlite_schema SET sql = replace(sql, ' amount          TEXT', ' amount INTEGER') WHERE name = 'holds';
UPDATE sqlite_schema SET sql = replace(sql, ' remaining       TEXT', ' remaining INTEGER') WHERE name = 'holds';
UPDATE sqlite_schema SET sql = replace(replace(sql, ') STRICT,', ')'), ') STRICT', ')')
WHERE name IN ('movements', 'balances', 'assets', 'documents', 'actions', 'holds');
PRAGMA writable_schema = RESET;
-- A user's partial index on an amount now selects other rows.
REINDEX;

CREATE TEMP TABLE quorate_limits AS SELECT '000000000000000000000000000000000000000' AS zeros, '000000000000000000009223372036854775807' AS largest;
UPDATE movements SET
    amount = iif(substr(zeros || amount, -39) > largest, CAST(substr(zeros || amount, -39) AS BLOB), amount),
    sender_balance = iif(substr(zeros || sender_balance, -39) > largest, CAST(substr(zeros || sender_balance, -39) AS BLOB), sender_balance),
    recipient_balance = iif(substr(zeros || recipient_balance, -39) > largest, CAST(substr(zeros || recipient_balance, -39) AS BLOB), recipient_balance)
FROM quorate_limits;
UPDATE balances SET
    amount = iif(substr(zeros || amount, -39) > largest, CAST(substr(zeros || amount, -39) AS BLOB), amount)
FROM quorate_limits;
UPDATE assets SET
    supply_max = iif(substr(zeros || supply_max, -39) > largest, CAST(substr(zeros || supply_max, -39) AS BLOB), supply_max),
    supply = iif(substr(zeros || supply, -39) > largest, CAST(substr(zeros || supply, -39) AS BLOB), supply)
FROM quorate_limits;
UPDATE documents SET
    size = iif(substr(zeros || size, -39) > largest, CAST(substr(zeros || size, -39) AS BLOB), size)
FROM quorate_limits;
UPDATE actions SET
    amount = iif(substr(zeros || amount, -39) > largest, CAST(substr(zeros || amount, -39) AS BLOB), amount)
FROM quorate_limits;
UPDATE holds SET
    amount = iif(substr(zeros || amount, -39) > largest, CAST(substr(zeros || amount, -39) AS BLOB), amount),
    remaining = iif(substr(zeros || remaining, -39) > largest, CAST(substr(zeros || remaining, -39) AS BLOB), remaining)
FROM quorate_limits;
DROP TABLE quorate_limits;
