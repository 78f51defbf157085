-- column_guard.sql: the trigger of a search replica's tables. The suite search_replica has it beside a subscription.
SELECT no_plan();

CREATE TABLE followed (id int, "Body" text, gone int, embedding vector(768), twice int GENERATED ALWAYS AS (2 * id) STORED);
INSERT INTO followed VALUES (1, 'a', 1, array_fill(1, '{768}'));
ALTER TABLE followed DROP gone, ADD unstored int DEFAULT 7, ADD empty json;
CREATE TRIGGER guard BEFORE UPDATE ON followed FOR EACH ROW EXECUTE FUNCTION vecext_guard_columns('id', 'Body');

SELECT lives_ok($$UPDATE followed SET id = 2, "Body" = NULL$$, 'the named columns may change');
SELECT lives_ok($$UPDATE followed SET embedding = array_fill(1, '{768}')$$, 'an equal value is no change');
SELECT throws_ok(format('UPDATE followed SET %I = %L', name, value), '42701',
	format('the source would overwrite the local column "%s" of table "followed"', name), name || ' stays')
FROM (VALUES ('embedding', array_fill(2, '{768}')::vector::text), ('unstored', NULL), ('empty', '1')) change (name, value);
SELECT results_eq('SELECT id, twice, unstored FROM followed', 'VALUES (2, 4, 7)', 'the row has only the allowed change');

CREATE TRIGGER misplaced BEFORE INSERT ON followed FOR EACH ROW EXECUTE FUNCTION vecext_guard_columns();
SELECT throws_ok('INSERT INTO followed DEFAULT VALUES', '39P01', NULL, 'it serves only updates');

SELECT * FROM finish();
