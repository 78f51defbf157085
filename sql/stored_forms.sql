-- stored_forms.sql: vectors and payloads as a collection stores them.
SELECT form, stored_vector('[-3,4.5,70000]'::vector, form) FROM unnest('{plain,bytes,float16}'::text[]) form;
SELECT stored_vector('[3,4]'::vector, 'unit'), stored_vector('[0,0]'::vector, 'unit');
SELECT stored_vector('[3,4]'::vector, 'round');
SELECT stored_vector('[[3,4],[0,2]]'::multivec(2, half), 'unit'), stored_vector('{2:1}/3'::sparsevec);

-- pieces are joined and cut again
SELECT stored_vector('{[3],[4]}'::vector[], 'unit', 2);
SELECT vector_dims(unnest(stored_vector(ARRAY['[1]', array_fill(1, '{16000}')::vector], 'plain', 16001)));
SELECT stored_vector('{[3],[4]}'::vector[], 'unit', 3);
SELECT stored_vector('{[3],NULL}'::vector[], 'unit', 1);

SELECT stored_payload('{"a": [18446744073709551615, -9223372036854775808, 18446744073709551616.0]}');
SELECT stored_payload('{"a": [18446744073709551616]}');
SELECT stored_payload(jsonb_build_object('a', 1e400 + 0.5));
SELECT stored_payload('7');
SELECT stored_payload((repeat('{"a":', 255) || 1 || repeat('}', 255))::jsonb) IS NOT NULL AS fits;
SELECT stored_payload((repeat('{"a":', 256) || 1 || repeat('}', 256))::jsonb);
