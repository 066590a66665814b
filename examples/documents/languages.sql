-- Each file is one document: the schema's says what the items of the other are like.
\set schema `cat :iso/schema-639-3.json`
\set languages `cat :iso/iso_639-3.json`
SELECT :'schema'::jsonb #> '{properties,639-3,items}' AS of_one \gset

CREATE TABLE language (
    id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
    doc jsonb NOT NULL CHECK (jsonb_matches_schema(:'of_one', doc))
);
INSERT INTO language (doc) SELECT jsonb_array_elements(:'languages'::jsonb -> '639-3');

CREATE UNIQUE INDEX language_code ON language ((doc ->> 'alpha_3'));
-- Few have a code of two letters.
CREATE UNIQUE INDEX language_short_code ON language ((doc ->> 'alpha_2')) WHERE doc ? 'alpha_2';
CREATE INDEX language_doc ON language USING gin (doc jsonb_path_ops);
CREATE INDEX language_words ON language USING gin (to_tsvector('simple', doc));
