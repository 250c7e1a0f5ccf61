"""The table belfry_outbox. Applications keep it through upgrades, so later releases must work with these columns."""

# Twice as much must fit a message to the leader, which has the item as a JSON string.
ITEM_BYTES_MAX = 400_000

MISSING = "the database has no table belfry_outbox: run valstorm.outbox.SCHEMA in a migration"

# One statement, since asyncpg prepares no more. It has no colon and no percent sign, which drivers take for parameters.
SCHEMA = f"""
do $schema$ begin
    if to_regclass('belfry_outbox') is not null then
        return;
    end if;

    create table belfry_outbox (
        n bigint generated always as identity primary key,
        id varchar(40) not null unique,
        task text not null,
        key text,
        replaces boolean not null default false,
        item text not null check (octet_length(item) <= {ITEM_BYTES_MAX}),
        created_at timestamptz not null default clock_timestamp(),
        refused_at timestamptz,
        error text,
        replaced_by varchar(40)
    );
    create index on belfry_outbox (n) where refused_at is null;
    create index on belfry_outbox (refused_at, n) where refused_at is not null;
    create index on belfry_outbox (key, n) where replaces;

    create or replace function belfry_outbox_notify() returns trigger language plpgsql
        as 'begin notify belfry_outbox; return null; end';
    create trigger belfry_outbox_notify after insert on belfry_outbox execute function belfry_outbox_notify();
end $schema$
"""
